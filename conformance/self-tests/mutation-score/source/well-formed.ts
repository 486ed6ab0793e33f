/** Checks the syntax of the messages that a mutant sends. */

import type { Message, Vote } from './subjects/types.js';

const isCount = (number: unknown): boolean =>
  Number.isSafeInteger(number) && (number as number) > 0;

const isVote = (vote: Partial<Vote> | undefined): boolean =>
  isCount(vote?.slot) && isCount(vote?.ballot) && typeof vote?.value === 'string';

/** False for a message that its receiver could not parse. */
export function isWellFormed(message: Message | undefined): boolean {
  switch (message?.kind) {
    case 'prepare':
      return isCount(message.ballot);
    case 'promise':
      return isCount(message.ballot) && Array.isArray(message.votes) && message.votes.every(isVote);
    case 'accept':
    case 'accepted':
      return isVote(message);
    case 'nack':
      return isCount(message.ballot) && isCount(message.promised);
    case 'chosen':
      return isCount(message.slot) && typeof message.value === 'string';
    default:
      return false;
  }
}
