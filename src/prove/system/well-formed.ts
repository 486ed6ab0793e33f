/**
 * What relations say of each other where they are those of a state of the model: that `left` comes of promises, that at
 * most one vote is stored. Not part of the proof, and not decidable without bounds: the clauses leave it out and hold of
 * more. A counterexample that is to be shown is one of these states.
 */
import {
  acceptor,
  all,
  and,
  ballot,
  below,
  equal,
  implies,
  NONE,
  not,
  notAbove,
  or,
  some,
  TRUE,
  value,
} from '../formula/formula.js';
import type { Formula, Term } from '../formula/formula.js';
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
import type { System } from './system.js';
import { relation } from './system.js';

const A = acceptor('A');
const [B, C, D] = [ballot('B'), ballot('C'), ballot('D')];
const [V, W] = [value('V'), value('W')];

const same = (one: Formula, other: Formula): Formula =>
  and(implies(one, other), implies(other, one));

type Atoms = (...args: Term[]) => Formula;

/** A number as the set of what is below it. */
const isCut = (cut: Atoms): Formula =>
  and(
    all([A, B, C], implies(and(cut(A, B), below(C, B)), cut(A, C))),
    all([A], some([B], not(cut(A, B)))),
  );

const isOneVote = (votes: Atoms): Formula =>
  and(
    all([A, V], not(votes(A, NONE, V))),
    all(
      [A, B, C, V, W],
      implies(and(votes(A, B, V), votes(A, C, W)), and(equal(B, C), equal(V, W))),
    ),
  );

const isStore = (votes: Atoms, none: Atoms): Formula =>
  and(isOneVote(votes), all([A], same(none(A), all([B, V], not(votes(A, B, V))))));

const MESSAGES: readonly Formula[] = [
  not(prepared(NONE)),
  all([V], not(proposed(NONE, V))),
  all([A, V], not(voted(A, NONE, V))),
  all([A, B, V], and(not(reported(A, NONE, B, V)), not(reported(A, B, NONE, V)))),
  not(some([A], quiet(A, NONE, NONE))),
  all([A, B], same(promised(A, B), or(quiet(A, B, NONE), some([C, V], reported(A, B, C, V))))),
  all(
    [A, B, C],
    same(
      quiet(A, B, C),
      or(quiet(A, B, NONE), some([D, V], and(notAbove(D, C), reported(A, B, D, V)))),
    ),
  ),
  all([A, B], same(left(A, B), some([C], and(below(B, C), promised(A, C))))),
  all([A, B], implies(promised(A, B), prepared(B))),
];

const VARIABLES: readonly Formula[] = [isCut(barred), isStore(stored, never)];

const asString = (x: Term, z: Term, lowest: Term): Formula =>
  or(equal(z, lowest), and(not(equal(x, lowest)), not(equal(z, NONE)), notAbove(x, z)));

/** The same of what only some variants have. */
const EXTRA: Readonly<Record<string, Formula>> = {
  checked: isOneVote(relation('checked')),
  diskBarred: isCut(relation('diskBarred')),
  diskStored: isStore(relation('diskStored'), relation('diskNever')),
  before: all(
    [A, B, C],
    and(
      not(relation('before')(A, NONE)),
      implies(relation('before')(A, B), not(never(A))),
      implies(and(relation('before')(A, B), relation('before')(A, C)), equal(B, C)),
    ),
  ),
  under: all(
    [A, B],
    same(relation('under')(A, B), some([C, V], and(below(B, C), stored(A, C, V)))),
  ),
  // Made from lower ballots only: without that the formula is true of too much in a circle.
  contains: and(
    all([B, V], implies(proposed(B, V), below(V, B))),
    all(
      [B, C],
      same(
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
        same(
          relation('quietAsString')(A, B, C),
          or(
            quiet(A, B, NONE),
            some(
              [ballot('E'), V],
              and(asString(ballot('E'), C, D), reported(A, B, ballot('E'), V)),
            ),
          ),
        ),
      ),
    ),
  ),
};

export const wellFormed = ({ relations }: System): Formula =>
  and(...MESSAGES, ...VARIABLES, ...Object.keys(relations).map((name) => EXTRA[name] ?? TRUE));

/** What the reference does besides: counterexamples in which it holds are easier to read, and not all have it. */
export const TIDY: Formula = and(
  all([A, B, C, V], implies(reported(A, B, C, V), below(C, B))),
  all([B, V], implies(proposed(B, V), prepared(B))),
  all([A, B], implies(barred(A, B), some([C], or(promised(A, C), some([V], voted(A, C, V)))))),
);
