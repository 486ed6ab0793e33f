/** What an adapter says that it decides: one value, slot after slot, a value that changes, or one value that clients may propose. */
import type { HelloAnswer } from '../../trace/wire/wire.js';

export type Profile = 'synod' | 'multi' | 'register' | 'fast';

export const profileOf = ({ profiles = [] }: Pick<HelloAnswer, 'profiles'>): Profile =>
  profiles.includes('multi')
    ? 'multi'
    : profiles.includes('register')
      ? 'register'
      : profiles.includes('fast')
        ? 'fast'
        : 'synod';
