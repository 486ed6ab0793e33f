/** Separates what a trace shows from what follows only from the guessed values of its ballots. */

import { hasTrait } from '../../../model/rules/attributes.js';
import type { Trace } from '../../trace/trace.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { UnknownImpact } from '../diagnosis/impact-search.js';
import type { Resolution } from '../evidence/resolution.js';
import type { Finding } from '../rules/finding.js';
import { type Analysis, hasCounterexample } from '../types/analysis.js';
import { BallotValueGuesser } from './ballot-values.js';
import { asLogged } from './infer-fields.js';
import { votesOf } from './partial-events.js';

/** Explains a finding by a proposal whose value the trace does not show. */
export const UNLOGGED_PROPOSAL: Resolution = {
  needs: ['accept'],
  blindSpots: [{ kind: 'inferred-events', eventKinds: ['accept'] }],
};

/** A reported value can stand for a quorum of promises, so `accept-has-quorum` depends on values. */
export const dependsOnValues = ({ rule }: Finding): boolean =>
  hasTrait(rule, 'compares-values') || rule === 'accept-has-quorum';

/** Returns false if all ballots and decisions have one value, because no other guess fits better. */
export function mayHaveWrongGuess({ events, supposed }: Trace): boolean {
  const values = events.flatMap(({ event }) =>
    'value' in event && event.kind !== 'propose'
      ? [event.value]
      : votesOf(event).map(({ value }) => value),
  );
  return supposed?.values === true && new Set(values.map(canonicalJson)).size > 1;
}

/** Returns the logged lines that mention no vote or proposal whose value is unknown. */
export function withoutUnknownValues(trace: Trace): Trace {
  const loggedTrace = asLogged(trace);
  const { unknownBallots, keyOf } = new BallotValueGuesser(
    trace.header,
    loggedTrace.events.map(({ event }) => event),
  );
  const unknownKeys = new Set(unknownBallots.map(keyOf));
  const events = loggedTrace.events.filter(({ event }) =>
    votesOf(event).every(({ ballot }) => !unknownKeys.has(keyOf(ballot))),
  );
  return { ...loggedTrace, events };
}

const IMPACT_UNDER_GUESS: UnknownImpact = {
  kind: 'unknown',
  reason: 'the counterexample depends on a guess at the fields that the trace omits',
};

/** A failure that occurs under one guess at the omitted fields may not have occurred in the run. */
export function withoutGuessedCounterexample(analysis: Analysis): Analysis {
  if (!hasCounterexample(analysis)) return analysis;
  const findings = analysis.findings.map((finding): Finding =>
    finding.severity === 'consensus' ? { ...finding, severity: 'safety' } : finding,
  );
  const first = findings[analysis.findings.indexOf(analysis.first!)]!;
  const { impact } = analysis;
  // The search for quorums that do not intersect starts before the first event.
  const needsNoGuess =
    impact?.finding.rule === 'quorums-intersect' && impact.outcome.kind === 'disagreement';
  return {
    ...analysis,
    findings,
    first,
    impact: needsNoGuess ? impact : { finding: first, outcome: IMPACT_UNDER_GUESS },
  };
}
