/**
 * Whether an acceptor that refuses every ballot within the bounds takes a later one. Refusing is always safe, and some do so for a while:
 * they have reserved ballots ahead, on disk, or keep a lease, or are busy. Leaders go on to higher ballots then, and ask again, and so does this.
 */
import type { BallotToken } from '../../trace/wire/wire.js';
import { OWNERS } from '../module/tokens.js';
import { asIndex, counterOf } from '../module/token-text.js';
import type { Subject } from './acceptor.js';
import type { Alphabet, Input, Word } from './alphabet.js';

/** So many ballots are tried one after the other, the last a million above the first; and in the last one each message comes as often. */
const TRIES = 21;

/** Asks a new acceptor after each of these sequences. True if it then promises the last of the later ballots, and votes in it. Throws DriverError. */
export async function takesLaterBallots(
  subject: Subject,
  alphabet: Alphabet,
  words: readonly Word[],
): Promise<boolean> {
  const { naming, kind } = subject.tokens;
  const top = counterOf(naming.ballots.at(-1)!);
  // At the end of all ballots every cluster ends.
  if (top + (1n << BigInt(TRIES)) > subject.maxBallot) return true;
  const later = Array.from({ length: TRIES }, (_, tried): BallotToken => {
    const counter = asIndex(top + (1n << BigInt(tried)));
    return kind === 'integer' ? counter : [counter, OWNERS[tried % OWNERS.length]!];
  });
  subject.call({ ...naming, ballots: [...naming.ballots, ...later] });
  try {
    for (const word of words)
      if (
        !(await takes(
          subject,
          word.map((index) => alphabet.input(index)),
          naming.ballots.length,
        ))
      )
        return false;
    return true;
  } finally {
    subject.call(naming);
  }
}

/** Asks for all later ballots, and again and again for a promise of the last and a vote in it: then any number of acceptors like this one have it in common. */
async function takes(
  subject: Subject,
  before: readonly Input[],
  ballots: number,
): Promise<boolean> {
  const last = ballots + TRIES;
  const asked: Input[] = [
    ...Array.from({ length: TRIES - 1 }, (_, tried): Input => ({
      kind: 'prepare',
      ballot: ballots + tried + 1,
    })),
    ...Array<Input>(TRIES).fill({ kind: 'prepare', ballot: last }),
    ...Array<Input>(TRIES).fill({ kind: 'accept', ballot: last, value: 0 }),
  ];
  const inputs = [
    ...before,
    ...asked.flatMap((input): Input[] =>
      subject.caps.persist === true ? [input, { kind: 'persist' }] : [input],
    ),
  ];
  await subject.fresh(inputs);
  const said = new Set<string>();
  for (const input of inputs)
    for (const { kind, ballot } of (await subject.give(input)).replies)
      if (ballot === last) said.add(kind);
  return said.has('promise') && said.has('accepted');
}
