/**
 * Finds the reports that the search may read as substitutes instead of votes
 * (model/rules/substitute-reports.ts). The run that it finds is checked with the rules again.
 */

import { allows } from '../../../../model/guard.js';
import { keepsChosenVote, passesOnProposal } from '../../../../model/rules/substitute-reports.js';
import type { Vote } from '../../../../model/types.js';
import type { TracedEvent } from '../../../trace/trace.js';
import type { PromiseEvent } from '../../../trace/wire/wire.js';
import { checkEvent } from '../../rules/check-event.js';
import type { CompiledTrace } from '../../rules/compile.js';
import { createCheckerContext } from '../../rules/context.js';
import {
  mayReportSubstitutes,
  olderSubstitutes,
  reportOf,
  substituteContextOf,
} from '../../rules/substitute-reports.js';

export interface Substitute extends Vote {
  /** True if the value must be chosen by this ballot, so that the node may have higher votes. */
  readonly isChoice: boolean;
}

/** The substitutes by the index of their promise event. */
export type Substitutes = ReadonlyMap<number, readonly Substitute[]>;

/**
 * Yields ever more lenient readings: no substitutes, those that the rules need, also the reports of
 * chosen values, and every report that can be a substitute.
 */
export function* substituteReadings(
  compiledTrace: CompiledTrace,
  events: readonly TracedEvent[],
): Generator<Substitutes> {
  yield new Map();
  const { header, acceptors, rankOf, valueOf } = compiledTrace;
  if (!acceptors.some((node) => mayReportSubstitutes(header, node))) return;
  const checker = createCheckerContext(compiledTrace);
  const decidedVotes = events.flatMap(({ event }) =>
    (event.kind === 'chosen' || event.kind === 'decided') && event.ballot !== undefined
      ? { ballot: rankOf(event.ballot), value: valueOf(event.value) }
      : [],
  );

  function substituteIn(event: PromiseEvent): Substitute | undefined {
    const report = reportOf(checker, event);
    if (report === undefined) return undefined;
    const {
      history,
      promise: { vote },
    } = report;
    const context = substituteContextOf(checker, event.at, report);
    // The node may have helped, unlogged, to choose the value again.
    const unloggedVotes = compiledTrace.isComplete('accepted') ? [] : decidedVotes;
    const votes = [...history.votes, ...unloggedVotes]
      .filter(({ ballot }) => ballot > vote.ballot)
      .sort((a, b) => a.ballot - b.ballot);
    const isChoice = allows(keepsChosenVote, { ...context, history: { ...history, votes } });
    return isChoice || allows(passesOnProposal, context) ? { ...vote, isChoice } : undefined;
  }

  const [needed, possible] = [new Map<number, Substitute>(), new Map<number, Substitute>()];
  const older = new Map<number, Substitute[]>();
  for (const [index, { event, line }] of events.entries()) {
    const substitute = event.kind === 'promise' ? substituteIn(event) : undefined;
    if (substitute !== undefined) possible.set(index, substitute);
    const olderEntries = (event.kind === 'promise' ? olderSubstitutes(checker, event) : [])
      .filter(({ isProposed }) => isProposed)
      .map(({ vote }) => ({ ...vote, isChoice: false }));
    if (olderEntries.length > 0) older.set(index, olderEntries);
    const onSubstituteReport = ({ ballot }: Vote): void => {
      if (substitute?.ballot === ballot) needed.set(index, substitute);
    };
    checkEvent({ ...checker, onSubstituteReport }, event, line);
  }
  function withOlder(highest: ReadonlyMap<number, Substitute>): Substitutes {
    const reading = new Map(older);
    for (const [index, substitute] of highest)
      reading.set(index, [...(older.get(index) ?? []), substitute]);
    return reading;
  }
  if (needed.size + older.size > 0) yield withOlder(needed);
  const withChoices = new Map([...needed, ...[...possible].filter(([, { isChoice }]) => isChoice)]);
  if (withChoices.size > needed.size) yield withOlder(withChoices);
  if (possible.size > withChoices.size) yield withOlder(possible);
}
