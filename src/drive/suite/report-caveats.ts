/** Lists the assumptions behind an acceptor's verdict, and the aspects that were not tested. */
import { count } from '../../base/base.js';
import type { SuiteFindings, SuiteOptions } from './findings.js';
import type { AcceptorStudy } from './study.js';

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
          'ballots are pairs, some of which tie in the counter: ' +
            Array.from({ length: ballots }, (_, index) => names.ballot(index + 1)).join(', '),
        ]
      : [];
  const skippedInputNotes = [...study.review.skipCounts].map(
    ([reason, sequenceCount]) =>
      `${sequenceCount} sequences end with an input that was not given to the implementation: ${reason}`,
  );
  return [
    subject.isFast
      ? 'a ballot has one leader, which proposes one value, but for the lowest, where clients ' +
        'propose: no sequence has two accepts of another ballot with different values'
      : 'a ballot has one leader, which proposes one value: no sequence has ' +
        'two accepts of one ballot with different values',
    ...(repeatsPromises(study)
      ? [
          'two leaders never share a ballot: it promises an equal ballot ' +
            'again, which is safe then, and unsafe if they do',
        ]
      : []),
    study.observations.useValueSymmetry
      ? 'values are opaque: of sequences that differ in their names only one was run (the walks use both)'
      : 'values are not treated alike by their names, so every sequence was run with each of them',
    'the acceptor is deterministic, and what it does beyond the sequences and ' +
      'walks follows the machine that was learned from them',
    ...(needsHigherBallots
      ? [
          'leaders that are refused go on to higher ballots, and ask again: for a while it ' +
            'refuses all ballots within these bounds, and takes later ones',
        ]
      : []),
    ...pairBallotNotes,
    ...((renaming?.namingsWithOtherAnswers ?? []).length > 0
      ? [
          `it answers otherwise, and breaks no more rules, with ${renaming!.namingsWithOtherAnswers.join('; ')}`,
        ]
      : []),
    ...skippedInputNotes,
  ];
}

function describeDelayedReplyLimit(
  { alphabet, sequences, walks }: AcceptorStudy,
  { length }: SuiteOptions,
): string {
  const exceptClause = `but in ${count(sequences)} sequences of up to ${length} inputs and ${walks} walks`;
  return alphabet.options.includesPersist
    ? `messages that come before a write has ended, ${exceptClause}: any number of ` +
        'answers can wait, which makes too many states for a machine'
    : `messages that come once, ${exceptClause}: it refuses some until they come ` +
        'again, and to remember which makes too many states for a machine';
}

export function listUncheckedAspects({
  study,
  subject,
  renaming,
  delayedReplyStudy,
  options,
  cluster,
}: SuiteFindings): string[] {
  return [
    ...(cluster?.exploration.reduced
      ? [
          'whether a new ballot can always decide, beyond the first ' +
            `${count(options.maxStates)} states of the cluster (--max-states): of ` +
            'the others only those were explored that can lead to harm',
        ]
      : []),
    ...(study.restarts === 'none'
      ? [
          subject.caps.restart === true
            ? 'restarts where two slots are in use, which need the command crash; they were tried with one'
            : 'restarts: the adapter offers neither crash nor restart',
        ]
      : []),
    ...(study.restarts === 'kill' ? ['restarts in longer sequences: each is a new process'] : []),
    ...(renaming?.unsupportedSmallBallots ?? []),
    ...(renaming?.unsupportedTokens ?? []),
    ...(renaming === null
      ? []
      : [
          `ballots above ${subject.maxBallot}: "ballots": {"kind": ` +
            `"${subject.tokens.kind}", "max": ...} in the answer to hello asks for them`,
        ]),
    ...(renaming === null ? ['ballots and values that are called otherwise'] : []),
    ...(subject.tokens.kind === 'integer'
      ? ['ballots that tie in the counter: its ballots are integers']
      : []),
    ...(subject.valueKind === 'json'
      ? []
      : [
          `values other than ${subject.valueKind}s: "values": {"kind": "json"} in the answer to hello asks for them`,
        ]),
    'races: commands come one at a time, the next after the answer to the last',
    'time: what changes when nothing comes for a while, such as a promise that lapses, which would be unsafe',
    ...(delayedReplyStudy === undefined
      ? []
      : [describeDelayedReplyLimit(delayedReplyStudy, options)]),
    ...(subject.caps.persist === true ||
    delayedReplyStudy?.alphabet.options.includesPersist === true
      ? []
      : [
          'a crash between an answer and its write: the adapter does not offer persist as a step of its own',
        ]),
    subject.isMultiPaxos
      ? 'leaders, learners, reconfiguration; of more than two slots all that was not drawn by lot'
      : 'leaders, learners, several slots, reconfiguration',
  ];
}
