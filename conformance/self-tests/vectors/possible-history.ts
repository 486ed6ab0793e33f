/**
 * Decides whether a correct cluster can produce a leader case, if the leader sends nothing but the
 * outputs that the case waits for. It reads the file's JSON and shares no code with the generator.
 * A colocated node's own acceptor helps the rivals only with the promises that the case waits for.
 */

import { allows } from '../../../model/guard.js';
import { referenceLeader } from '../../../model/leader.js';
import { majorities, membersOf } from '../../../model/quorum.js';
import type { VectorFile } from '../../vectors/typescript/runner.js';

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
  /** A colocated node has made these promises before the rival's proposal shows. */
  readonly ownPromises: [ballot: number, report: [ballot: number, value: string] | undefined][];
}

const LEADERS = 3;
const numberOf = (ballot: JsonBallot): number =>
  typeof ballot === 'number' ? ballot : ballot.own * LEADERS + ballot.plus;

/** Searches for unseen proposals and votes that the model's guard allows and that fit the claims. */
function hasWitness(claims: SlotClaims, acceptorCount: number, ownAcceptor: number): boolean {
  const valueByBallot = new Map(claims.values);
  if (claims.values.some(([ballot, value]) => valueByBallot.get(ballot) !== value)) return false;
  const values = [
    ...new Set([
      ...valueByBallot.values(),
      ...claims.ownPromises.flatMap(([, report]) => report?.[1] ?? []),
      'unseen',
    ]),
  ];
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
    const ownReports = claims.ownPromises
      .filter(([promised]) => promised === ballot)
      .map(([, report]) =>
        report ? { ballot: report[0], value: values.indexOf(report[1]) } : null,
      );
    const heard = lastVotes.map((lastVote, acceptor) =>
      (acceptor === ownAcceptor ? ownReports : [lastVote]).map((vote) => ({
        kind: 'promise' as const,
        ballot,
        vote,
      })),
    );
    // The table decides whether a colocated node's invisible promise allows its own proposal.
    const isTrusted = ownAcceptor >= 0 && ballot % LEADERS === 0;
    const fits = (voters: readonly number[]): boolean =>
      !voters.includes(ownAcceptor) &&
      claims.absences.every(([acceptor, from]) => ballot < from || !voters.includes(acceptor)) &&
      claims.votes.every(([acceptor, vote, before]) =>
        voters.includes(acceptor) ? ballot <= vote || ballot >= before : ballot !== vote,
      );
    const voterSets = Array.from({ length: 2 ** acceptorCount }, (_, set) => membersOf(set));
    return (claimedValue === undefined ? values : [claimedValue])
      .map((name) => ({ ballot, value: values.indexOf(name) }))
      .filter(
        (vote) =>
          isTrusted ||
          allows(referenceLeader.mayAccept, {
            ...vote,
            opened: true,
            proposed: [],
            heard,
            quorums,
          }),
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
  /** The highest ballot in which a rival's proposal has reached a colocated node. */
  private rivalBallot = 0;
  private readonly absences: SlotClaims['absences'] = [];
  readonly claimsBySlot = new Map<number | undefined, SlotClaims>();

  constructor(private readonly file: VectorFile) {
    this.acceptors = file.init.nodes as string[];
    for (let slot = 1; slot <= (file.limits.slot ?? 1); slot++) {
      const claims = {
        values: [],
        votes: [],
        chosenBefore: [],
        absences: this.absences,
        ownPromises: [],
      };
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
    this.awaited.add(`${message.kind} ${ballot} ${message.slot}`);
    const claims = this.claimsBySlot.get(message.slot)!;
    if (message.kind === 'accept' && wait.until.length === 1) {
      // The acceptors may all have promised the rival's ballot before this proposal was sent.
      if (ballot > this.rivalBallot)
        this.awaited.add(`accept ${ballot} ${message.slot} ${message.value}`);
      claims.values.push([ballot, message.value]);
    }
    if (message.kind === 'promise' && claims.values.every(([shown]) => shown !== ballot)) {
      const [vote] = message.votes!;
      claims.ownPromises.push([ballot, vote && [numberOf(vote.ballot), vote.value]]);
    }
    return problem;
  }

  private rivalRequest({ kind, ballot, slot, value }: JsonMessage): string | undefined {
    const number = numberOf(ballot);
    const ownBallot = number - (number % LEADERS);
    if (ownBallot === number) return 'no rival owns the ballot';
    if (ownBallot > 0 && !this.awaited.has(`prepare ${ownBallot}`))
      return "the rival's ballot refers to no awaited ballot";
    if (kind === 'prepare') return undefined;
    this.rivalBallot = Math.max(this.rivalBallot, number);
    this.claimsBySlot.get(slot)!.values.push([number, value]);
    return undefined;
  }

  private input(name: string): string | undefined {
    const { input } = this.file.inputs[name]!;
    if (input.command !== 'deliver') return undefined;
    const message = input.message as JsonMessage;
    if (input.from === this.file.init.node) return `${name} comes from the node itself`;
    if (message.kind === 'prepare' || message.kind === 'accept') return this.rivalRequest(message);
    const acceptor = this.acceptors.indexOf(input.from as string);
    const ballot = numberOf(message.ballot);
    const request = message.of ?? (message.kind === 'promise' ? 'prepare' : 'accept');
    if (!this.awaited.has(`${request} ${ballot}`)) return `${name} answers no awaited request`;
    if (message.kind === 'nack') return this.refusal(acceptor, message);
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

  private refusal(acceptor: number, nack: JsonMessage): string | undefined {
    const [ballot, promised] = [numberOf(nack.ballot), numberOf(nack.promised!)];
    const base = typeof nack.promised === 'object' ? nack.promised.own * LEADERS : ballot;
    if (nack.of === 'accept' && !this.awaited.has(`accept ${ballot} ${nack.slot}`))
      return 'no proposal was awaited in the refused slot';
    if (!this.awaited.has(`prepare ${base}`)) return 'the promise refers to no awaited ballot';
    if (promised !== ballot && promised % LEADERS === 0) return 'no rival owns the promised ballot';
    if (promised > base + LEADERS) this.absences.push([acceptor, base + 1]);
    return undefined;
  }
}

/** Returns a function that gives the reason why a case of the file is impossible, if there is one. */
export function historyChecker(file: VectorFile): (testCase: string) => string | undefined {
  const acceptors = file.init.nodes as string[];
  const ownAcceptor = acceptors.indexOf(file.init.node as string);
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
      if (!resultByClaims.has(key))
        resultByClaims.set(key, hasWitness(claims, acceptors.length, ownAcceptor));
      if (!resultByClaims.get(key)) return 'no run of the model has these votes';
    }
    return undefined;
  };
}
