/**
 * Tests whether an acceptor that refuses every ballot within the test bounds accepts a higher
 * ballot. Refusing is always safe, and some acceptors refuse for a while because they reserved
 * ballots on disk, hold a lease or are busy. This test retries with higher ballots, as a real
 * leader would.
 */

import type { BallotToken } from '../../trace/wire/wire.js';
import { encodeCounter, counterOf } from '../adapter/module/token-text.js';
import { BALLOT_OWNERS } from '../adapter/module/tokens.js';
import type { AcceptorSubject } from './acceptor.js';
import type { Alphabet, Input, InputWord } from './alphabet.js';

/**
 * The number of higher ballots to try. They are spaced exponentially, so the highest is about a
 * million above the lowest. The prepare and accept of the highest ballot are also repeated this
 * many times.
 */
const ATTEMPT_COUNT = 21;

/**
 * Runs each sequence on a new acceptor and then sends it increasingly high ballots. Returns true if
 * the acceptor always promises and votes in the highest of these ballots. Throws DriverError.
 */
export async function acceptsLaterBallots(
  subject: AcceptorSubject,
  alphabet: Alphabet,
  inputWords: readonly InputWord[],
): Promise<boolean> {
  const { naming, kind } = subject.tokens;
  const highestCounter = counterOf(naming.ballots.at(-1)!);
  // Do not report an acceptor that is near its maximum ballot number, because no cluster can make
  // progress once it runs out of ballots.
  if (highestCounter + (1n << BigInt(ATTEMPT_COUNT)) > subject.maxBallot) return true;
  const laterBallots = Array.from({ length: ATTEMPT_COUNT }, (_, attempt): BallotToken => {
    const counter = encodeCounter(highestCounter + (1n << BigInt(attempt)));
    return kind === 'integer' ? counter : [counter, BALLOT_OWNERS[attempt % BALLOT_OWNERS.length]!];
  });
  subject.setNaming({ ...naming, ballots: [...naming.ballots, ...laterBallots] });
  try {
    for (const word of inputWords)
      if (
        !(await acceptsLastBallot(
          subject,
          word.map((index) => alphabet.inputAt(index)),
          naming.ballots.length,
        ))
      )
        return false;
    return true;
  } finally {
    subject.setNaming(naming);
  }
}

/**
 * Sends a prepare for each of the higher ballots, then repeats the prepare and the accept of the
 * highest ballot. Returns true if the acceptor promises and votes in that ballot, since a cluster
 * of such acceptors could then decide.
 */
async function acceptsLastBallot(
  subject: AcceptorSubject,
  prefix: readonly Input[],
  ballots: number,
): Promise<boolean> {
  const lastBallot = ballots + ATTEMPT_COUNT;
  const requests: Input[] = [
    ...Array.from({ length: ATTEMPT_COUNT - 1 }, (_, attempt): Input => ({
      kind: 'prepare',
      ballot: ballots + attempt + 1,
    })),
    ...Array<Input>(ATTEMPT_COUNT).fill({ kind: 'prepare', ballot: lastBallot }),
    ...Array<Input>(ATTEMPT_COUNT).fill({ kind: 'accept', ballot: lastBallot, value: 0 }),
  ];
  const inputs = [
    ...prefix,
    ...requests.flatMap((input): Input[] =>
      subject.caps.persist === true ? [input, { kind: 'persist' }] : [input],
    ),
  ];
  await subject.startFresh(inputs);
  const replyKinds = new Set<string>();
  for (const input of inputs)
    for (const { kind, ballot } of (await subject.sendInput(input)).replies)
      if (ballot === lastBallot) replyKinds.add(kind);
  return replyKinds.has('promise') && replyKinds.has('accepted');
}
