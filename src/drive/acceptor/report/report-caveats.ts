/** Lists the assumptions behind an acceptor's verdict, and the aspects that were not tested. */

import { count, plural } from '../../../base/base.js';
import { FIXED_LIMITS } from '../../../report/text/fixed-limits.js';
import type { DeclaredLimit } from '../../terms.js';
import { highestTestedCounter } from '../alternative-namings.js';
import type { SuiteFindings, SuiteOptions } from '../suite/findings.js';
import type { AcceptorStudy } from '../suite/study.js';

/** Returns true if the acceptor was observed to promise the same ballot twice. */
function repeatsPromises({ observations, alphabet }: SuiteFindings['study']): boolean {
  const prepare = alphabet.prepareIndex(1);
  return (
    observations
      .cachedAnswers([prepare, prepare])
      ?.every(({ replies }) => replies.some(({ kind }) => kind === 'promise')) === true
  );
}

export function listAssumptions({
  study,
  subject,
  renaming,
  needsHigherBallots,
}: SuiteFindings): string[] {
  const {
    alphabet: { ballots, names },
  } = study;
  const pairBallotNotes =
    subject.tokens.kind === 'pair'
      ? [
          'Ballots are (counter, owner) pairs, and some share a counter: ' +
            Array.from({ length: ballots }, (_, index) => names.ballot(index + 1)).join(', '),
        ]
      : [];
  const skippedInputNotes = [...study.review.skipCounts].map(
    ([reason, sequenceCount]) =>
      `The ${subject.terms.noun} skipped the last input of ${plural(sequenceCount, 'sequence')}: ${reason}`,
  );
  return [
    subject.profile.hasFastBallots
      ? 'Each ballot has one proposed value, except the lowest, which is a fast ballot.'
      : 'Each ballot has one leader, which proposes one value.',
    ...(repeatsPromises(study)
      ? [
          'Two leaders never share a ballot. The acceptor promises the ' +
            'same ballot twice, which is unsafe if they do.',
        ]
      : []),
    study.observations.useValueSymmetry
      ? 'Values are opaque, so only the random walks repeat a sequence with renamed values.'
      : 'The acceptor treats values differently, so every sequence was run with each value.',
    'The acceptor is deterministic and follows its learned state machine in longer runs.',
    ...(needsHigherBallots
      ? [
          'Refused leaders retry with higher ballots. The acceptor sometimes refuses ' +
            'all ballots within the bounds, but accepts higher ones.',
        ]
      : []),
    ...pairBallotNotes,
    ...((renaming?.namingsWithOtherAnswers ?? []).length > 0
      ? [
          'The acceptor answers differently, without further violations, for ' +
            `${renaming!.namingsWithOtherAnswers.join('; ')}.`,
        ]
      : []),
    ...skippedInputNotes,
  ];
}

function describeDelayedReplyLimit(
  { alphabet, sequences, walks }: AcceptorStudy,
  { length }: SuiteOptions,
): string {
  const exceptClause = `beyond ${count(sequences)} sequences of up to ${length} inputs and ${walks} random walks`;
  return alphabet.options.includesPersist
    ? `messages that arrive during a disk write, ${exceptClause} (the ` +
        'pending replies create too many states to learn)'
    : `messages that are sent only once, ${exceptClause} (the acceptor waits ` +
        'for retries, which creates too many states to learn)';
}

export function listUncheckedAspects({
  study,
  subject,
  renaming,
  delayedReplyStudy,
  options,
  cluster,
}: SuiteFindings): string[] {
  const { terms } = subject;
  const higherBallots = `{"kind": "${subject.tokens.kind}", "max": "..."}`;
  const adviseUnlessDeclared = (limit: DeclaredLimit, advice: string): string =>
    terms.hasDeclared(limit) ? `beyond the declared ${limit}` : advice;
  return [
    ...terms.listUntestedRoles('acceptor'),
    ...(cluster?.exploration.reduced
      ? [
          'whether a new ballot can always decide, beyond the first ' +
            `${count(options.maxStates)} cluster states (--max-states); the ` +
            'remaining states were checked only for safety',
        ]
      : []),
    ...(study.restarts === 'none'
      ? [
          subject.caps.restart === true
            ? 'restarts with two slots (these need caps.crash; ' +
              'restarts with one slot were tested)'
            : terms.untestedRestarts,
        ]
      : []),
    ...terms.listUntestedKills(),
    ...(study.restarts === 'kill'
      ? ['restarts in longer sequences (raise --restart-length, or declare caps.crash)']
      : []),
    ...(renaming?.unsupportedSmallBallots ?? []),
    ...(renaming?.unsupportedTokens ?? []),
    ...(renaming === null
      ? []
      : [
          `ballots above ${highestTestedCounter(subject.maxBallot)} (${adviseUnlessDeclared('ballots.max', terms.declare('ballots', higherBallots))})`,
        ]),
    ...(renaming === null ? ['large ballots and unusual values'] : []),
    ...(subject.tokens.kind === 'integer'
      ? [`ballots with equal counters (the ${terms.noun} uses integer ballots)`]
      : []),
    ...(subject.valueKind === 'json'
      ? []
      : [
          `values other than ${subject.valueKind}s (${adviseUnlessDeclared('values.kind', terms.declare('values', '{"kind": "json"}'))})`,
        ]),
    FIXED_LIMITS.races,
    FIXED_LIMITS.time,
    ...(delayedReplyStudy === undefined
      ? []
      : [describeDelayedReplyLimit(delayedReplyStudy, options)]),
    ...(subject.caps.persist === true ||
    delayedReplyStudy?.alphabet.options.includesPersist === true
      ? []
      : [`a crash between a reply and its disk write (${terms.enable('persist')})`]),
    subject.profile.hasSlots
      ? 'leaders, learners, reconfiguration, and more than two slots (except in random tests)'
      : 'leaders, learners, multiple slots, reconfiguration',
  ];
}
