/** Builds a Go program with its adapter, in a temporary folder. */

import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DriverError, createBuildFolder, runTool } from '../../../drive/drive.js';
import { packagePath } from '../../terminal/shipped.js';
import {
  type PreparedProgram,
  type ProgramLanguage,
  buildError,
  projectOf,
  whileBuilding,
} from './language.js';

const LAYER = packagePath('conformance/layers/go');
const HOST = packagePath('conformance/starters/cluster/go/paxoscluster');

/** An older Go fetches this release, unless GOTOOLCHAIN forbids it. */
const BUILDER_MODULE = 'module builder\n\ngo 1.26.0\n';

/** With this prefix, the builder says that the adapter is not at fault. */
const REFUSAL = /^program: (.*)/ms;

const INSTALL_ADVICE = 'Install Go 1.26 or later from go.dev, and put it on the path.';

/**
 * Returns the arguments with which `go run` compiles the builder. Go takes a package from one
 * folder, and caches its executable only while that folder stays the same.
 */
function assembleBuilder(overlay: string): string[] {
  const folder = join(LAYER, 'builder');
  const main = join(folder, 'main.go');
  writeFileSync(overlay, JSON.stringify({ Replace: { [main]: join(HOST, 'repeatable/main.go') } }));
  const names = readdirSync(folder).filter((name) => name.endsWith('.go'));
  return [`-overlay=${overlay}`, main, ...names.map((name) => join(folder, name))];
}

/** `flags` go to conformance/layers/go/builder. Throws DriverError. */
export async function buildGoProgram(
  adapter: string,
  project = projectOf(adapter),
  flags: readonly string[] = [],
): Promise<PreparedProgram> {
  const scratch = createBuildFolder();
  const [builder, executable] = [join(scratch, 'builder'), join(scratch, 'node')];
  mkdirSync(builder);
  writeFileSync(join(builder, 'go.mod'), BUILDER_MODULE);
  // The builder is a module, and finds out by itself whether the program is one.
  const environment = ['env', 'GO111MODULE=on', `GOTMPDIR=${scratch}`];
  const runGo = (verb: string, ...args: string[]) =>
    runTool([...environment, 'go', verb, '-C', builder, '-mod=mod', ...args], INSTALL_ADVICE);
  const found = await runGo('list', '-m');
  if (!found.hasSucceeded)
    throw new DriverError(
      'ADAPTER_NOT_FOUND',
      `Go is missing or too old: ${found.stderr.trim()}`,
      {},
      INSTALL_ADVICE,
    );
  const paths = { layer: LAYER, host: join(HOST, 'host.go'), project, adapter, scratch };
  const { hasSucceeded, stdout, stderr } = await runGo(
    'run',
    ...['-buildvcs=false', ...assembleBuilder(join(builder, 'overlay.json')), 'program'],
    ...Object.entries({ ...paths, o: executable }).map(([flag, path]) => `-${flag}=${path}`),
    ...flags,
  );
  if (!hasSucceeded) {
    const output = stdout + stderr.replace(/^exit status \d+\n$/m, '');
    const refusal = REFUSAL.exec(output)?.[1]?.trimEnd();
    if (refusal === undefined) throw buildError(output);
    throw new DriverError(
      'PROGRAM_UNSUPPORTED',
      `The program cannot be tested as it is. ${refusal}`,
    );
  }
  return { command: [executable], warnings: stdout.split('\n').filter((line) => line !== '') };
}

export const GO: ProgramLanguage = {
  extensions: ['.go'],
  entry: 'ServeProgram',
  prepare: (adapter, progress) =>
    whileBuilding(buildGoProgram(adapter), (seconds) =>
      progress(`building the program (${seconds} s); the first build takes about a minute`),
    ),
};
