/** Remembers which value and which requests the latest slots hold. */

import type { TracedEvent } from '../../trace/trace.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import { RecentMap } from './recent-map.js';

/** The commands that an event says a value holds. */
export interface CommandList {
  readonly ops: readonly string[];
  readonly source: TracedEvent;
}

interface ProposedCommands extends CommandList {
  readonly ballot: string;
  readonly valueKey: string | undefined;
}

export interface SlotContent {
  /** Undefined in a protocol family without slots. */
  readonly slot: number | undefined;
  /** The event that showed that a value is chosen. Undefined until then. */
  source: TracedEvent | undefined;
  /** Undefined if the chosen value is not logged. */
  valueKey: string | undefined;
  /** How many attempts had the value when it was chosen. */
  attempts: number;
  /** Undefined unless the trace names the slot's commands. */
  commands: SlotCommands | undefined;
}

interface SlotCommands {
  readonly proposed: ProposedCommands[];
  chosen?: ReadonlySet<string>;
  /** The event whose `ops` are the chosen commands. */
  declaration?: TracedEvent;
  /** Maps each command that a replica has reached to whether any replica executed it. */
  readonly reached: Map<string, boolean>;
  isApplied?: true;
}

export const createContent = (slot: number | undefined): SlotContent => ({
  slot,
  source: undefined,
  valueKey: undefined,
  attempts: 0,
  commands: undefined,
});

/** Stands for a source event of which only the line is remembered. */
export const FORGOTTEN_EVENT: TraceEvent = { at: '', kind: 'state' };

/** The number of slots whose source events are kept when slots are stored compactly. */
const DETAILED_SLOTS = 1024;

/** The latest chosen slots, in arrays that are indexed by the slot modulo their length. */
interface CompactSlots {
  readonly slots: Float64Array;
  readonly lines: Float64Array;
  readonly attempts: Float64Array;
  readonly valueKeys: (string | undefined)[];
  readonly sources: (TracedEvent | undefined)[];
}

/**
 * An object per slot would slow down long traces, so slots are stored compactly for as long as only
 * their values matter.
 */
export class SlotContents {
  private readonly details: RecentMap<number, SlotContent>;
  private compact: CompactSlots | undefined;

  constructor(private readonly window: number) {
    this.details = new RecentMap(window);
  }

  get(slot: number): SlotContent | undefined {
    const { compact } = this;
    const index = slot % this.window;
    if (compact?.slots[index] !== slot) return this.details.get(slot);
    const line = compact.lines[index]!;
    const source = compact.sources[slot % DETAILED_SLOTS];
    return {
      slot,
      source: source?.line === line ? source : { event: FORGOTTEN_EVENT, line },
      valueKey: compact.valueKeys[index],
      attempts: compact.attempts[index]!,
      commands: undefined,
    };
  }

  /** Returns the slot's content as an object that later changes apply to. */
  contentOf(slot: number): SlotContent {
    const content = this.details.get(slot);
    if (content !== undefined) return content;
    const newContent = this.details.set(slot, this.get(slot) ?? createContent(slot));
    if (this.compact?.slots[slot % this.window] === slot)
      this.compact.slots[slot % this.window] = -1;
    return newContent;
  }

  /** Stores a newly chosen slot compactly. Returns false if the trace is too short to gain by it. */
  tryStoreCompactly(
    slot: number,
    key: string | undefined,
    attempts: number,
    source: TracedEvent,
  ): boolean {
    const { window, details } = this;
    if (details.size < DETAILED_SLOTS || details.get(slot) !== undefined) return false;
    const compact = (this.compact ??= {
      slots: new Float64Array(window).fill(-1),
      lines: new Float64Array(window),
      attempts: new Float64Array(window),
      valueKeys: new Array<string | undefined>(window),
      sources: new Array<TracedEvent | undefined>(DETAILED_SLOTS),
    });
    const index = slot % window;
    compact.slots[index] = slot;
    compact.lines[index] = source.line;
    compact.attempts[index] = attempts;
    compact.valueKeys[index] = key;
    compact.sources[slot % DETAILED_SLOTS] = source;
    return true;
  }

  /** Returns every slot's content as by `contentOf`, oldest first. */
  all(): SlotContent[] {
    const contents = this.details.values();
    const compactSlots = this.compact?.slots.filter((slot) => slot >= 0).sort() ?? [];
    return [...contents, ...Array.from(compactSlots, (slot) => this.contentOf(slot))];
  }
}

export const commandsOf = (content: SlotContent): SlotCommands =>
  (content.commands ??= { proposed: [], reached: new Map() });

const ballotKeyOf = (event: TraceEvent): string => ('ballot' in event ? String(event.ballot) : '');

export function recordProposedCommands(
  content: SlotContent,
  source: TracedEvent,
  valueKey: string | undefined,
  ops: readonly string[],
): void {
  const { proposed } = commandsOf(content);
  const ballot = ballotKeyOf(source.event);
  if (!proposed.some((list) => list.ballot === ballot))
    proposed.push({ ballot, valueKey, ops, source });
}

/** Returns the commands of the chosen value, if the slot's proposals and votes determine them. */
export function findChosenCommands(content: SlotContent): CommandList | undefined {
  const { source, valueKey, commands } = content;
  if (source === undefined || commands === undefined) return undefined;
  const ofBallot = commands.proposed.find(({ ballot }) => ballot === ballotKeyOf(source.event));
  if (ofBallot !== undefined) return ofBallot;
  const lists = commands.proposed.filter((list) => list.valueKey === valueKey);
  return new Set(lists.map(({ ops }) => JSON.stringify(ops))).size === 1 ? lists[0] : undefined;
}
