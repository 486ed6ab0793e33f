/**
 * Maps each protocol family to the code that checks its traces. Compilation fails if the trace
 * format has a family that is missing here.
 */

import type { TraceHeader } from '../../trace/wire/wire.js';
import type { CheckProfile } from '../types/profile.js';
import { fastProfile } from './fast/fast.js';
import { multiProfile } from './multi/multi.js';
import { registerProfile } from './register/profile.js';
import { synodProfile } from './synod/synod.js';
import { wholeLogProfile } from './whole-log/whole-log.js';

const PROFILES: Readonly<Record<TraceHeader['profile'], CheckProfile>> = {
  synod: synodProfile,
  multi: multiProfile,
  fast: fastProfile,
  register: registerProfile,
  'whole-log': wholeLogProfile,
};

export const checkProfileOf = ({ profile }: TraceHeader): CheckProfile => PROFILES[profile];
