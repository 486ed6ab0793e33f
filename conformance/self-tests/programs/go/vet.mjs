// Runs go vet on the template, on Go's layer, which compiles only within its overlay, and on its
// builder, which compiles only as paxcheck assembles it. Needs the TypeScript loader.

import { execFileSync } from 'node:child_process';
import { cpSync, realpathSync, renameSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { buildGoProgram } from '../../../../src/cli/drive/program/go.ts';
import { createBuildFolder } from '../../../../src/drive/drive.ts';

const project = join(realpathSync(createBuildFolder()), 'paxosprogram');
cpSync(join(import.meta.dirname, '../../../starters/program/go/paxosprogram'), project, {
  recursive: true,
});
renameSync(join(project, '_go.mod'), join(project, 'go.mod'));

const { command } = await buildGoProgram(join(project, 'sample/adapter.go'), project, ['-vet']);
const builder = join(dirname(command[0]), 'builder');
cpSync(join(import.meta.dirname, '../../../layers/go/builder'), builder, { recursive: true });
cpSync(join(import.meta.dirname, '../../../starters/cluster/go/paxoscluster/repeatable'), builder, {
  recursive: true,
});
for (const cwd of [builder, project])
  execFileSync('go', ['vet', './...'], { cwd, stdio: 'inherit' });
