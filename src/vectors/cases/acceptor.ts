/** The cases for a single-decree acceptor. The bounds are as wide as the file's size allows. */

import { type CaseGroup, RESTART } from '../table/steps.js';
import {
  type Bounds,
  extend,
  extendUpTo,
  heldRequestsOf,
  probed,
  requestsAndRestart,
  stateCover,
  toCaseGroups,
  transitionCover,
} from './acceptor-exploration.js';
import { progressGroups } from './acceptor-progress.js';
import {
  manyBallotsGroup,
  overwritesGroup,
  transformedGroups,
  withAndWithoutPrepares,
  withPrepares,
} from './acceptor-transformations.js';

const FREE_VALUES: Bounds = { ballots: 3, hasFreeValues: true };
const FIXED_VALUES: Bounds = { ballots: 3 };
const FIVE_BALLOTS: Bounds = { ballots: 5 };
const TWO_BALLOTS: Bounds = { ballots: 2 };
const ONE_BALLOT: Bounds = { ballots: 1 };

export function acceptorGroups(): CaseGroup[] {
  const inputs = requestsAndRestart(FREE_VALUES);
  const upToTwoInputs = transitionCover(FREE_VALUES, 2);
  const fixedInputs = requestsAndRestart(FIXED_VALUES);
  const held = heldRequestsOf(FIXED_VALUES);
  const pendingWrites = extend(stateCover(FIXED_VALUES), held, [...held, ...fixedInputs]);
  return [
    ...toCaseGroups([
      {
        id: 'transitions',
        about: 'Every state of the reference acceptor, then up to two inputs, then probes.',
        cases: probed(FREE_VALUES, withAndWithoutPrepares(upToTwoInputs)),
      },
      {
        id: 'recovery',
        about: 'Every state, then up to two inputs, then a restart, then probes.',
        cases: probed(FREE_VALUES, extend(upToTwoInputs, [RESTART])),
      },
      {
        id: 'five-ballots',
        about: 'Every state with five ballots, then one input, then probes.',
        cases: probed(FIVE_BALLOTS, withAndWithoutPrepares(transitionCover(FIVE_BALLOTS))),
      },
      {
        id: 'short-sequences',
        about: 'Every sequence of up to three inputs, or four with fixed values, then probes.',
        cases: [
          ...probed(FREE_VALUES, extendUpTo([[]], inputs, 3)),
          ...probed(FIXED_VALUES, extendUpTo([[]], fixedInputs, 4)),
        ],
      },
      {
        id: 'overlapping-writes',
        about: 'Every state, then an input during a pending write, perhaps a restart, then probes.',
        cases: probed(FIXED_VALUES, [
          ...pendingWrites,
          ...withPrepares(extend(pendingWrites, [RESTART])),
        ]),
      },
      ...transformedGroups(
        probed(TWO_BALLOTS, withAndWithoutPrepares(transitionCover(TWO_BALLOTS))),
      ),
      manyBallotsGroup(probed(ONE_BALLOT, withPrepares(transitionCover(ONE_BALLOT))), 40),
      overwritesGroup(),
    ]),
    ...progressGroups(),
  ];
}
