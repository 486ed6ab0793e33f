/**
 * A register: one value that changes. It is judged as single decisions, for that is what it is for each update once it is chosen: all values
 * that are chosen later contain it. First all ballots are taken to have the same value, which puts to the test what acceptors and leaders do,
 * whatever the values are. Then, where something is wrong, there are two: one with a certain update, and one without.
 */
import type { Ballot } from '../../../../model/words.js';
import { joinParts } from '../../../trace/parts.js';
import type { Trace } from '../../../trace/trace.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { BallotToken, TraceEvent } from '../../../trace/wire/wire.js';
import type { Analysis, Unresolved } from '../../types/analysis.js';
import type { CheckContext } from '../../types/profile.js';
import { isTested, notTestedOf } from '../../types/result.js';
import { analyzeInOrder, analyzeUnordered } from '../../single-decree/single-decree.js';
import { votesOf } from '../../single-decree/untold.js';
import type { Compiled } from '../../rules/compile.js';
import { ballotsIn, compile } from '../../rules/compile.js';
import type { Finding } from '../../rules/finding.js';
import { isSerious } from '../../rules/finding.js';
import { isClientEvent, withClients } from './clients.js';
import type { Label } from './labels.js';
import { BallotValues, byBallot, oneDecision } from './labels.js';
import { unloggedDecision, unplacedDecisions, withUnplaced } from './unlogged.js';
import { Updates } from './updates.js';

/** The number of updates before a violation that are searched for one that can be lost. */
const MAX_FOLLOWED = 6;

/** Takes one trace in total order, or the per-node traces of one run. */
export function analyzeRegister(traces: readonly Trace[], context: CheckContext): Analysis {
  const hasOnlyClients =
    traces.length === 1 && traces[0]!.events.every(({ event }) => isClientEvent(event));
  const analysis = hasOnlyClients
    ? withoutNodes(traces[0]!, context)
    : new RegisterRun(traces, context).analyze();
  return withClients(analysis, traces, context.spots);
}

const analyzeLabelled = (traces: readonly Trace[], context: CheckContext): Analysis =>
  traces[0]!.header.order === 'total'
    ? analyzeInOrder(traces[0]!, context)
    : analyzeUnordered(joinParts(traces), context);

function withoutNodes(trace: Trace, context: CheckContext): Analysis {
  const analysis = analyzeLabelled(
    [{ ...trace, header: oneDecision(trace.header), events: [] }],
    context,
  );
  const { events } = trace;
  return asRegister(
    { ...analysis, events: events.length, trace: { ...analysis.trace, events }, inferredKinds: [] },
    0,
  );
}

class RegisterRun {
  private readonly values: BallotValues;
  private readonly unplaced: ReturnType<typeof unplacedDecisions>;
  private readonly plain: readonly Trace[];
  private readonly compiled: Compiled;
  private readonly updates: Updates;

  constructor(
    private readonly traces: readonly Trace[],
    private readonly context: CheckContext,
  ) {
    const { header } = traces[0]!;
    const traced = traces.flatMap((trace) => trace.events);
    if (header.order !== 'total')
      traced.sort((one, other) => Number(one.event.i) - Number(other.event.i));
    const events = traced.map(({ event }) => event);
    this.values = new BallotValues(header, events);
    this.unplaced = unplacedDecisions(traced, this.values, context.spots);
    for (const event of this.unplaced.keys()) this.values.unplaced.add(event);
    this.plain = this.labelled(byBallot);
    this.compiled = compile({
      ...this.plain[0]!,
      events: this.plain.flatMap((trace) => trace.events),
    });
    const tokens = new Map(
      events.flatMap(votesOf).map(({ ballot }) => [this.compiled.rankOf(ballot), ballot]),
    );
    const haveSameValue = (one: Ballot, other: Ballot): boolean =>
      this.values.areSame(tokens.get(one)!, tokens.get(other)!);
    this.updates = new Updates(this.compiled, events, haveSameValue);
  }

  private labelled(label: Label): Trace[] {
    return this.traces.map((trace) => this.values.traceWith(trace, label));
  }

  analyze(): Analysis {
    const plain = withUnplaced(analyzeLabelled(this.plain, this.context), this.unplaced);
    const { lost, unresolved } = this.lostUpdates(plain);
    const analysis = this.withImpact({ ...plain, unresolved }, lost);
    return { ...asRegister(analysis, this.updates.chosen.length), extent: this.extentOf(analysis) };
  }

  private withImpact(plain: Analysis, lost: readonly Ballot[]): Analysis {
    const violation = plain.findings.find(isSerious);
    if (lost.length === 0 && (plain.impact === 'counterexample' || violation === undefined))
      return plain;
    let isUnknown = lost.length > 0;
    for (const update of lost.length > 0 ? lost : this.updatesAtRisk(plain)) {
      const followed = this.follow(update);
      if (followed.impact === 'counterexample')
        return { ...followed, update: this.compiled.names.ballot(update) };
      // A leader that can have heard of the update may as well have used other promises.
      isUnknown ||=
        followed.impact === 'unknown' || this.follow(update, true).impact === 'counterexample';
    }
    return isUnknown ? { ...plain, impact: 'unknown' } : plain;
  }

