import { describe, expect, it } from 'vitest';
import {
  type CallingDesign,
  callingModule,
} from '../../../../../conformance/subjects/nodes/calling.js';
import { createHarnessOf } from '../../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeModule } from '../../../adapter/module/node.js';
import { type SimulationBounds, MIN_RUNS } from '../../options/options.js';
import { runNumberOf } from '../mix.js';
import { numberRun, parseRunNumber } from '../run-id.js';
import { simulateRun } from '../simulator.js';

const RUNS_OF_A_PASS = Array.from({ length: MIN_RUNS }, (_, index) => runNumberOf(index)).filter(
  (runNumber) => parseRunNumber(runNumber).kind === 'overtaking',
);

/** A search ends at the first run that fails, so it uses few of these. */
const OVERTAKING_RUNS = Array.from({ length: 200 }, (_, index) =>
  numberRun({ kind: 'overtaking', index }),
);

const DESIGNS = (['one by one', 'all at once'] as const).flatMap((calls) =>
  (['a majority', 'all'] as const).flatMap((waitsFor) =>
    (['local', 'remote'] as const).flatMap((ownAcceptor) =>
      (['one value', 'a log'] as const).map((decides) => ({
        calls,
        waitsFor,
        ownAcceptor,
        decides,
      })),
    ),
  ),
);

/** Returns the consensus rule that the first failing run violates when it is replayed. */
async function findViolation(
  module: NodeModule,
  limits: Partial<SimulationBounds> = {},
  runNumbers = RUNS_OF_A_PASS,
): Promise<string | undefined> {
  const bounds = { runs: MIN_RUNS, sizes: [3, 5], ...limits };
  const harness = await createHarnessOf(Math.max(...bounds.sizes), module);
  for (const runNumber of runNumbers) {
    const { actions, cluster } = await simulateRun(harness, bounds, runNumber);
    if (cluster.recorder.consensusViolation === undefined) continue;
    const replay = await harness.run(actions, 'none', false, cluster.setup);
    return replay.cluster.recorder.consensusViolation?.rule ?? 'not replayed';
  }
  return undefined;
}

describe.each(DESIGNS)(
  'a leader that calls $calls, waits for $waitsFor, has a $ownAcceptor acceptor and decides $decides',
  (design) => {
    it('disagrees without a crash if a vote does not raise the promise [agreement]', async () => {
      const module = callingModule({ ...design, impliedPromise: 'not made' });
      expect(await findViolation(module, { crashes: 0 }, OVERTAKING_RUNS)).toBe('agreement');
    });

    it('disagrees even on FIFO links if the raised promise is not saved [agreement]', async () => {
      const module = callingModule({ ...design, impliedPromise: 'not saved' });
      expect(
        await findViolation({ ...module, links: { fifo: true, once: true } }, {}, OVERTAKING_RUNS),
      ).toBe('agreement');
    });

    it('agrees if the raised promise is saved', { tags: 'long' }, async () => {
      expect(
        await findViolation(callingModule({ ...design, impliedPromise: 'saved' })),
      ).toBeUndefined();
    });
  },
);

const FORGETFUL: CallingDesign = { ...DESIGNS[0]!, impliedPromise: 'not saved' };

it('finds an unsaved promise within the runs of a pass [agreement]', async () => {
  expect(await findViolation(callingModule(FORGETFUL))).toBe('agreement');
});

it('restarts no node if crashes are disabled', { tags: 'long' }, async () => {
  expect(await findViolation(callingModule(FORGETFUL), { crashes: 0 })).toBeUndefined();
});

it.each([1, 2])(
  'runs on %i nodes, which are too few for its roles',
  { tags: 'long' },
  async (size) => {
    expect(await findViolation(callingModule(FORGETFUL), { sizes: [size] })).toBeUndefined();
  },
);
