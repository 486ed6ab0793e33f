/**
 * Checks events with fast ballots as they arrive, without knowing the later ones. It numbers
 * ballots and values on first sight, and learns that a ballot is fast from its leader's message.
 * checker.test.ts compares its signals with the analysis of each prefix.
 */
import { lenientFastLeader } from '../../../../model/fast.js';
import { ruleNamed } from '../../../../model/rules/rules.js';
import type { Ballot, Value } from '../../../../model/words.js';
import { PLAIN_NAMES } from '../../../../model/words.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { TraceHeader } from '../../../trace/wire/wire.js';
import { isUntold } from '../../single-decree/untold.js';
import { acceptorsOf, ballotsIn, fastQuorumsOf } from '../../rules/compile.js';
import { benchFor } from '../../rules/context.js';
import { judge } from '../../rules/judge.js';
import { madeUpValues } from '../../rules/learner.js';
import type { Terms } from '../../rules/terms.js';
import type { Detector } from '../multi/decision-monitor.js';
import { Ranks } from '../multi/slots/ranks.js';

/** The value that a leader proposes to let clients propose. */
const ANY: Value = 0;

/** Each signal costs an analysis of the whole trace, and a result lists only the first findings anyway. */
const MAX_SIGNALS_PER_SEVERITY = 50;

export function fastDetector(header: TraceHeader): Detector {
  const acceptors = acceptorsOf(header);
  const ranks = new Ranks(header);
  const values = new Map<string, Value>();
  const fastBallots: Ballot[] = [];
  let lowest = Infinity;
  let hasProposal = false;
  const valueOf = (value: unknown): Value => {
    if (value === undefined) return ANY;
    const key = canonicalJson(value);
    if (!values.has(key)) values.set(key, values.size + 1);
    return values.get(key)!;
  };
  const terms: Terms = {
    header,
    acceptors,
    quorums: fastQuorumsOf(header, acceptors, fastBallots),
    names: PLAIN_NAMES,
    values: 0,
    fast: { any: ANY, leader: lenientFastLeader },
    rankOf: (token) => ranks.of(token),
    valueOf,
    isComplete: (kind) => header.complete.includes(kind),
    isInOrder: true,
    proposed: (value) =>
      header.noop !== undefined && value === valueOf(header.noop) ? [value] : [],
    needsPhase1: (ballot) => ballot > lowest,
  };

  const signals = new Map<string, number>();
  let isSuspect = false;
  const signal = (severity: string): void => {
    signals.set(severity, (signals.get(severity) ?? 0) + 1);
    isSuspect ||= signals.get(severity)! <= MAX_SIGNALS_PER_SEVERITY;
  };
  const bench = { ...benchFor(terms), suspect: (rule: string) => signal(ruleNamed(rule).severity) };

  return (event, line) => {
    isSuspect = false;
    const lowestHere = Math.min(...ballotsIn(event).map(terms.rankOf));
    // The ballot that was the lowest so far needed a phase 1 after all.
    if (lowestHere < lowest && hasProposal) signal('safety');
    lowest = Math.min(lowest, lowestHere);
    hasProposal ||= event.kind === 'accept';
    if ('any' in event && !fastBallots.includes(terms.rankOf(event.ballot)))
      fastBallots.push(terms.rankOf(event.ballot));
    // Only the analysis fills in omitted values.
    if (isUntold(event) && !(event.kind === 'promise' && event.votes === undefined))
      signal('omitted');
    judge(bench, event, line);
    if ((event.kind === 'accept' || event.kind === 'accepted') && madeUpValues(bench).length > 0)
      signal('safety');
    return isSuspect;
  };
}
