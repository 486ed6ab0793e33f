/** Names inputs and outputs, and converts them to JSON. traces/vectors/README.md lists the names. */

import type { Ballot } from '../../../model/types.js';
import type { JsonObject } from './format.js';
import { type Input, type Output, type SlotVote, AWKWARD_VALUES, LEADER_COUNT } from './steps.js';

const NAME_BY_VALUE = new Map<string, string>(
  Object.entries(AWKWARD_VALUES).map(([name, value]) => [value, name]),
);

/** A longer report is named by its length and its last slot, which must identify it in a file. */
const MAX_NAMED_VOTES = 5;

export const valueName = (value: string): string => NAME_BY_VALUE.get(value) ?? value;
export const acceptorName = (acceptor: number): string => `a${acceptor + 1}`;
export const slotSuffix = (slot: number | undefined): string =>
  slot === undefined ? '' : `@${slot}`;

const signed = (offset: number): string => (offset > 0 ? `+${offset}` : String(offset));

type BallotJson = number | { readonly own: number; readonly plus: number };

/**
 * Writes ballots literally, or relative to the ballots that the leader under test picks. `round`
 * then chooses the own ballot, above or below, by which a rival's ballot is named.
 */
export class Notation {
  constructor(private readonly round?: (ratio: number) => number) {}

  /** Names the ballot that is `gap` above `ballot`, relative to the same own ballot. */
  ballotName(ballot: Ballot, gap = 0): string {
    const json = this.ballotJson(ballot, gap);
    if (typeof json === 'number') return String(json);
    return `$${json.own}${json.plus === 0 ? '' : signed(json.plus)}`;
  }

  /** Returns the ballot's owner if the file names it. Only a colocated node has named rivals. */
  rivalName(ballot: Ballot): string | undefined {
    return this.round && acceptorName((ballot - 1) % LEADER_COUNT);
  }

  voteName({ ballot, value, slot }: SlotVote): string {
    return this.ballotName(ballot) + valueName(value) + slotSuffix(slot);
  }

  inputName(input: Input): string {
    switch (input.kind) {
      case 'prepare':
        return `P${this.ballotName(input.ballot)}${input.from === undefined ? '' : `from${input.from}`}${input.hold ? '~' : ''}`;
      case 'accept':
        return `A${this.voteName(input.vote)}${input.hold ? '~' : ''}`;
      case 'decided':
        return `D${valueName(input.value)}@${input.slot}`;
      case 'trim':
      case 'install':
        return `${input.kind}${input.upto}`;
      case 'promise': {
        const details =
          input.votes.length > MAX_NAMED_VOTES
            ? [`${input.votes.length}votes-upto${input.votes.at(-1)!.slot!}`]
            : input.votes.map((vote) => this.voteName(vote));
        if (input.floor !== undefined) details.push(`floor${input.floor}`);
        const report = details.length === 0 ? '' : `[${details.join()}]`;
        return `${acceptorName(input.acceptor)}:P${this.ballotName(input.ballot)}${report}`;
      }
      case 'accepted':
        return `${acceptorName(input.acceptor)}:V${this.voteName(input.vote)}`;
      case 'nack': {
        const request = input.of === 'prepare' ? 'P' : 'A';
        const base = input.gapFrom === undefined ? '' : `/${this.ballotName(input.gapFrom)}`;
        return `${acceptorName(input.acceptor)}:N${request}${this.ballotName(input.ballot)}${base}+${input.gap}${slotSuffix(input.slot)}`;
      }
      case 'propose':
        return `R${valueName(input.value)}`;
      case 'timeout':
        return 'T';
      case 'restart':
        return 'X';
    }
  }

  outputName(output: Output): string {
    return `${output.kind}(${this.outputDetails(output).join()})`;
  }

