/** Streams message events to a file as JSON lines, and keeps the newest in memory for reports. */

import { type Output, derivedOutput, markedKind } from '../../../base/output.js';
import { CappedFile } from './capped-file.js';
import { MIB, formatBytes } from './limits.js';
import type { LoggedMessage, MessageEvent, MessageFate } from './types.js';

const MAX_FILE_BYTES = 256 * MIB;
const WINDOW_EVENTS = 50_000;
/** The window keeps this much of each body, type and destination. */
const MAX_KEPT_CHARS = 400;

const MESSAGE_LOG = markedKind('a message log', 'drive', /^\{"atMs":[\d.]+,"round":1,"nodes":/);

export const messageLogOutput = (file: string): Output => derivedOutput('--out', file, MESSAGE_LOG);

function shorten(text: string): string {
  if (text.length <= MAX_KEPT_CHARS) return text;
  // Copy the text, because a slice would keep the whole message in memory.
  return `${Buffer.from(text.slice(0, MAX_KEPT_CHARS)).toString()}…`;
}

const roundToMicroseconds = (timeMs: number): number => Math.round(timeMs * 1000) / 1000;

export class MessageLog {
  readonly counts: Record<MessageFate, number> = {
    delivered: 0,
    dropped: 0,
    held: 0,
    'node-down': 0,
    overflow: 0,
    'unknown-destination': 0,
    'unexpected-reply': 0,
    unsupported: 0,
  };
  private readonly file: CappedFile | undefined;
  /** A ring buffer whose oldest event is at `nextIndex` once it is full. */
  private window: LoggedMessage[] = [];
  private nextIndex = 0;

  /** Without a path, the log keeps only the window. */
  constructor(
    path: string | undefined,
    maxFileBytes = MAX_FILE_BYTES,
    private readonly windowEvents = WINDOW_EVENTS,
  ) {
    const note = { truncated: `paxcheck saves only the first ${formatBytes(maxFileBytes)}` };
    if (path !== undefined)
      this.file = new CappedFile(messageLogOutput(path), maxFileBytes, JSON.stringify(note));
  }

  /** True if the file lacks the later events, because of its size limit or a full disk. */
  get isTruncated(): boolean {
    return this.file?.isTruncated ?? false;
  }

  record({ message, fate, atMs }: MessageEvent): void {
    const { from, dest, sentAtMs, text, body, bodyText } = message;
    this.counts[fate]++;
    this.file?.writeLine(
      `{"atMs":${roundToMicroseconds(atMs)},"sentAtMs":${roundToMicroseconds(sentAtMs)},` +
        `"from":${JSON.stringify(from)},"fate":"${fate}","message":${text}}`,
    );
    this.window[this.nextIndex] = {
      sentAtMs,
      atMs,
      from,
      dest: shorten(dest),
      fate,
      body: shorten(bodyText),
      ...(typeof body.type === 'string' && { type: shorten(body.type) }),
    };
    this.nextIndex = (this.nextIndex + 1) % this.windowEvents;
  }

  /** Writes a line that is not a message, such as the start of a round or a fault. */
  note(atMs: number, fields: Readonly<Record<string, unknown>>): void {
    this.file?.writeLine(JSON.stringify({ atMs: roundToMicroseconds(atMs), ...fields }));
    // The first note marks the file as ours, even if this process is killed.
    this.file?.flush();
  }

  /** Returns the events in the window whose `atMs` is in this closed interval, oldest first. */
  between(fromMs: number, toMs: number): LoggedMessage[] {
    return [...this.window.slice(this.nextIndex), ...this.window.slice(0, this.nextIndex)].filter(
      ({ atMs }) => atMs >= fromMs && atMs <= toMs,
    );
  }

  /** Empties the window. */
  forget(): void {
    this.window = [];
    this.nextIndex = 0;
  }

  close(): void {
    this.file?.close();
  }
}
