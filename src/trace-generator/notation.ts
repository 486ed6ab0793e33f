/** A short notation for handwritten traces with values, and the runs that many examples begin with. */
import type { TraceEvent } from '../trace/wire/wire.js';

/** An event, or its text in the short notation. */
export type Step = string | TraceEvent;

/** Parses votes such as `1:x`, a vote for x in ballot 1. */
const parseVotes = (words: readonly string[]) =>
  words.map((word) => ({ ballot: Number(word.split(':')[0]), value: word.split(':')[1] ?? '' }));

/**
 * Parses an event such as `a1 promise 2 1:x`: the node, the kind, and the kind's arguments. In an
 * `accept`, the value `any` becomes the Fast Paxos "any" flag.
 */
export function eventOf(step: Step): TraceEvent {
  if (typeof step !== 'string') return step;
  const [at = '', kind = '', ...eventArguments] = step.split(' ');
  const ballot = Number(eventArguments[0]);
  if (kind === 'accept' && eventArguments[1] === 'any') return { at, kind, ballot, any: true };
  switch (kind) {
    case 'prepare':
      return { at, kind, ballot };
    case 'promise':
      return { at, kind, ballot, votes: parseVotes(eventArguments.slice(1)) };
    case 'accept':
    case 'accepted':
      return { at, kind, ballot, value: eventArguments[1] };
    case 'nack':
      return { at, kind, ballot, of: eventArguments[1] === 'accept' ? 'accept' : 'prepare' };
    case 'chosen':
    case 'decided':
    case 'propose':
      return { at, kind, value: eventArguments[0] };
    case 'crash':
      return { at, kind };
    case 'restart':
      return {
        at,
        kind,
        promised: eventArguments[0] === 'none' ? [] : ballot,
        votes: parseVotes(eventArguments.slice(1)),
      };
    default:
      throw new Error(`The short event notation has no event "${step}".`);
  }
}

export const P1_ELECTED = ['p1 prepare 1', 'a1 promise 1', 'a2 promise 1'];
export const PROPOSED_X = [...P1_ELECTED, 'p1 accept 1 x'];
export const VOTED_X = [...PROPOSED_X, 'a1 accepted 1 x'];
export const CHOSEN_X = [...VOTED_X, 'a2 accepted 1 x'];