  inputJson(input: Input): JsonObject {
    switch (input.kind) {
      case 'prepare': {
        const { hold, ...prepare } = input;
        const message = { ...prepare, ballot: this.ballotJson(input.ballot) };
        return { ...this.deliveryOf(input.ballot), message, ...(hold && { hold }) };
      }
      case 'accept': {
        const message = { kind: 'accept', ...this.voteJson(input.vote) };
        return {
          ...this.deliveryOf(input.vote.ballot),
          message,
          ...(input.hold && { hold: true }),
        };
      }
      case 'promise':
      case 'accepted':
      case 'nack':
        return {
          command: 'deliver',
          from: acceptorName(input.acceptor),
          message: this.replyJson(input),
        };
      case 'decided':
        return { command: 'decided', slot: input.slot, value: input.value };
      case 'trim':
      case 'install':
        return { command: input.kind, upto: input.upto };
      case 'propose':
        return { command: 'propose', value: input.value };
      case 'timeout':
      case 'restart':
        return { command: input.kind };
    }
  }

  outputJson(output: Output): JsonObject {
    switch (output.kind) {
      case 'prepare':
        return { kind: 'prepare', ballot: this.ballotJson(output.ballot) };
      case 'accept':
      case 'accepted':
        return { kind: output.kind, ...this.voteJson(output.vote) };
      case 'promise':
        return {
          ...output,
          ballot: this.ballotJson(output.ballot),
          votes: output.votes.map((vote) => this.voteJson(vote)),
        };
      case 'chosen':
      case 'decided':
        return { ...output };
    }
  }

  private outputDetails(output: Output): string[] {
    switch (output.kind) {
      case 'prepare':
        return [this.ballotName(output.ballot)];
      case 'accept':
      case 'accepted':
        return [this.voteName(output.vote)];
      case 'promise':
        return [
          this.ballotName(output.ballot) + slotSuffix(output.slot),
          ...(output.from === undefined ? [] : [`from${output.from}`]),
          ...(output.floor === undefined ? [] : [`floor${output.floor}`]),
          ...output.votes.map((vote) => this.voteName(vote)),
          ...(output.decided ?? []).map(
            ({ slot, value }) => `D${valueName(value)}${slotSuffix(slot)}`,
          ),
        ];
      case 'chosen':
      case 'decided':
        return [valueName(output.value) + slotSuffix(output.slot)];
    }
  }

  private deliveryOf(ballot: Ballot): JsonObject {
    const from = this.rivalName(ballot);
    return { command: 'deliver', ...(from !== undefined && { from }) };
  }

  private replyJson(reply: Extract<Input, { acceptor: number }>): JsonObject {
    if (reply.kind === 'accepted') return { kind: 'accepted', ...this.voteJson(reply.vote) };
    const ballot = this.ballotJson(reply.ballot);
    if (reply.kind === 'nack') {
      const { slot, of, gap, gapFrom = reply.ballot } = reply;
      const promised = this.ballotJson(gapFrom, gap);
      return { kind: 'nack', ...(slot !== undefined && { slot }), ballot, of, promised };
    }
    return {
      kind: 'promise',
      ballot,
      votes: reply.votes.map((vote) => this.voteJson(vote)),
      ...(reply.floor !== undefined && { floor: reply.floor }),
    };
  }

  private voteJson({ slot, ballot, value }: SlotVote): JsonObject {
    return { ...(slot !== undefined && { slot }), ballot: this.ballotJson(ballot), value };
  }

  private ballotJson(ballot: Ballot, gap = 0): BallotJson {
    if (!this.round || ballot < LEADER_COUNT) return ballot + gap;
    const own = this.round(ballot / LEADER_COUNT);
    return { own, plus: ballot + gap - own * LEADER_COUNT };
  }
}

export const LITERAL_BALLOTS = new Notation();
export const RELATIVE_BALLOTS = new Notation(Math.ceil);
/** A colocated node gets a rival's requests before it has picked the next ballot of its own. */
export const COLOCATED_BALLOTS = new Notation(Math.floor);
