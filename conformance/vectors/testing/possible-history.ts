/**
 * Decides whether a correct cluster can produce a leader case, if the leader sends nothing but the
 * outputs that the case waits for. It reads the file's JSON and shares no code with the generator.
 */
import { allows } from '../../../model/guard.js';
import { referenceLeader } from '../../../model/leader.js';
import { majorities, membersOf } from '../../../model/quorum.js';
import type { VectorFile } from '../typescript/runner.js';

type JsonBallot = number | { readonly own: number; readonly plus: number };
interface JsonMessage {
  readonly kind: string;
  readonly ballot: JsonBallot;
  readonly slot?: number;
  readonly value: string;
  readonly votes?: readonly JsonMessage[];
  readonly floor?: number;
  readonly of?: string;
  readonly promised?: JsonBallot;
}

/** What a case claims about one slot. A claimed vote of ballot 0 means no vote. */
interface SlotClaims {
  readonly values: [ballot: number, value: string][];
  /** The acceptor voted in `vote`, and in no later ballot below `before`. */
  readonly votes: [acceptor: number, vote: number, before: number][];
  /** The slot was chosen in a ballot below each of these. */
  readonly chosenBefore: number[];
  /** The acceptor has promised a distant ballot, and cannot be relied on from `ballot` on. */
  readonly absences: [acceptor: number, ballot: number][];
}

const LEADERS = 3;
const numberOf = (ballot: JsonBallot): number =>
  typeof ballot === 'number' ? ballot : ballot.own * LEADERS + ballot.plus;

/** Searches for unseen proposals and votes that the model's guard allows and that fit the claims. */
function hasWitness(claims: SlotClaims, acceptorCount: number): boolean {
  const valueByBallot = new Map(claims.values);
  if (claims.values.some(([ballot, value]) => valueByBallot.get(ballot) !== value)) return false;
  const values = [...new Set([...valueByBallot.values(), 'unseen'])];
  const quorums = majorities(acceptorCount);
  const lastBallot = Math.max(0, ...valueByBallot.keys(), ...claims.chosenBefore);
  const visited = new Set<string>();
  type LastVote = { ballot: number; value: number } | null;

  function search(ballot: number, lastVotes: readonly LastVote[], isChosen: boolean): boolean {
    if (!isChosen && claims.chosenBefore.includes(ballot)) return false;
    if (ballot > lastBallot) return true;
    const key = JSON.stringify([ballot, lastVotes, isChosen]);
    if (visited.has(key)) return false;
    visited.add(key);
    const claimedValue = valueByBallot.get(ballot);
    if (claimedValue === undefined && search(ballot + 1, lastVotes, isChosen)) return true;
    if (claimedValue === undefined && ballot % LEADERS === 0) return false;
    const heard = lastVotes.map((vote) => [{ kind: 'promise' as const, ballot, vote }]);
    const fits = (voters: readonly number[]): boolean =>
      claims.absences.every(([acceptor, from]) => ballot < from || !voters.includes(acceptor)) &&
      claims.votes.every(([acceptor, vote, before]) =>
        voters.includes(acceptor) ? ballot <= vote || ballot >= before : ballot !== vote,
      );
    const voterSets = Array.from({ length: 2 ** acceptorCount }, (_, set) => membersOf(set));
    return (claimedValue === undefined ? values : [claimedValue])
      .map((name) => ({ ballot, value: values.indexOf(name) }))
      .filter((vote) =>
        allows(referenceLeader.mayAccept, { ...vote, opened: true, proposed: [], heard, quorums }),
      )
      .some((vote) =>
        voterSets.filter(fits).some((voters) =>
          search(
            ballot + 1,
            lastVotes.map((last, acceptor) => (voters.includes(acceptor) ? vote : last)),
            isChosen || voters.length > acceptorCount / 2,
          ),
        ),
      );
  }
  return search(1, new Array<LastVote>(acceptorCount).fill(null), false);
}

