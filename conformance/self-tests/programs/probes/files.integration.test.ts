// A node's files must behave as real ones do, although its changes go to a folder of its own.
// Each scenario therefore runs both in a copy of the project and under simulation.

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import { randomBelow, randomSequence } from '../../../../src/base/random.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { describeFiles } from '../bystanders.js';
import { type Cluster, play } from './cluster.js';
import { FILES, FIXTURE } from './file-scenarios.js';
import { LANGUAGES, scenariosFor } from './languages.js';
import { withRealCluster } from './real-cluster.js';
import { Adapter, SimulatedCluster } from './simulated-cluster.js';

const RANDOM = { sequences: 30, steps: 25 };
/** No socket is bound to them. */
const PORTS = ['1', '2'];

function createProject(): string {
  const project = join(temporaryFolder(), 'project');
  for (const [name, text] of Object.entries(FIXTURE)) {
    const path = join(project, name);
    mkdirSync(text === '' ? path : dirname(path), { recursive: true });
    if (text !== '') writeFileSync(path, text);
  }
  return project;
}

/** Reads come last, because a change of an old file that the node has read ends the test. */
function drawOperations(seed: number): string[] {
  const random = randomSequence(seed);
  const pick = (choices: string[]) => choices[randomBelow(random, choices.length)]!;
  const folders = ['data', 'data/deep', 'empty', 'new', 'new/deep', 'empty/new'];
  const paths = [...folders, 'config.txt', 'data/old.txt', 'data/deep/older.txt', 'new/old.txt'];
  const path = () => pick(['', '$', '%']) + pick(paths);
  const changes = Array.from({ length: RANDOM.steps }, (_, index) =>
    pick([
      `write ${path()} ${index}`,
      `rename ${path()} ${path()}`,
      `${pick(['mkdir', 'create'])} ${path()}`,
      `${pick(['remove', 'rmdir'])} ${path()}`,
      `remove_all ${pick(folders)}`,
      `${pick(['list', 'stat'])} ${path()}`,
    ]),
  );
  return [...changes, ...paths.flatMap((each) => [`read ${each}`, `list ${each}`])];
}

async function record(cluster: Cluster, operations: string[]): Promise<string[]> {
  await cluster.start('n1');
  const lines = [];
  for (const operation of operations) {
    await cluster.begin('n1', operation);
    lines.push(`${operation} -> ${await cluster.result('n1')}`);
  }
  return lines;
}

describe.skipIf(process.platform !== 'linux').each(LANGUAGES)('files in $name', (language) => {
  describe.skipIf(!language.isInstalled)('real and simulated', () => {
    let project: string;
    let realCommand: string[];
    let adapter: Adapter;
    let filesBefore: string[];

    beforeAll(async () => {
      project = createProject();
      const { real, simulated } = await language.build(project);
      realCommand = real;
      const variables = [`PROBE_PORTS=${PORTS.join(' ')}`, `PROBE_FOLDER=${project}`];
      const command = ['env', 'PYTHONDONTWRITEBYTECODE=1', ...variables, ...simulated];
      adapter = new Adapter(command, temporaryFolder(), language.createDisksFolder?.());
      filesBefore = describeFiles(dirname(project));
      return () => adapter.stop();
    }, 600_000);

    afterEach(() => expect(describeFiles(dirname(project))).toEqual(filesBefore));

    function runForReal<T>(use: (cluster: Cluster) => Promise<T>): Promise<T> {
      const copy = createProject();
      return withRealCluster(['env', `PROBE_FOLDER=${copy}`, ...realCommand], copy, PORTS, use);
    }

    test.each(scenariosFor(language, FILES))('%s', async (_, operations) => {
      const steps = operations.map((operation) => `n1 ${operation}`);
      expect(await runForReal((cluster) => play(cluster, steps)), 'real').toBeUndefined();
      expect(await play(new SimulatedCluster(adapter, {}), steps), 'simulated').toBeUndefined();
    });

    test('random operations have the same results', async () => {
      for (let seed = 1; seed <= RANDOM.sequences; seed++) {
        const operations = drawOperations(seed);
        const real = await runForReal((cluster) => record(cluster, operations));
        const simulated = await record(new SimulatedCluster(adapter, {}), operations);
        expect(simulated, `seed ${seed}`).toEqual(real);
      }
    });
  });
});
