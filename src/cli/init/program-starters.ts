/** The tests of whole programs. Their simulated sockets stay in the package, in conformance/layers. */

import { posix } from 'node:path';
import { JDK_RELEASE } from '../terminal/jdk-release.js';
import { packagePath } from '../terminal/shipped.js';
import { filesUnder } from './cluster-starters.js';
import { hasAnyFile } from './project.js';
import { installPytest, type Starter } from './starter.js';

/** What release 0.8.0 copied into a project. Its test runs that copy, and is never replaced. */
interface CopiedLayer {
  readonly layer: string;
  readonly hostFiles: readonly string[];
  readonly test: string;
  /** An adapter that `--program` cannot use where it lies. */
  readonly adapter?: string;
}

const PYTHON_COPY: CopiedLayer = {
  layer: 'paxos-program/paxos_program',
  hostFiles: ['paxos-program/paxos_host.py'],
  test: 'paxos-program/test_paxos_program.py',
};

const GO_COPY: CopiedLayer = {
  layer: 'paxosprogram/layer',
  hostFiles: ['paxosprogram/repeatable', 'paxosprogram/host.go'],
  test: 'paxosprogram/program_test.go',
  adapter: 'paxosprogram/adapter.go',
};

export const isPartOfCopiedLayer = (path: string): boolean =>
  [PYTHON_COPY, GO_COPY]
    .flatMap(({ layer, hostFiles, adapter }) => [layer, ...hostFiles, adapter])
    .some((part) => part !== undefined && `${path}/`.startsWith(`${part}/`));

function adviseOnCopy({ layer, hostFiles, test, adapter }: CopiedLayer, folder: string): string[] {
  if (!hasAnyFile(folder, [layer])) return [];
  const sentences = [
    `${layer} is an outdated copy of the simulated sockets, which --program does not use.`,
    `You can delete it, with ${hostFiles.join(', ')} and the test that runs it, ${test}.`,
    'Then run this command again for a new test.',
  ];
  if (adapter !== undefined && hasAnyFile(folder, [adapter]))
    sentences.push(`If you have edited ${adapter}, move it into the package that it tests.`);
  return [sentences.join('\n')];
}

function locateShipped(path: string, folder: string): string {
  const installed = posix.join('node_modules/paxcheck', path);
  return hasAnyFile(folder, [installed]) ? installed : packagePath(path);
}

export const pythonProgram = (folder: string): Starter => ({
  files: filesUnder('starters/program/python'),
  setup: [
    ...adviseOnCopy(PYTHON_COPY, folder),
    `Your editor finds paxos_program if you give it the extra path ${locateShipped('conformance/layers/python', folder)}.`,
  ],
  firstCommand: 'paxcheck drive --program paxos-program/paxos_adapter.py',
  install: installPytest(folder),
  run: ['python3 -m pytest paxos-program'],
});

export const goProgram = (folder: string): Starter => ({
  files: filesUnder('starters/program/go'),
  setup: [
    ...adviseOnCopy(GO_COPY, folder),
    "The adapter's first line hides it from your builds and your editor, so look up its API in\n" +
      `${locateShipped('conformance/layers/go/paxcheck/program.go', folder)}.`,
  ],
  goToolchain: 'go1.26.0',
  firstCommand: 'paxcheck drive --program paxosprogram/sample/adapter.go',
  run: ['go test -C paxosprogram -v -count=1 -timeout=0 .'],
});

export const javaProgram = (folder: string): Starter => ({
  files: filesUnder('starters/program/java'),
  setup: [
    `Your editor finds the package paxcheck if you add the source folder ${locateShipped('conformance/layers/java', folder)}.`,
  ],
  jdk: JDK_RELEASE,
  firstCommand: 'paxcheck drive --program paxos-program/PaxosAdapter.java',
  run: ['java paxos-program/ProgramTest.java'],
});
