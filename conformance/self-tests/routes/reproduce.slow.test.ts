/** Runs the commands that `drive` prints for our example implementations, as a user would. */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { describe, expect, test } from 'vitest';
import { casesIn } from '../../../src/drive/acceptor/report/compose-report.js';
import {
  type AcceptorModule,
  type NamedInputs,
  createModuleTarget,
  driveInputs,
  driveModule,
  parseInputs,
} from '../../../src/drive/drive.js';
import { CLI_MAIN } from '../../../src/testing/cli.js';
import { temporaryFolder } from '../../../src/testing/temporary-folder.js';
import * as SUBJECTS from './testing/subjects.js';

const folder = temporaryFolder();
const urlOf = (path: string): string => new URL(path, import.meta.url).href;

/** Runs a command line in a shell, so that its quotes are tested too. */
function run(command: string) {
  const paxcheck = 'paxcheck() { "$NODE" --import "$LOADER" "$MAIN" "$@"; }';
  const { status, stdout } = spawnSync('sh', ['-c', `${paxcheck}; ${command}`], {
    cwd: folder,
    encoding: 'utf8',
    env: {
      ...process.env,
      NODE: process.execPath,
      LOADER: urlOf('../../../src/cli/loader/register.mjs'),
      MAIN: CLI_MAIN,
    },
  });
  const commandAfter = (label: string): string | undefined =>
    new RegExp(`^${label}: +(.*)`, 'm').exec(stdout)?.[1];
  return { outcome: { status, verdict: /^[A-Z]+/.exec(stdout)?.[0] }, stdout, commandAfter };
}

/** The whole set takes about an hour, so only `npm run test:exhaustive` runs it. */
const STRIDE = process.env.PAXCHECK_SLOW === 'all' ? 1 : 12;

describe.each([
  ['ACCEPTORS', 'drive'],
  ['LEARNERS', 'drive --role learner'],
  ['LEADERS', 'drive --role leader'],
  ['COLOCATED_NODES', 'drive --role leader'],
  ['CLUSTER_NODES', 'drive --role cluster --threads 1 --max-schedules 20 --random-runs 100'],
] as const)('%s', (list, command) => {
  const rows = SUBJECTS[list].map(({ id }, index) => ({ id, index }));
  test.each(rows.filter(({ index }) => index % STRIDE === 1 % STRIDE))(
    "$id: the printed commands give the report's verdict and cause",
    ({ index }) => {
      writeFileSync(
        join(folder, 'subject.mjs'),
        `import { ${list} } from '${urlOf('./testing/subjects.ts')}';\n` +
          `export default ${list}[${index}].module();\n`,
      );
      const { outcome, stdout, commandAfter } = run(`paxcheck ${command} --module subject.mjs`);
      expect(outcome.verdict).toBeDefined();
      const reproduce = commandAfter('Reproduce');
      if (outcome.verdict === 'UNSAFE') expect(reproduce).toBeDefined();
      if (reproduce === undefined) return;
      expect(run(reproduce).outcome).toEqual(outcome);
      if (list !== 'ACCEPTORS') return;

      // A sequence names the rule that shows a loss in a restart, not `restart-remembers`.
      const [, rule, shownBy = rule] = /^Cause: .* violates (\S+)(?: \((\S+))?/m.exec(stdout)!;
      const sequence = run(commandAfter('Sequence')!);
      expect(sequence.outcome.verdict).toBe('DEVIATES');
      expect(sequence.stdout).toContain(`Violates:  ${shownBy}`);
    },
  );
});

test.each(SUBJECTS.ACCEPTORS)(
  '$id: each reported sequence shows its violation when it is sent alone',
  async ({ id, module }) => {
    const create = module as () => AcceptorModule;
    const report = await driveModule(create(), id, { length: 2, extraStates: 0 });
    for (const { inputs, rule, shownBy = rule } of casesIn(report)) {
      const { verdict, steps } = await driveInputs(
        createModuleTarget(create(), id, {}),
        parseInputs(inputs.join('; ')) as NamedInputs,
      );
      expect(verdict).toBe('deviates');
      expect(steps.at(-1)!.broken.map((violation) => violation.rule)).toContain(shownBy);
    }
  },
);
