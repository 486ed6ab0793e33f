/** Converts the random walks of a `Synod` into a report. */

import type { Mutant } from '../../../model/mutants/mutant.js';
import { namesOf } from '../../../model/names.js';
import { modelProfileOf } from '../../../model/profiles.js';
import type { Synod } from '../../../model/synod.js';
import type { WalkOptions } from '../../engine/general/random/walk-loop.js';
import type { Run } from '../../engine/paxos/counterexample/run.js';
import type { WalkResult } from '../../engine/paxos/walk/random-walk.js';
import { wordingOf } from '../text/profiles.js';
import type { WalkReport } from './explore-report.js';
import { countClientValues, formatActionLabel, synodModel } from './synod-model.js';

export interface SynodWalks {
  /**
   * The value of the `--window` command-line option, which applies only to protocols with
   * reconfiguration.
   */
  readonly window?: number | undefined;
  readonly protocol: Synod;
  readonly mutant: Mutant | undefined;
  /** The walk options that the user requested. */
  readonly options: Pick<WalkOptions, 'runs' | 'depth' | 'seed' | 'exhaust'>;
  readonly result: WalkResult;
  readonly seconds: number;
  /** The `--quorums` option as the user wrote it, or undefined for the default. */
  readonly quorums?: string | undefined;
}

/** Returns the command line that reproduces the same random walks. */
function formatReproduceCommand({
  protocol,
  mutant,
  options: { runs, depth, seed, exhaust },
  quorums,
  window,
}: SynodWalks): string {
  const flags = {
    protocol:
      wordingOf(protocol).protocolOption ??
      (protocol.quorums.inForce === undefined ? undefined : 'reconfiguration'),
    window,
    mutant: mutant?.id,
    acceptors: protocol.machines.length,
    ballots: protocol.ballots,
    slots: protocol.slots,
    values: modelProfileOf(protocol).hasDerivedValues ? undefined : countClientValues(protocol),
    quorums,
    random: runs,
    depth,
    seed,
  };
  const flagTexts = Object.entries(flags).flatMap(([flag, value]) =>
    value === undefined ? [] : [`--${flag} ${value}`],
  );
  return `paxcheck explore ${flagTexts.join(' ')}${exhaust === true ? ' --continue' : ''}`;
}

export function synodWalkReport(walks: SynodWalks): WalkReport<Run> {
  const { protocol, mutant, options, result, seconds } = walks;
  return {
    model: synodModel(protocol, mutant),
    random: { runs: options.runs, depth: options.depth, seed: options.seed },
    again: formatReproduceCommand(walks),
    result: {
      ...result,
      never: result.never.map((action) => formatActionLabel(action, namesOf(protocol))),
    },
    seconds,
  };
}
