/** What a log has met, where others may go on with it. */
import { ListIds } from './list-ids.js';

/** The states that were met. Runs of the same nodes, each with a log of one decision, can have one in common if they follow each other. */
export class KnownShapes<Shape> {
  readonly byId: (Shape | undefined)[] = [];
  readonly byIdentity = new Map<string, Shape>();
  readonly lists = new ListIds();
  weight = 0;
  /** Who reads the log that is read now. */
  reader: object | undefined;
  /** What events make of states was found in a log in which other kinds of event are complete, and holds there only. */
  isBiased = false;

  get isFull(): boolean {
    return this.byIdentity.size > MOST_SHARED || this.weight > LIGHT;
  }
}

const MOST_SHARED = 100_000;
/** Items of lists: a hundred megabytes, if no two states share any. */
export const LIGHT = 12_000_000;
