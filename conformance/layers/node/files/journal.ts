/** The current step's operations on files, from which paxcheck works out what a crash keeps. */

import type { FileOperation } from '../../../../src/trace/wire/wire.js';
import { findOwnLine } from '../frames.js';
import { tcp } from '../network/tcp.js';
import { type Start, perStart } from '../start.js';
import { noteChange } from './times.js';

const MAX_OPERATIONS = 2000;
const MAX_DATA_LENGTH = 350_000;

type Details = Pick<FileOperation, 'to' | 'offset' | 'size' | 'data'>;

/** The protocol's paths are relative to the node's folder, which stands for the root. */
export const nameInFolder = (path: string): string => path.slice(1) || '.';

class Journal {
  /** The line of the current call, once it is known. */
  line: string | undefined;
  private operations: FileOperation[] = [];
  private dataLength = 0;
  private hasGivenUp = false;

  constructor(private readonly start: Start) {}

  add(kind: FileOperation['do'], path: string, details: Details = {}): void {
    noteChange(kind, path);
    this.dataLength += details.data?.length ?? 0;
    this.hasGivenUp ||=
      this.operations.length === MAX_OPERATIONS || this.dataLength > MAX_DATA_LENGTH;
    if (this.hasGivenUp) return;
    // What the program has written to a socket may arrive although this operation is lost.
    tcp().flush();
    const { messageCount: out, eventCount: events } = this.start.step;
    const at = (this.line ??= findOwnLine());
    const place = at === '' ? {} : { at };
    this.operations.push({ do: kind, out, events, path: nameInFolder(path), ...details, ...place });
  }

  /** All of the node's files then count as synced. */
  addUnlisted(): void {
    this.hasGivenUp = true;
  }

  /** Ends the step. The list may have `room` characters as JSON. */
  take(room: number): FileOperation[] {
    this.hasGivenUp ||= this.operations.length > 0 && JSON.stringify(this.operations).length > room;
    const unlisted: FileOperation = { do: 'unlisted', out: 0, events: 0 };
    const operations = this.hasGivenUp ? [unlisted] : this.operations;
    [this.operations, this.dataLength, this.hasGivenUp] = [[], 0, false];
    return operations;
  }
}

export const journal = perStart((start) => new Journal(start));
