/** The state that all rounds of a Maelstrom test share. */

import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { History } from './history.js';
import { MessageLog } from './network/message-log.js';
import { type MaelstromSettings, resolveOptions } from './options.js';
import { newCounts } from './replies.js';
import type { StderrTraceSummary } from './stderr-trace.js';
import type {
  MaelstromOperation,
  MaelstromOptions,
  MaelstromResult,
  MaelstromRound,
  MaelstromViolation,
} from './types.js';

export class Run {
  readonly settings: MaelstromSettings;
  readonly files: MaelstromResult['files'];
  readonly history: History;
  readonly messageLog: MessageLog;
  readonly counts = newCounts();
  readonly succeededTypes = new Set<MaelstromOperation['type']>();
  /** For each of the first error codes, how often it was returned, and its first text. */
  readonly errorsByCode = new Map<number, { count: number; text: string | undefined }>();
  readonly irregularReplies: { malformed: number; firstMalformed?: string } = { malformed: 0 };
  /** The first `read_ok` whose value was neither a number nor null. */
  firstMistypedRead: string | undefined;
  readonly rounds: MaelstromRound[] = [];
  violation: MaelstromViolation | undefined;
  traces: StderrTraceSummary | undefined;
  /** The failure of a node that ended the run before the violation was found. */
  nodeFailure: string | undefined;
  /** True if the nodes kept their data between rounds, so that only one cluster size was tested. */
  isCutShortByStoredData = false;
  private readonly originMs = performance.now();
  private keyCount = 0;
  private valueCount = 0;
  private processCount = 0;
  private clientCount = 0;

  constructor(
    readonly command: readonly string[],
    readonly options: MaelstromOptions,
  ) {
    this.settings = resolveOptions(options);
    const folder = options.out ?? mkdtempSync(join(tmpdir(), 'paxcheck-maelstrom-'));
    mkdirSync(folder, { recursive: true });
    removeStderrFiles(folder);
    this.files = {
      folder,
      history: join(folder, 'history.edn'),
      messages: join(folder, 'messages.ndjson'),
    };
    this.history = new History(this.files.history, options.limits, options.guardWrite);
    this.messageLog = new MessageLog(this.files.messages);
  }

  get isUnsafe(): boolean {
    return this.history.violation !== undefined || this.traces?.violation?.verdict === 'unsafe';
  }

  /** Rounded to microseconds, which keeps the saved files short. */
  nowMs(): number {
    return Math.round(1000 * (performance.now() - this.originMs)) / 1000;
  }

  newKeyId(): number {
    return this.keyCount++;
  }

  /** Values start at 1, because some nodes cannot tell 0 from a missing key. */
  newValue(): number {
    return ++this.valueCount;
  }

  /** No two rounds share a name, because a node may have stored its replies to earlier clients. */
  newClientName(): string {
    return `c${++this.clientCount}`;
  }

  newProcess(): number {
    return this.processCount++;
  }
}

/** The files of an earlier run in the same folder would look like this run's. */
function removeStderrFiles(folder: string): void {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    if (!entry.isDirectory() || !/^round-\d+$/.test(entry.name)) continue;
    for (const name of readdirSync(join(folder, entry.name)))
      if (/^n\d+\.log$/.test(name)) rmSync(join(folder, entry.name, name));
  }
}
