/** Remembers which value and which requests the latest slots hold. */
import type { TracedEvent } from '../../trace/trace.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import { RecentMap } from './recent-map.js';

/** The commands that an event says a value holds. */
interface CommandList {
  readonly ballot: string;
  readonly valueKey: string | undefined;
  readonly ops: readonly string[];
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
  readonly proposed: CommandList[];
  chosen?: ReadonlySet<string>;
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

export class SlotContents extends RecentMap<number, SlotContent> {
  contentOf(slot: number): SlotContent {
    return this.get(slot) ?? this.set(slot, createContent(slot));
  }
}

export const commandsOf = (content: SlotContent): SlotCommands =>
  (content.commands ??= { proposed: [], reached: new Map() });

const ballotKeyOf = (event: TraceEvent): string => ('ballot' in event ? String(event.ballot) : '');

export function recordProposedCommands(
  content: SlotContent,
  event: TraceEvent,
  valueKey: string | undefined,
  ops: readonly string[],
): void {
  const { proposed } = commandsOf(content);
  const ballot = ballotKeyOf(event);
  if (!proposed.some((list) => list.ballot === ballot)) proposed.push({ ballot, valueKey, ops });
}

/** Returns the commands of the chosen value, if the slot's proposals and votes determine them. */
export function findChosenCommands(content: SlotContent): readonly string[] | undefined {
  const { source, valueKey, commands } = content;
  if (source === undefined || commands === undefined) return undefined;
  const ofBallot = commands.proposed.find(({ ballot }) => ballot === ballotKeyOf(source.event));
  if (ofBallot !== undefined) return ofBallot.ops;
  const lists = commands.proposed.filter((list) => list.valueKey === valueKey);
  return new Set(lists.map(({ ops }) => JSON.stringify(ops))).size === 1
    ? lists[0]!.ops
    : undefined;
}
