/**
 * The part of `validity` that looks inside a value: what is decided is what the clients sent. It
 * applies only if values hold their commands verbatim, and not as digests.
 */

import type { Guard } from '../guard.js';

/** Commands are given as JSON text. */
export interface EntryContents {
  /** What the clients sent in the requests that the entry claims to hold. */
  readonly sent: readonly string[];
  readonly contains: (command: string) => boolean;
  /** What the entry has in the place where commands are kept. */
  readonly commands: readonly string[];
  readonly wasProposed: (command: string) => boolean;
}

export const commandsAreIntact: Guard<EntryContents> = {
  'holds-what-was-sent': {
    formula: 'the value contains the command of each of its requests',
    holds: ({ sent, contains }) => sent.every(contains),
    numbers: ({ sent, contains }) => `missing: ${sent.filter((c) => !contains(c)).join(', ')}`,
  },
  'holds-nothing-else': {
    formula: 'each command in the value was proposed',
    holds: ({ commands, wasProposed }) => commands.every(wasProposed),
    numbers: ({ commands, wasProposed }) =>
      `never proposed: ${commands.filter((c) => !wasProposed(c)).join(', ')}`,
  },
};
