/**
 * Where the log of each node begins. A rule may look broken only because a line was written before that. Nobody can tell such a log from a
 * wrong one that begins at the beginning: so what is left out for it is told.
 */
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import { MISSED } from '../../../rules/unlogged.js';
import type { Finding } from '../../../rules/finding.js';
import { isSerious } from '../../../rules/finding.js';
import { kindsOf } from '../../../rules/judge.js';
import { onlySlotOf, slotsNamed } from '../slots/slots.js';
import type { ReachFields } from '../slots/slots.js';
import { NO_BALLOTS } from '../slots/own-ballots.js';
import { SlotPages } from '../slots/slot-pages.js';
import type { SlotTrace } from '../slots/slot-traces.js';

/** In a slot each comes after those before it. */
const COURSE = [
  'propose',
  'prepare',
  'promise',
  'accept',
  'accepted',
  'chosen',
  'decided',
  'applied',
];

/** The first slot that a node speaks of, and of how much of it its log can lack the lines. */
interface Beginning {
  readonly slot: number;
  readonly place: number;
}

/** Logs that begin at the beginning speak of the slot 0 or 1. */
const FIRST_SLOT = 1;

export class Beginnings {
  private readonly byNode = new Map<string, Beginning>();
  /** The highest slot of which something was said. */
  highest = -1;
  /** The slot from which on the log is whole, as its header says. */
  readonly begin: number;
  private readonly before = new SlotPages();
  /** So many slots that began before the log had lines in it. */
  left = 0;

  constructor({ since = 0 }: Pick<TraceHeader, 'since'>) {
    this.begin = Number(since);
  }

  /** True if the line is of a slot that began before the log did: it is not judged. */
  leavesOut(event: TraceEvent): boolean {
    const named = onlySlotOf(event);
    const slot = named === undefined ? Infinity : Number(named);
    if (named !== undefined && slot > this.highest) this.highest = slot;
    if (!this.byNode.has(event.at)) this.beginAt(event);
    if (slot >= this.begin) return false;
    if (this.before.stateOf(slot) === 0) this.left += 1;
    this.before.set(slot, 1, 0, NO_BALLOTS);
    return true;
  }

  private beginAt(event: TraceEvent): void {
    const beginning = beginningIn(event);
    if (beginning !== undefined) this.byNode.set(event.at, beginning);
  }

  /** The lowest slot from which on nothing is wrong, if all that is wrong before may be so for what is missing before the log; undefined if it is not. */
  since(
    header: TraceHeader,
    findings: readonly Finding[],
    wrong: readonly SlotTrace[],
  ): number | undefined {
    const grave = findings.filter(({ severity }) => severity !== 'warning');
    const begun = [...this.byNode.values()].every(({ slot }) => slot > FIRST_SLOT);
    if (header.since !== undefined || !begun || !grave.some(isSerious)) return undefined;
    if (
      !grave.every((finding) =>
        this.mayLack(
          header,
          finding,
          wrong.find(({ slot }) => slot === finding.slot),
        ),
      )
    )
      return undefined;
    const since = 1 + Math.max(...wrong.map(({ slot }) => slot));
    // If nothing is left to judge, every log would fit.
    return since <= this.highest ? since : undefined;
  }

  private mayLack(
    header: TraceHeader,
    { rule, slot, at, line }: Finding,
    lines: SlotTrace | undefined,
  ): boolean {
    if (slot === undefined || lines === undefined) return false;
    // A promise that leaves out a vote which is in the log is wrong, whatever came before.
    if (
      rule === 'promise-reports-highest-vote' &&
      lines.trace.events.some(
        ({ event, line: other }) => other < line && event.at === at && event.kind === 'accepted',
      )
    )
      return false;
    const kinds = MISSED[rule] ?? [];
    const nodes = rule === 'promise-reports-highest-vote' ? [at!] : [...this.byNode.keys()];
    return nodes.some((node) =>
      kinds.some((kind) => kindsOf(header, node).includes(kind) && this.isBefore(node, slot, kind)),
    );
  }

  /** A line of this kind about this slot may stand before the first of this node. */
  private isBefore(node: string, slot: number, kind: string): boolean {
    const first = this.byNode.get(node);
    return (
      first !== undefined &&
      (first.slot > slot || (first.slot === slot && COURSE.indexOf(kind) < first.place))
    );
  }
}

/** Undefined for what says nothing of slots. */
function beginningIn(event: TraceEvent): Beginning | undefined {
  const { slot, from, upto } = event as ReachFields & {
    readonly slot?: number | string;
    readonly upto?: number | string;
  };
  const place = COURSE.indexOf(event.kind);
  if (slot !== undefined) return { slot: Number(slot), place };
  if (upto !== undefined) return { slot: Number(upto), place };
  const reported = slotsNamed(event);
  // It reports votes that were cast before.
  if (reported.length > 0) return { slot: Math.max(...reported), place: COURSE.length };
  if (from !== undefined) return { slot: Number(from), place };
  return event.kind === 'promise' ? { slot: 0, place } : undefined;
}
