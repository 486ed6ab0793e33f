import type { Synod } from '../../../model/synod.js';
import { runToCompletion } from '../search-limits.js';
import type { SynodWalkOptions, WalkResult } from '../paxos/walk/random-walk.js';
import { walkSynod } from '../paxos/walk/random-walk.js';

export const walk = (protocol: Synod, options: SynodWalkOptions): WalkResult =>
  runToCompletion(walkSynod(protocol, options));
