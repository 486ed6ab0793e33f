// The simulated sockets may do only what real ones can, or paxcheck would blame correct programs.
// Each scenario must therefore hold both on the loopback interface and under simulation.

import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import { randomBelow, randomSequence } from '../../../../src/base/random.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { type Difference, NO_ANSWER, play } from './cluster.js';
import { JAVA_CHANNELS, LANGUAGES, scenariosFor } from './languages.js';
import { type HeldPort, holdFreePort } from './ports.js';
import { playOnRealSockets } from './real-cluster.js';
import { OF_LANGUAGE, STREAMS, TRANSFERS, UDP, UDP_OF_LANGUAGE } from './scenarios.js';
import { Adapter, type Faults, SimulatedCluster } from './simulated-cluster.js';

const RANDOM_SCHEDULES = 4;
const PROBED = [...LANGUAGES, JAVA_CHANNELS];

/** Whether the step failed visibly, after receiving nothing but the start of the expected data. */
function isFailure({ step, seen }: Difference): boolean {
  // Nothing tells a listener of a connection that never reached it.
  if (seen === NO_ANSWER) return step.endsWith(' accept');
  const match = /^(?:(\w*), )?(?:refused|reset|broken pipe|unreachable)$/.exec(seen);
  return match !== null && (match[1] === undefined || step.includes(`-> ${match[1]}`));
}

function expectNone(difference: Difference | undefined, network: string): void {
  if (difference === undefined) return;
  const { number, step, seen } = difference;
  expect.fail(`${network}: step ${number}, "${step}", gave "${seen}".`);
}

function expectAtMostFailure(difference: Difference | undefined, network: string): void {
  if (difference !== undefined && !isFailure(difference)) expectNone(difference, network);
}

function randomFaults(seed: number): Faults {
  const random = randomSequence(seed);
  return {
    choose: (count) => randomBelow(random, count + 1),
    loses: () => random() < 0.3,
    repeats: seed % 2 === 0,
  };
}

// The scenarios state what Linux does. Other systems differ in details, such as an error's code.
describe.skipIf(process.platform !== 'linux').each(PROBED)('sockets in $name', (language) => {
  describe.skipIf(!language.isInstalled)('real and simulated', () => {
    const folder = temporaryFolder();
    let realCommand: string[];
    let adapter: Adapter;
    let simulatedPorts: HeldPort[];

    beforeAll(async () => {
      const { real, simulated } = await language.build(folder);
      realCommand = real;
      simulatedPorts = [await holdFreePort(), await holdFreePort()];
      const ports = simulatedPorts.map(({ port }) => port).join(' ');
      adapter = new Adapter(
        ['env', `PROBE_PORTS=${ports}`, ...simulated],
        folder,
        language.createDisksFolder?.(),
      );
      return () => Promise.all([adapter.stop(), ...simulatedPorts.map((held) => held.release())]);
    }, 600_000);

    afterEach(() => {
      const arrivals = simulatedPorts.map((held) => held.arrivals);
      expect(arrivals, 'real connections and datagrams from simulated nodes').toEqual([0, 0]);
    });

    const simulate = (steps: string[], faults: Faults = {}) =>
      play(new SimulatedCluster(adapter, faults), steps);

    test.each(
      scenariosFor(language, { ...STREAMS, ...OF_LANGUAGE[language.speaks ?? language.name] }),
    )('%s', async (_, steps) => {
      expectNone(await playOnRealSockets(realCommand, folder, steps), 'real');
      expectNone(await simulate(steps), 'simulated');
      const faults = { choose: (count: number) => count - 1, repeats: true };
      expectNone(await simulate(steps, faults), 'reordered and repeated');
    });

    test.each(
      scenariosFor(language, { ...UDP, ...UDP_OF_LANGUAGE[language.speaks ?? language.name] }),
    )('%s', async (_, steps) => {
      expectNone(await playOnRealSockets(realCommand, folder, steps), 'real');
      expectNone(await simulate(steps), 'simulated');
    });

    // Loopback loses nothing, so this follows the manuals of `create_connection` and `DialTimeout`.
    test('a connect without an answer ends at its timeout', async () => {
      const steps = ['n2 listen', 'n1 connect_within 20 -> timeout'];
      expectNone(await simulate(steps, { loses: () => true }), 'without any message');
    });

    test.each(scenariosFor(language, TRANSFERS))(
      '%s, or fails if messages are lost',
      async (_, steps) => {
        const faultless = new SimulatedCluster(adapter, {});
        await play(faultless, steps);
        expect(faultless.sentCount).toBeGreaterThan(1);
        for (let lost = 0; lost < faultless.sentCount; lost++) {
          const single = await simulate(steps, { loses: (position) => position === lost });
          expectNone(single, `without message ${lost}`);
          const cut = await simulate(steps, { loses: (position) => position >= lost });
          expectAtMostFailure(cut, `without the messages from ${lost} on`);
        }
        for (let seed = 1; seed <= RANDOM_SCHEDULES; seed++)
          expectAtMostFailure(await simulate(steps, randomFaults(seed)), `with seed ${seed}`);
      },
    );
  });
});
