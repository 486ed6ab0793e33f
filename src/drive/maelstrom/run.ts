/** The state that all rounds of a Maelstrom test share. */

import { mkdirSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Output, namesInFolder, removeIfOurs } from '../../base/output.js';
import { History, historyOutput } from './history.js';
import { MessageLog, messageLogOutput } from './network/message-log.js';
import { stderrOutput } from './network/stderr-file.js';
import { type MaelstromSettings, resolveOptions } from './options.js';
import { newCounts } from './replies.js';
import type { StderrTraceSummary } from './stderr-trace.js';
import type {
  MaelstromFaultKind,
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
  /** The planned faults for which no round has had time. */
  missedFaults: readonly MaelstromFaultKind[] = [];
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
    // The files of an earlier run would look like this run's.
    for (const output of stderrOutputsIn(folder)) removeIfOurs(output);
    this.files = filesIn(folder);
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

const filesIn = (folder: string): MaelstromResult['files'] => ({
  folder,
  history: join(folder, 'history.edn'),
  messages: join(folder, 'messages.ndjson'),
});

/** Every round writes `n0.log`, so even a round's folder without files is examined. */
const stderrOutputsIn = (folder: string): Output[] =>
  namesInFolder(folder, /^round-\d+$/).flatMap((round) => {
    const roundFolder = join(folder, round);
    const names = new Set(['n0.log', ...namesInFolder(roundFolder, /^n\d+\.log$/)]);
    return [...names].map((name) => stderrOutput(roundFolder, name));
  });

/** Returns the files in the folder that a run would replace or delete. */
export function maelstromRunOutputs(folder: string): Output[] {
  const { history, messages } = filesIn(folder);
  return [messageLogOutput(messages), historyOutput(history), ...stderrOutputsIn(folder)];
}
