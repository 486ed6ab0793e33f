/** How reports call what a protocol is about. */
import { fastNames } from './fast.js';
import { logNames } from './log.js';
import { REGISTER_NAMES } from './register.js';
import type { Synod } from './synod.js';
import type { Names, Slots } from './words.js';
import { PLAIN_NAMES } from './words.js';

export const namesOf = ({
  profile,
  slots = 1,
  values = 1,
}: Pick<Synod, 'profile'> & Partial<Slots>): Names =>
  profile === 'register'
    ? REGISTER_NAMES
    : profile === 'multi'
      ? logNames({ slots, values })
      : profile === 'fast'
        ? fastNames({ values })
        : PLAIN_NAMES;
