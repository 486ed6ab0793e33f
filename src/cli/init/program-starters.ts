/** The tests of whole programs. Their simulated sockets stay in the package, in conformance/layers. */

import { posix } from 'node:path';
import { packagePath } from '../terminal/shipped.js';
import { filesUnder } from './cluster-starters.js';
import { hasAnyFile } from './project.js';
import { installPytest, type Starter } from './starter.js';

function locateShipped(path: string, folder: string): string {
  const installed = posix.join('node_modules/paxcheck', path);
  return hasAnyFile(folder, [installed]) ? installed : packagePath(path);
}

export const pythonProgram = (folder: string): Starter => ({
  files: filesUnder('starters/program/python'),
  setup: [
    `Your editor finds paxos_program if you give it the extra path ${locateShipped('conformance/layers/python', folder)}.`,
  ],
  firstCommand: 'paxcheck drive --program paxos-program/paxos_adapter.py',
  install: installPytest(folder),
  run: ['python3 -m pytest paxos-program'],
});

export const goProgram = (folder: string): Starter => ({
  files: filesUnder('starters/program/go'),
  setup: [
    "The adapter's first line hides it from your builds and your editor, so look up its API in\n" +
      `${locateShipped('conformance/layers/go/paxcheck/program.go', folder)}.`,
  ],
  firstCommand: 'paxcheck drive --program paxosprogram/sample/adapter.go',
  run: ['go test -C paxosprogram -v -count=1 -timeout=0 .'],
});

export const javaProgram = (folder: string): Starter => ({
  files: filesUnder('starters/program/java'),
  setup: [
    `Your editor finds the package paxcheck if you add the source folder ${locateShipped('conformance/layers/java', folder)}.`,
  ],
  firstCommand: 'paxcheck drive --program paxos-program/PaxosAdapter.java',
  run: ['java paxos-program/ProgramTest.java'],
});

/** The adapter's types are all inferred, so TypeScript differs only in that file's extension. */
function nodeProgram(adapter: string): Starter {
  const rename = (text: string): string => text.replace('adapter.mjs', adapter);
  return {
    files: filesUnder('starters/program/javascript').map(([from, to]) => [from, rename(to)]),
    adaptText: rename,
    firstCommand: `paxcheck drive --program paxos-program/${adapter}`,
    run: ['node --test paxos-program/program-test.mjs'],
  };
}

export const javascriptProgram = (): Starter => nodeProgram('adapter.mjs');

export const typescriptProgram = (): Starter => nodeProgram('adapter.mts');

/** C and C++ share their sample, which is valid in both. */
function nativeProgram(sample: string, target: string, compiler: string): Starter {
  const { firstCommand, run } = javascriptProgram();
  const copy = (language: string, from: string, to = from): readonly [string, string] => [
    `starters/program/${language}/paxos-program/${from}`,
    `paxos-program/${to}`,
  ];
  return {
    files: [
      copy('native', 'adapter.mjs'),
      copy('javascript', 'program-test.mjs'),
      copy('native', sample, target),
    ],
    setup: ['Native programs run only on Linux and x86-64.'],
    build: `${compiler} -g -o paxos-program/sample-node paxos-program/${target}`,
    ...(firstCommand && { firstCommand }),
    run,
  };
}

export const cProgram = (): Starter => nativeProgram('sample-node.c', 'sample-node.c', 'cc');

export const cppProgram = (): Starter => nativeProgram('sample-node.c', 'sample-node.cpp', 'c++');

export const rustProgram = (): Starter =>
  nativeProgram('sample-node.rs', 'sample-node.rs', 'rustc --edition 2021');
