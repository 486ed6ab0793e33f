/** A counterexample to an obligation in the model's words: the cluster before the move, the move, and what is broken after it. */
import type { AcceptorState } from '../../../model/acceptor.js';
import type { Acceptor, Cluster } from '../../../model/synod.js';
import { membersOf } from '../../../model/quorum.js';
import { namesOf } from '../../../model/names.js';
import type { Names } from '../../../model/words.js';
import { PLAIN_NAMES, showVote } from '../../../model/words.js';
import { plural } from '../../base/base.js';
import type { Counterexample } from '../../prove/counterexample.js';
import type { Sort } from '../../prove/formula/formula.js';
import { show } from '../../prove/formula/formula.js';
import { elementsOf } from '../../prove/formula/ground.js';
import type { Judged } from '../../prove/prove.js';
import { atomsOf, clusterOf, inFront } from '../../prove/system/structure.js';
import type { Move, System } from '../../prove/system/system.js';

const { acceptor: nameOf, value: valueName } = PLAIN_NAMES;

/** An element as people call it; in formulas of a register, values are the ballots that they were made from. */
export const nameOfElement = (
  sort: Sort,
  element: number,
  { scope }: Pick<Counterexample, 'scope'>,
  system: System,
): string => {
  switch (sort === 'value' && system.profile === 'register' ? 'ballot' : sort) {
    case 'acceptor':
      return nameOf(element);
    case 'ballot':
      return element === 0 ? 'none' : String(element);
    case 'value':
      return valueName(element);
    default:
      return `{${membersOf((sort === 'quorum1' ? scope.phase1 : scope.phase2)[element]!)
        .map(nameOf)
        .join(', ')}}`;
  }
};

const messagesOf = ({ prepares, accepts }: Cluster, names: Names): string =>
  [
    ...prepares.map((ballot) => `prepare(${ballot})`),
    ...accepts.map(({ ballot, value }) => `accept(${ballot}, ${names.value(value)})`),
  ].join(', ') || 'nothing';

function acceptorText({ state, history }: Acceptor, names: Names): string {
  const { promised, vote } = state as AcceptorState;
  const said = [
    ...history.promises.map(
      (promise) => `promised ${promise.ballot}, reporting ${showVote(promise.vote, names)}`,
    ),
    ...history.votes.map((cast) => `voted for ${showVote(cast, names)}`),
  ];
  return `stores promise ${promised === 0 ? 'of no ballot' : promised} and ${showVote(vote, names)}; said: ${said.join('; ') || 'nothing'}`;
}

const IN_CLUSTER = new Set([
  'prepared',
  'promised',
  'quiet',
  'reported',
  'proposed',
  'voted',
  'left',
  'barred',
  'never',
  'stored',
  'contains',
]);

/** What a variant's acceptors keep besides the reference's variables. */
function extrasOf(system: System, { scope, before }: Counterexample): string[] {
  const extra = [...atomsOf(system, scope)].filter(
    ({ relation, args }) => !IN_CLUSTER.has(relation) && before(relation, args),
  );
  return extra.map(
    ({ relation, args }) =>
      `${relation}(${args.map((arg, index) => nameOfElement(system.relations[relation]!.sorts[index]!, arg, { scope }, system)).join(', ')})`,
  );
}

export const describeMove = (
  system: System,
  { name, parameters }: Move,
  counterexample: Counterexample,
): string =>
  `${name}: ${parameters.map((one) => `${one.name} = ${nameOfElement(one.sort, counterexample.given[one.name]!, counterexample, system)}`).join(', ')}`;

const clusterLines = (cluster: Cluster, names: Names): string[] => [
  `sent  ${messagesOf(cluster, names)}`,
  ...cluster.acceptors.map(
    (one, index) => `${nameOf(index).padEnd(5)} ${acceptorText(one, names)}`,
  ),
];

/** What is different after the move. */
function changes(before: Cluster, after: Cluster, names: Names): string[] {
  const now = clusterLines(after, names);
  return clusterLines(before, names).flatMap((line, index) =>
    line === now[index] ? [] : [now[index]!],
  );
}

/** The counterexample as lines, without indentation. */
export function describeCounterexample(
  system: System,
  { obligation: { clause, move }, counterexample }: Judged,
): string[] {
  if (!counterexample)
    return [
      'no state of a cluster of up to 3 acceptors, 4 ballots and 2 values shows it: the one that Z3 has is larger, or its relations fit together in no cluster',
    ];
  const { scope, quorums, before, after, broken } = counterexample;
  const [old, now] = [clusterOf(scope, before), clusterOf(scope, after)];
  const names = namesOf(system);
  const extras = extrasOf(system, counterexample);
  const clauseInFront = clause && inFront(clause.formula);
  const witness =
    broken === null
      ? ''
      : (clauseInFront?.variables ?? [])
          .map(
            (one) =>
              `${one.name} = ${nameOfElement(one.sort, broken[one.name]!, counterexample, system)}`,
          )
          .join(', ');
  return [
    `a state of ${plural(elementsOf(scope, 'acceptor').length, 'acceptor')} (quorums: ${quorums.name}) that ${move === null ? 'the invariant allows' : 'satisfies every clause'}:`,
    ...clusterLines(old, names).map((line) => `  ${line}`),
    ...(extras.length > 0 ? [`  also  ${extras.join(', ')}`] : []),
    ...(move === null
      ? []
      : [
          `move ${describeMove(system, move, counterexample)}`,
          ...changes(old, now, names).map((line) => `  ${line}`),
        ]),
    ...(clauseInFront === null
      ? []
      : [
          `breaks ${clause!.name}: ${clause!.sentence}`,
          `  ${show(clauseInFront.of)}${witness && `   [${witness}]`}`,
        ]),
  ];
}
