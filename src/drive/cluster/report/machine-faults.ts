/** Says which faults of a machine a program's failure needs, or which ones its pass has met. */

import { joinWithAnd } from '../../../base/join-with-and.js';
import { type MachineFault, DECLARATIONS, isRuledOut } from '../../../schedule/machine-faults.js';
import type { HelloAnswer } from '../../../trace/wire/wire.js';
import { Terms } from '../../terms.js';
import { isStore } from '../declarations/store.js';
import { COUNTED_AS } from '../machine/machines.js';
import type { ClusterCoverage } from '../progress/coverage.js';
import type { ClusterFinding } from './finding.js';

interface FaultText {
  readonly name: string;
  readonly fix: string;
  /** The assumption that the fault's declaration stands for. */
  readonly unless?: string;
}

const TEXTS: Readonly<Record<MachineFault, FaultText>> = {
  kill: {
    name: 'kills between file operations',
    fix: 'This failure needs a kill between two operations on files. Write the new state to a temporary file, sync it, and rename it over the old one.',
  },
  powerFailure: {
    name: 'power failures',
    fix: 'This failure needs a power failure. Before a node replies, sync the file that it wrote, and after a rename also its folder.',
    unless: 'the power never fails',
  },
  overlap: {
    name: 'overlapping requests',
    fix: 'This failure needs two requests that overlap at one node. Let them take turns, or give each a slot and a ballot of its own.',
    unless: 'a node gets one request at a time',
  },
  join: {
    name: 'joined reads',
    fix: 'This failure needs a read that returns several writes, as TCP may. Mark where each message ends, with a length or a newline, and keep the rest for the next message.',
  },
  split: {
    name: 'split reads',
    fix: 'This failure needs a read that returns only part of a long write, as TCP may. Keep reading until the message is complete.',
  },
  refusal: {
    name: 'refused connections',
    fix: 'This failure needs a refused connection, as when the peer has been killed. Treat it like a lost message, which is neither a promise nor a vote.',
  },
  pause: {
    name: 'paused threads',
    fix: 'This failure needs a race between two threads. Hold one lock from reading the state until it is stored.',
  },
};

const FAULTS = Object.keys(TEXTS) as readonly MachineFault[];

/** An unshrunk run may have dozens, of which the latest are nearest to the failure. */
const MAX_SHOWN_PER_FAULT = 2;

const listMet = ({ steps = [] }: ClusterFinding) =>
  steps.flatMap(({ met = [] }, index) => met.map((each) => ({ ...each, step: index + 1 })));

export const describeNeededFaults = (finding: ClusterFinding): string[] =>
  FAULTS.flatMap((kind) =>
    listMet(finding)
      .filter(({ fault }) => fault === kind)
      .slice(-MAX_SHOWN_PER_FAULT),
  )
    .sort((a, b) => a.step - b.step)
    .map(({ text, step }) => `${text} (step ${step})`);

export function adviseOnFaults(finding: ClusterFinding, hello: HelloAnswer): string[] {
  const met = new Set(listMet(finding).map(({ fault }) => fault));
  return FAULTS.filter((fault) => met.has(fault)).map((fault) => {
    const { fix, unless } = TEXTS[fault];
    return unless === undefined
      ? fix
      : `${fix} If the program assumes that ${unless}, add ${new Terms(hello).ruleOut(DECLARATIONS[fault]!)} to the adapter's options.`;
  });
}

/** A store's operations always overlap. */
const hasMet = (fault: MachineFault, { faults, isStore: isOnStore }: ClusterCoverage): boolean =>
  COUNTED_AS[fault] in faults || (fault === 'overlap' && isOnStore === true);

export const nameFaults = (reached: ClusterCoverage, wereMet: boolean): string =>
  joinWithAnd(
    FAULTS.filter((fault) => hasMet(fault, reached) === wereMet).map((fault) => TEXTS[fault].name),
  );

export const listRuledOutFaults = (hello: HelloAnswer): string[] =>
  FAULTS.filter((fault) => isRuledOut(fault, hello.caps ?? {}))
    .filter((fault) => fault !== 'overlap' || !isStore(hello))
    .map((fault) => TEXTS[fault].unless!);
