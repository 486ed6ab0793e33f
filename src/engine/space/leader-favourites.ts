/** Whether a leader tells acceptors apart where its quorums do not, as one does that trusts the acceptor on its own machine. */
import { allows } from '../../../model/guard.js';
import { registerLeader } from '../../../model/register.js';
import { inSlot } from '../../../model/slots.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import type { PromiseMessage, Value } from '../../../model/words.js';
import { answerOf, valuesOf } from './blind-guard.js';
import { SEEN_TO, combinations, whatIsHeard } from './leader-names.js';
import { spaceOf } from './space.js';

/** More questions than this take minutes. */
const MOST = 10_000_000;

/** The engine exchanges acceptors wherever quorums are symmetric. For a leader that nobody knows they stay so only if it treats acceptors alike. */
export function withLeadersView(protocol: Synod, start?: Cluster): Synod {
  const { leader, quorums } = protocol;
  const isKnown = SEEN_TO.has(leader) || leader === registerLeader;
  return !quorums.symmetric || isKnown || treatsAcceptorsAlike(protocol, start) ? protocol : { ...protocol, quorums: { ...quorums, symmetric: false } };
}

/** Asks with all that can be heard, from whomever; false also where that is too much. */
export function treatsAcceptorsAlike(protocol: Synod, start?: Cluster): boolean {
  const { tables } = spaceOf(protocol, 'none', [], start);
  const ballots = Array.from({ length: protocol.ballots }, (_, index) => ({ things: whatIsHeard(protocol, tables, index + 1, [])!, questions: questionsIn(protocol, index + 1) }));
  const work = ballots.reduce((sum, { things, questions }) => sum + things.length ** tables.length * questions.length, 0);
  return work <= MOST && ballots.every(({ things, questions }) => questions.every((question) => inAnyOrder(protocol, things, question)));
}

interface Question {
  readonly ballot: number;
  readonly value: Value;
  readonly opened: boolean;
  readonly proposed: readonly Value[];
}

/** The new proposals that are not ruled out before a look at promises. */
function questionsIn(protocol: Synod, ballot: number): Question[] {
  const { values } = protocol;
  const all = Array.from({ length: 2 << values }, (_, situation) => {
    const [opened, proposed] = [(situation & 1) === 1, valuesOf(situation >>> 1, values)];
    return valuesOf(~(situation >>> 1), values).map((value) => ({ ballot, value, opened, proposed }));
  });
  return all.flat().filter(({ value, opened, proposed }) => answerOf(protocol, ballot, value, proposed, opened) !== 'never');
}

function inAnyOrder(protocol: Synod, things: readonly (readonly PromiseMessage[])[], { ballot, value, opened, proposed }: Question): boolean {
  const { leader, quorums, machines } = protocol;
  const answers = new Map<string, boolean>();
  for (const said of combinations([...things.keys()], machines.length, false)) {
    const answer = allows(leader.mayAccept, inSlot(protocol, { ballot, value, opened, proposed, quorums, heard: said.map((thing) => things[thing]!) }));
    const key = said.sort((one, other) => one - other).join();
    if (answers.get(key) === !answer) return false;
    answers.set(key, answer);
  }
  return true;
}
