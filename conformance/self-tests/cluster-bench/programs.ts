/** Compares the sample of `init --template program` with the cluster starter on the same host. */

import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { count } from '../../../src/base/base.js';
import { REPO_ROOT, createBuiltCopy } from '../../../src/tools/bench/peers/dist.js';
import { missingPrograms, runTool } from '../../../src/tools/bench/peers/tools.js';
import { log, print, withStopwatch } from '../../../src/tools/bench/script.js';
import { MAX_SECONDS, findMissingGo, findPython, printRow, timeTest } from './processes.js';

type Template = 'cluster' | 'program';

interface Language {
  readonly name: string;
  readonly findMissing?: () => string | undefined;
  /** Builds the template's sample in the project, and returns its command. */
  readonly build: (template: Template, project: string) => string[] | Promise<string[]>;
}

const PYTHON_ADAPTERS = {
  cluster: 'paxos-cluster/paxos_main.py',
  program: 'paxos-program/paxos_adapter.py',
};

const LANGUAGES: readonly Language[] = [
  {
    name: 'python',
    build: (template, project) => [
      'env',
      'PYTHONHASHSEED=0',
      findPython(),
      join(project, PYTHON_ADAPTERS[template]),
    ],
  },
  {
    name: 'go',
    findMissing: findMissingGo,
    async build(template, project) {
      const node = join(project, 'node');
      const [verb, source] = template === 'cluster' ? ['build', '.'] : ['program', './sample'];
      const folder = join(project, `paxos${template}`);
      if (template === 'cluster') await runTool(project, 'go', ['mod', 'init', 'paxos']);
      await runTool(folder, 'go', ['run', './repeatable', verb, '-o', node, source]);
      return [node];
    },
  },
];

export const comparePrograms = (runCount: number): Promise<void> =>
  withStopwatch(MAX_SECONDS, async (stopwatch, { newFolder }) => {
    const copy = newFolder();
    const cli = createBuiltCopy(copy, log);
    symlinkSync(join(REPO_ROOT, 'conformance'), join(copy, 'conformance')); // for the templates

    async function timeTemplate({ name, build }: Language, template: Template): Promise<number> {
      const project = newFolder();
      const init = ['init', `--template=${template}`, `--language=${name}`, '--ci=none'];
      await runTool(project, process.execPath, [cli, ...init]);
      const args = [`--random-runs=${runCount}`, '--', ...(await build(template, project))];
      const { cpuSeconds, seconds, steps } = await timeTest(stopwatch, cli, args);
      printRow(
        `${template} template`,
        cpuSeconds,
        `${count(steps)} steps, ${seconds.toFixed(1)} s elapsed`,
      );
      return cpuSeconds;
    }

    for (const language of LANGUAGES) {
      const missing =
        missingPrograms({ python3: 'python3', time: 'time' }) ?? language.findMissing?.();
      const work = missing === undefined ? `${count(runCount)} runs` : `skipped: ${missing}`;
      print(`Samples in ${language.name}: ${work}`);
      if (missing !== undefined) continue;
      const starterSeconds = await timeTemplate(language, 'cluster');
      const programSeconds = await timeTemplate(language, 'program');
      print(
        `  a run of the program costs ${(programSeconds / starterSeconds).toFixed(1)} times as much`,
      );
    }
  });
