import type { Synod } from '../../../model/synod.js';
import { type SynodWalkOptions, type WalkResult, walkSynod } from '../paxos/walk/random-walk.js';
import { runToCompletion } from '../search-limits.js';

export const walk = (protocol: Synod, options: SynodWalkOptions): WalkResult =>
  runToCompletion(walkSynod(protocol, options));