  /** Returns the first update that is lost, if any. None is known to be lost while events are missing between its ballot and the next chosen one. */
  private lostUpdates({ trace, unresolved: known }: Analysis): {
    lost: Ballot[];
    unresolved: Unresolved[];
  } {
    const { chosen, finishes } = this.updates;
    const lines = new Set(known.map(({ finding }) => finding.line));
    const doubtful = trace.events
      .filter(({ line }) => lines.has(line))
      .flatMap(({ event }) => this.ranksIn(event));
    const unresolved = [...known];
    for (const update of this.updates.lost) {
      const next = chosen[chosen.indexOf(update) + 1]!;
      if (doubtful.some((ballot) => ballot >= update && ballot <= next)) continue;
      const unlogged = finishes
        ? unloggedDecision([update, next], trace, this.compiled, this.context.spots)
        : undefined;
      if (unlogged === undefined) return { lost: [update], unresolved };
      unresolved.push(unlogged);
    }
    return { lost: [], unresolved };
  }

  /** Returns the last updates before each violation, the latest first. */
  private updatesAtRisk({ trace, findings }: Analysis): Ballot[] {
    const before = ({ line }: Finding): Ballot[] => {
      const highest = trace.events
        .filter((each) => each.line <= line)
        .reduce((ballot, { event }) => Math.max(ballot, ...this.ranksIn(event)), 0);
      return this.updates.proposed
        .filter((ballot) => ballot <= highest)
        .slice(-MAX_FOLLOWED)
        .reverse();
    };
    const atRisk = findings.filter(isSerious).flatMap(before);
    return [
      ...new Set([
        ...atRisk.slice(0, 2 * MAX_FOLLOWED),
        ...this.updates.proposed.slice(-MAX_FOLLOWED).reverse(),
      ]),
    ];
  }

  private ranksIn(event: TraceEvent): Ballot[] {
    return ballotsIn(event).map(this.compiled.rankOf);
  }

  /** Analyses the run as one decision between the values with this update and those without it. */
  private follow(update: Ballot, surely = false): Analysis {
    const having = this.updates.containing(update, Infinity, surely);
    const name = this.compiled.names.ballot(update);
    const label = (token: BallotToken, isFirst: boolean): string | null => {
      const ballot = this.compiled.rankOf(token);
      if (ballot < update) return null;
      const hasUpdate = having.has(ballot) && (isFirst || ballot !== update);
      return `${hasUpdate ? 'with' : 'without'} the update of ${name}`;
    };
    return analyzeLabelled(this.labelled(label), this.context);
  }

  private extentOf({ unresolved }: Analysis): NonNullable<Analysis['extent']> {
    const { proposed } = this.updates;
    const { latestBallot } = this.context.spots;
    const hasExcused = unresolved.some(({ resolution }) => resolution.excuse === 'early-slot');
    const early = hasExcused
      ? proposed.filter((ballot) => ballot <= this.compiled.rankOf(latestBallot!))
      : [];
    return {
      excused: Math.max(early.length, Number(hasExcused)),
      total: Math.max(proposed.length, Number(hasExcused)),
    };
  }
}

/** Values are not checked: a leader may derive any new value from the old one. */
function asRegister(analysis: Analysis, chosen: number): Analysis {
  const isViolated = (rule: string): boolean =>
    analysis.findings.some((finding) => finding.rule === rule);
  const asked = { 'accept-takes-highest-vote': 0, validity: 0, agreement: Math.max(0, chosen - 1) };
  const exercised = {
    ...analysis.exercised,
    ...Object.fromEntries(Object.entries(asked).filter(([rule]) => !isViolated(rule))),
  };
  return {
    ...analysis,
    exercised,
    notTested: notTestedOf(exercised),
    lacking: analysis.lacking.filter(({ rule }) => !(rule in asked)),
    tested: isTested(exercised),
    register: true,
  };
}

/** Three values were decided, one after the other; or a node proposed another value than the one that it knew to be decided. Whoever keeps to one decision does neither. */
export function changesKnowingly(events: Trace['events']): boolean {
  const known = new Map<string, Set<string>>();
  const decided = new Set<string>();
  for (const { event } of events) {
    if (
      event.kind === 'accept' &&
      event.value !== undefined &&
      known.get(event.at)?.has(canonicalJson(event.value)) === false
    )
      return true;
    if ((event.kind !== 'decided' && event.kind !== 'chosen') || event.value === undefined)
      continue;
    const value = canonicalJson(event.value);
    decided.add(value);
    known.set(event.at, (known.get(event.at) ?? new Set()).add(value));
  }
  return decided.size > 2;
}
