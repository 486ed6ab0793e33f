/**
 * Constraints that make a first-order structure correspond to a state of the executable model. For
 * example, an acceptor stores at most one vote. The constraints only restrict counterexamples to
 * states that can be displayed. The proof does not use them, because they fall outside the
 * decidable fragment of first-order logic.
 */

import {
  acceptor,
  all,
  and,
  ballot,
  below,
  equal,
  iff,
  implies,
  NONE,
  not,
  notAbove,
  or,
  some,
  TRUE,
  value,
  type Formula,
  type Term,
} from '../formula/formula.js';
import {
  barred,
  left,
  never,
  prepared,
  promised,
  proposed,
  quiet,
  reported,
  stored,
  voted,
} from './relations.js';
import { type System, relation } from './system.js';

const A = acceptor('A');
const [B, C, D] = [ballot('B'), ballot('C'), ballot('D')];
const [V, W] = [value('V'), value('W')];

type AtomBuilder = (...args: Term[]) => Formula;

/**
 * States that the relation represents exactly one ballot per acceptor, by holding for all ballots
 * below that ballot and for no others.
 */
const encodesBallot = (isBelow: AtomBuilder): Formula =>
  and(
    all([A, B, C], implies(and(isBelow(A, B), below(C, B)), isBelow(A, C))),
    all([A], some([B], not(isBelow(A, B)))),
  );

const hasAtMostOneVote = (votes: AtomBuilder): Formula =>
  and(
    all([A, V], not(votes(A, NONE, V))),
    all(
      [A, B, C, V, W],
      implies(and(votes(A, B, V), votes(A, C, W)), and(equal(B, C), equal(V, W))),
    ),
  );

const encodesStoredVote = (votes: AtomBuilder, hasNoVote: AtomBuilder): Formula =>
  and(hasAtMostOneVote(votes), all([A], iff(hasNoVote(A), all([B, V], not(votes(A, B, V))))));

const MESSAGE_CONSTRAINTS: readonly Formula[] = [
  not(prepared(NONE)),
  all([V], not(proposed(NONE, V))),
  all([A, V], not(voted(A, NONE, V))),
  all([A, B, V], and(not(reported(A, NONE, B, V)), not(reported(A, B, NONE, V)))),
  not(some([A], quiet(A, NONE, NONE))),
  all([A, B], iff(promised(A, B), or(quiet(A, B, NONE), some([C, V], reported(A, B, C, V))))),
  all(
    [A, B, C],
    iff(
      quiet(A, B, C),
      or(quiet(A, B, NONE), some([D, V], and(notAbove(D, C), reported(A, B, D, V)))),
    ),
  ),
  all([A, B], iff(left(A, B), some([C], and(below(B, C), promised(A, C))))),
  all([A, B], implies(promised(A, B), prepared(B))),
];

const VARIABLE_CONSTRAINTS: readonly Formula[] = [
  encodesBallot(barred),
  encodesStoredVote(stored, never),
];

const notAboveAsString = (x: Term, z: Term, lowestBallot: Term): Formula =>
  or(equal(z, lowestBallot), and(not(equal(x, lowestBallot)), not(equal(z, NONE)), notAbove(x, z)));

/** The well-formedness constraints on the extra relations that only some protocol variants use. */
const VARIANT_CONSTRAINTS: Readonly<Record<string, Formula>> = {
  checked: hasAtMostOneVote(relation('checked')),
  diskBarred: encodesBallot(relation('diskBarred')),
  diskStored: encodesStoredVote(relation('diskStored'), relation('diskNever')),
  before: all(
    [A, B, C],
    and(
      not(relation('before')(A, NONE)),
      implies(relation('before')(A, B), not(never(A))),
      implies(and(relation('before')(A, B), relation('before')(A, C)), equal(B, C)),
    ),
  ),
  under: all([A, B], iff(relation('under')(A, B), some([C, V], and(below(B, C), stored(A, C, V))))),
  // A register value must derive from a lower ballot. Otherwise the recursive definition of which
  // updates a value contains would admit cyclic solutions.
  contains: and(
    all([B, V], implies(proposed(B, V), below(V, B))),
    all(
      [B, C],
      iff(
        relation('contains')(B, C),
        and(
          not(equal(C, NONE)),
          some([V], and(proposed(B, V), or(equal(C, B), equal(C, V), relation('contains')(V, C)))),
        ),
      ),
    ),
  ),
  twice: all(
    [B],
    implies(relation('twice')(B), some([V], and(proposed(B, V), not(equal(V, NONE))))),
  ),
  refused: all([A], not(relation('refused')(A, NONE))),
  quietAsString: some(
    [D],
    and(
      not(equal(D, NONE)),
      all([B], or(equal(B, NONE), notAbove(D, B))),
      all(
        [A, B, C],
        iff(
          relation('quietAsString')(A, B, C),
          or(
            quiet(A, B, NONE),
            some(
              [ballot('E'), V],
              and(notAboveAsString(ballot('E'), C, D), reported(A, B, ballot('E'), V)),
            ),
          ),
        ),
      ),
    ),
  ),
};

export const wellFormed = ({ relations }: System): Formula =>
  and(
    ...MESSAGE_CONSTRAINTS,
    ...VARIABLE_CONSTRAINTS,
    ...Object.keys(relations).map((name) => VARIANT_CONSTRAINTS[name] ?? TRUE),
  );

/**
 * Extra facts about the reference protocol that make counterexamples easier to read. The search
 * first looks for a counterexample that satisfies these facts. It then tries without them, because
 * not every failure has such a counterexample.
 */
export const READABLE_STATE: Formula = and(
  all([A, B, C, V], implies(reported(A, B, C, V), below(C, B))),
  all([B, V], implies(proposed(B, V), prepared(B))),
  all([A, B], implies(barred(A, B), some([C], or(promised(A, C), some([V], voted(A, C, V)))))),
);
