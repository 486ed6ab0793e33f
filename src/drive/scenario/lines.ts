/**
 * The story of a register as one of one decision. Whoever makes a new value from that of the highest vote keeps what was there, and so the new one counts as the
 * same: what is chosen lies on one line. Whoever makes it from anything else begins a line of its own.
 */
import type { Ballot, Reply, Value, Vote } from '../../../model/words.js';
import type { DriveAnnouncement } from '../../trace/wire/wire.js';
import type { ClientRequest } from '../adapter/request.js';
import { madeBy } from '../adapter/request.js';
import type { Letter, Part, Story } from './story.js';
import type { Cast } from './trace.js';
import { bestHeard, votesTold } from './trace.js';
import type { Values } from './values.js';

export function asOneDecision(cast: Cast, story: Story): Story {
  const lines = new Lines(cast);
  return story.map((part) => lines.take(part));
}

const plain = (value: unknown): string =>
  typeof value === 'string' ? value : JSON.stringify(value);

/** The votes that promises of this ballot report. */
export const reportedTo = (ballot: Ballot, told: readonly Letter[]): Vote[] =>
  told.flatMap(({ replies }) =>
    votesTold(replies.filter((reply) => reply.kind === 'promise' && reply.ballot === ballot)),
  );

/** The value of the highest vote that promises of this ballot report; null: they report none. */
export function highestVote(ballot: Ballot, told: readonly Letter[], values: Values): unknown {
  const highest = reportedTo(ballot, told).reduce<Vote | null>(
    (best, vote) => (best === null || vote.ballot > best.ballot ? vote : best),
    null,
  );
  return highest && values.token(highest.value);
}

class Lines {
  /** Of each value in each ballot the first value of its line. */
  private readonly first = new Map<string, Value>();
  private readonly proposals: Vote[] = [];
  /** Votes that leaders were told of with promises. */
  private readonly reported: { readonly to: Ballot; readonly vote: Vote }[] = [];
  private readonly requests: ClientRequest[] = [];

  constructor(private readonly cast: Cast) {}

  take(part: Part): Part {
    if (part.kind === 'step') {
      const { action, replies } = part.transition;
      for (const reply of replies)
        if (reply.kind === 'promise' && reply.vote !== null)
          this.reported.push({ to: reply.ballot, vote: reply.vote });
      if (action.kind === 'accept') this.begin(action, this.foundBy(action.ballot));
      return {
        ...part,
        transition: {
          ...part.transition,
          action:
            action.kind === 'accept' || action.kind === 'vote'
              ? { ...action, value: this.lineOf(action) }
              : action,
          replies: replies.map((reply) => this.reply(reply)),
        },
      };
    }
    if (part.input.kind === 'propose') this.requests.push(part.input);
    const out = part.outcome.out.map((message) => this.announcement(message, part.told));
    return {
      ...part,
      told: part.told.map((letter) => ({
        ...letter,
        replies: letter.replies.map((reply) => this.reply(reply)),
      })),
      outcome: { ...part.outcome, out },
    };
  }

  /** What the leader of this ballot makes its value from, if it is a rival: they do it right. */
  private foundBy(ballot: Ballot): Vote | undefined {
    const votes = this.reported.flatMap(({ to, vote }) => (to === ballot ? [vote] : []));
    return votes.reduce<Vote | undefined>(
      (highest, one) => (highest === undefined || one.ballot > highest.ballot ? one : highest),
      undefined,
    );
  }

  private lineOf({ ballot, value }: Vote): Value {
    return this.first.get(`${ballot} ${value}`) ?? value;
  }

  private reply(reply: Reply): Reply {
    if (reply.kind === 'accepted') return { ...reply, value: this.lineOf(reply) };
    return reply.kind === 'promise' && reply.vote !== null
      ? { ...reply, vote: { ...reply.vote, value: this.lineOf(reply.vote) } }
      : reply;
  }

  private announcement(message: DriveAnnouncement, told: readonly Letter[]): DriveAnnouncement {
    const { ballots, values } = this.cast;
    if (message.kind === 'prepare') return message;
    const value = values.indexOf(message.value);
    if (message.kind !== 'accept') {
      const { ballot } = bestHeard(told, value);
      return { ...message, value: values.token(this.lineOf({ ballot, value })) };
    }
    const proposal = { ballot: ballots.rankOf(message.ballot), value };
    if (!this.first.has(`${proposal.ballot} ${value}`)) this.propose(proposal, told);
    return { ...message, value: values.token(this.lineOf(proposal)) };
  }

  /** It goes by the highest vote reported, or by a higher one that it knows of. */
  private propose(proposal: Vote, told: readonly Letter[]): void {
    const { values } = this.cast;
    const reported = reportedTo(proposal.ballot, told);
    const highest = Math.max(0, ...reported.map(({ ballot }) => ballot));
    const known = [...told.flatMap(({ replies }) => votesTold(replies)), ...this.proposals].filter(
      ({ ballot }) => ballot > highest && ballot < proposal.ballot,
    );
    const bases = [...reported.filter(({ ballot }) => ballot === highest), ...known];
    const isMadeFrom = (now: unknown): boolean =>
      [now, ...this.requests.map((request) => madeBy(request, now))].some(
        (made) => values.indexOf(made) === proposal.value,
      );
    const base = bases.find(({ value }) => isMadeFrom(values.token(value)));
    if (base !== undefined || (highest === 0 && isMadeFrom(null))) this.begin(proposal, base);
    else
      this.begin(
        proposal,
        undefined,
        values.indexOf(
          `${plain(values.token(proposal.value))}, not made from ${reported.length === 0 ? 'what a client asked for' : plain(highestVote(proposal.ballot, told, values))}`,
        ),
      );
  }

  /** A second value in a ballot is none that it may have, be it made from the same. */
  private begin(
    proposal: Vote,
    base: Vote | undefined,
    line: Value = base === undefined ? proposal.value : this.lineOf(base),
  ): void {
    const { ballot, value } = proposal;
    const { values } = this.cast;
    const isSecond = this.proposals.some(
      (other) => other.ballot === ballot && this.lineOf(other) === line,
    );
    this.first.set(
      `${ballot} ${value}`,
      isSecond ? values.indexOf(`${plain(values.token(value))}, in the same ballot`) : line,
    );
    this.proposals.push({ ballot, value });
  }
}