/** Collects the claims of one case. Its methods return the reason why a step is impossible. */
class History {
  private readonly acceptors: readonly string[];
  private readonly awaited = new Set<string>();
  private readonly absences: SlotClaims['absences'] = [];
  readonly claimsBySlot = new Map<number | undefined, SlotClaims>();

  constructor(private readonly file: VectorFile) {
    this.acceptors = file.init.nodes as string[];
    for (let slot = 1; slot <= (file.limits.slot ?? 1); slot++) {
      const claims = { values: [], votes: [], chosenBefore: [], absences: this.absences };
      this.claimsBySlot.set(file.limits.slot === undefined ? undefined : slot, claims);
    }
  }

  step(name: string): string | undefined {
    const wait = this.file.waits[name];
    if (wait === undefined) return this.input(name);
    const problem = [...new Set(wait.retry)].map((input) => this.input(input)).find(Boolean);
    const message = this.file.outputs[wait.until[0]!]!.message as unknown as JsonMessage;
    const ballot = numberOf(message.ballot);
    this.awaited.add(`${message.kind} ${ballot}`);
    if (message.kind === 'accept' && wait.until.length === 1) {
      this.awaited.add(`accept ${ballot} ${message.slot} ${message.value}`);
      this.claimsBySlot.get(message.slot)!.values.push([ballot, message.value]);
    }
    return problem;
  }

  private input(name: string): string | undefined {
    const { input } = this.file.inputs[name]!;
    if (input.command !== 'deliver') return undefined;
    const message = input.message as JsonMessage;
    const acceptor = this.acceptors.indexOf(input.from as string);
    const ballot = numberOf(message.ballot);
    const request = message.of ?? (message.kind === 'promise' ? 'prepare' : 'accept');
    if (!this.awaited.has(`${request} ${ballot}`)) return `${name} answers no awaited request`;
    if (message.kind === 'nack') return this.refusal(acceptor, ballot, numberOf(message.promised!));
    if (this.absences.some(([absent, from]) => absent === acceptor && ballot >= from))
      return `${name} may be below the acceptor's promise`;
    const votes = message.votes ?? [message];
    for (const { ballot: voteBallot, slot, value } of votes) {
      const voted = numberOf(voteBallot);
      if (voted > ballot) return `${name} reports a later ballot`;
      if (voted % LEADERS === 0 && !this.awaited.has(`accept ${voted} ${slot} ${value}`))
        return `${name} has a vote for no awaited proposal`;
      this.claimsBySlot.get(slot)!.values.push([voted, value]);
    }
    for (const [slot, claims] of this.claimsBySlot) {
      const vote = votes.find((candidate) => candidate.slot === slot);
      if ((slot ?? 1) < (message.floor ?? 1)) claims.chosenBefore.push(ballot);
      else if (vote !== undefined || message.kind === 'promise')
        claims.votes.push([acceptor, vote ? numberOf(vote.ballot) : 0, ballot]);
    }
    return undefined;
  }

  private refusal(acceptor: number, ballot: number, promised: number): string | undefined {
    if (promised !== ballot && promised % LEADERS === 0) return 'no rival owns the promised ballot';
    if (promised > ballot + LEADERS) this.absences.push([acceptor, ballot + 1]);
    return undefined;
  }
}

/** Returns a function that gives the reason why a case of the file is impossible, if there is one. */
export function historyChecker(file: VectorFile): (testCase: string) => string | undefined {
  const acceptorCount = (file.init.nodes as string[]).length;
  const resultByClaims = new Map<string, boolean>();
  return (testCase) => {
    const history = new History(file);
    const problem = testCase
      .split(' ')
      .map((name) => history.step(name))
      .find(Boolean);
    if (problem !== undefined) return problem;
    for (const claims of history.claimsBySlot.values()) {
      const key = JSON.stringify(claims);
      if (!resultByClaims.has(key)) resultByClaims.set(key, hasWitness(claims, acceptorCount));
      if (!resultByClaims.get(key)) return 'no run of the model has these votes';
    }
    return undefined;
  };
}
