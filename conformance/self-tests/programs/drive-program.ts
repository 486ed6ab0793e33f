/** Runs `drive --program` on the programs of planted-bugs.ts. */

import { type CliResult, runPaxcheck } from '../../../src/testing/cli.js';
import { temporaryFolder } from '../../../src/testing/temporary-folder.js';
import { canBuild } from './go/project.js';
import { canRunJava } from './java/jdk.js';
import { canRunNative, isInstalled } from './native/lone-native.js';
import { canRunNode } from './node/lone-node.js';
import {
  type MachineProgramName,
  type ProgramName,
  languageOf,
  placeProgram,
} from './planted-bugs.js';
import { canRunPrograms } from './python/layer.js';

export type AnyProgramName = ProgramName | MachineProgramName;

const CAN_RUN: Readonly<Record<ReturnType<typeof languageOf>, boolean>> = {
  python: canRunPrograms,
  go: canBuild,
  java: canRunJava,
  node: canRunNode,
  c: canRunNative,
  rust: canRunNative && isInstalled('cargo'),
};

export const canDrive = (name: AnyProgramName): boolean => CAN_RUN[languageOf(name)];

/** `bug` is empty for the correct program. */
export type DriveProgram = (bug: string, ...options: string[]) => CliResult;

/** Go keeps its builds by folder, so all calls of the result share one. */
export function prepareProgram(name: AnyProgramName): DriveProgram {
  const cwd = temporaryFolder();
  const adapter = placeProgram(name, cwd);
  return (bug, ...options) =>
    runPaxcheck(['drive', '--program', adapter, '--strict', ...options], {
      cwd,
      env: { BUG: bug },
    });
}

/** Joins the lines of a report, so that a pattern need not know where they break. */
export const flatten = ({ stdout, stderr }: CliResult): string =>
  (stdout || stderr).replaceAll(/\s+/g, ' ');
