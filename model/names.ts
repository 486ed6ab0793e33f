/** Chooses the display names of ballots, values and acceptors for each protocol family. */

import { fastNames } from './fast.js';
import { logNames } from './log.js';
import type { ModelProfileId } from './profiles.js';
import { REGISTER_NAMES } from './register.js';
import type { Synod } from './synod.js';
import { type Names, type Slots, PLAIN_NAMES } from './types.js';

const NAMES_BY_PROFILE: Readonly<Record<ModelProfileId, (layout: Slots) => Names>> = {
  synod: () => PLAIN_NAMES,
  register: () => REGISTER_NAMES,
  bit: () => PLAIN_NAMES,
  multi: logNames,
  fast: fastNames,
};

export const namesOf = ({
  profile = 'synod',
  slots = 1,
  values = 1,
}: Pick<Synod, 'profile'> & Partial<Slots>): Names => NAMES_BY_PROFILE[profile]({ slots, values });
