/**
 * The list of correct and faulty register implementations. Acceptors are defined here, leaders in
 * leader.ts and complete nodes in node.ts.
 */

import type { AcceptorModule } from '../../../src/drive/adapter/module/module.js';
import { ACCEPTOR_VARIANTS } from '../legitimate.js';
import { mutantModule } from '../mutant.js';
import type { RegisterLeaderBug } from './leader.js';
import type { RegisterBug, RegisterVariantId } from './node.js';

const asRegister = (module: AcceptorModule): AcceptorModule => ({
  ...module,
  profiles: ['register'],
});

export interface RegisterAcceptor {
  readonly id: string;
  readonly title: string;
  readonly expected: 'unsafe' | 'legitimate';
  readonly module: () => AcceptorModule;
}

const variantModule = (id: string): AcceptorModule =>
  ACCEPTOR_VARIANTS.find((candidate) => candidate.id === id)!.module();

export const REGISTER_ACCEPTORS: readonly RegisterAcceptor[] = [
  {
    id: 'register-A1',
    title: 'of a register: a vote does not raise the promise',
    expected: 'unsafe',
    module: () => asRegister(mutantModule('A1')),
  },
  {
    id: 'register-A9',
    title: 'of a register: a promise gives the promised ballot for that of the vote',
    expected: 'unsafe',
    module: () => asRegister(mutantModule('A9')),
  },
  {
    id: 'register-reference',
    title: 'of a register: the reference',
    expected: 'legitimate',
    module: () => asRegister(mutantModule('H9')),
  },
  {
    id: 'register-erases',
    title: 'of a register: a vote erases the promise, and both count',
    expected: 'legitimate',
    module: () => asRegister(variantModule('register')),
  },
];

/** A description of each register node bug. */
export const REGISTER_NODES: Readonly<Record<RegisterBug, string>> = {
  right: 'a correct register',
  'prunes-promise': 'C3: the promise is forgotten once the value is committed',
  overwrites: 'A1: a vote does not raise the promise',
  'stale-ballot': "A9: a promise reports the promised ballot instead of the vote's ballot",
  'reads-dirty': 'C2: a read does not write back the value that it found',
  'any-value': 'C4: the new value is computed from any reported value, not the highest vote',
  'applies-twice': 'a write is applied again after other clients have observed it',
};

/** A description of each correct register variant. */
export const REGISTER_VARIANTS: Readonly<Record<RegisterVariantId, string>> = {
  'reads-agreed': 'a register whose reads skip phase 2 if a majority reports the same vote',
  busy: 'a register that handles one request at a time',
  silent: 'a register that sends no nacks',
};

export const REGISTER_LEADERS: Readonly<Record<Exclude<RegisterLeaderBug, 'plain'>, string>> = {
  right: 'a correct leader of a register',
  'any-value': 'C4: makes the new value from any value reported',
  heedless: 'takes no heed of what is reported',
  'cached-value': 'makes the new value from the last one of its own',
  'counts-twice': 'a vote that comes twice counts twice',
  minority: 'half of the acceptors are enough',
};
