/**
 * Usage, in an adapter's folder: build-undone.ts LIBRARY. Builds the adapter as build/undone/node,
 * against a copy of the library that has the edits of fixes.ts.
 */

import { execFileSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { type Library, FIXES, SWITCH } from './fixes.js';

const OUTPUT = 'build/undone';
const ADAPTER_COPY = join(OUTPUT, 'adapter');
const LIBRARY_COPY = join(OUTPUT, 'library');
const GO_STARTER = '../../starters/cluster/go/paxoscluster';

const library = process.argv[2] as Library;

const run = (program: string, ...args: string[]): string =>
  execFileSync(program, args, { cwd: ADAPTER_COPY, encoding: 'utf8' });

function copyAndEdit(source: string, conditionFor: (commit: string) => string): void {
  run('cp', '-R', source, '../library');
  run('chmod', '-R', 'u+w', '../library'); // Go's cache is read-only.
  for (const { commit, edits } of FIXES.filter((fix) => fix.library === library))
    for (const [file, line, text, replacement] of edits) {
      const path = join(LIBRARY_COPY, file);
      const lines = readFileSync(path, 'utf8').split('\n');
      const old = lines[line - 1] ?? '';
      if (!old.includes(text))
        throw new Error(`${commit}: expected "${text}" at ${file}:${line}, got "${old.trim()}"`);
      lines[line - 1] = old.replace(text, replacement.replaceAll('UNDONE', conditionFor(commit)));
      writeFileSync(path, lines.join('\n'));
    }
}

function buildGo(module: string, modFileStem: string, buildCommand: readonly string[]): void {
  for (const name of ['host.go', 'repeatable'])
    cpSync(join(GO_STARTER, name), join(ADAPTER_COPY, name), { recursive: true });
  for (const name of readdirSync('.'))
    if (name.endsWith('.go')) cpSync(name, join(ADAPTER_COPY, name));
  for (const suffix of ['.mod', '.sum'])
    cpSync(modFileStem + suffix, join(ADAPTER_COPY, `go${suffix}`));
  const download = JSON.parse(run('go', 'mod', 'download', '-json', module)) as { Dir: string };
  copyAndEdit(download.Dir, (commit) => `(undoneFix == "${commit}")`);
  const declaration = `package raft\nimport "os"\nvar undoneFix = os.Getenv("${SWITCH}")\n`;
  writeFileSync(join(LIBRARY_COPY, 'undone.go'), declaration);
  run('go', 'mod', 'edit', `-replace=${module}=../library`);
  run('go', ...buildCommand, '-buildvcs=false', '-o', '../node', '.');
}

function buildRust(crate: string): void {
  const manifest = join(ADAPTER_COPY, 'Cargo.toml');
  writeFileSync(manifest, readFileSync('Cargo.toml', 'utf8').replace('"src/', '"../../../src/'));
  cpSync('Cargo.lock', join(ADAPTER_COPY, 'Cargo.lock'));
  const { packages } = JSON.parse(run('cargo', 'metadata', '--locked', '--format-version=1')) as {
    packages: { name: string; manifest_path: string }[];
  };
  const source = dirname(packages.find(({ name }) => name === crate)!.manifest_path);
  copyAndEdit(source, (commit) => `std::env::var("${SWITCH}").is_ok_and(|fix| fix == "${commit}")`);
  appendFileSync(manifest, `[patch.crates-io]\n${crate} = { path = "../library" }\n`);
  run('cargo', 'build', '--quiet', '--target-dir', '../../target');
  cpSync(`build/target/debug/${library}-node`, join(OUTPUT, 'node'));
}

const BUILDS: Record<Library, () => void> = {
  omnipaxos: () => buildRust('omnipaxos'),
  'tikv-raft': () => buildRust('raft'),
  'etcd-raft': () => buildGo('go.etcd.io/raft/v3', 'raft-3.7.0', ['build']),
  'hashicorp-raft': () =>
    buildGo('github.com/hashicorp/raft', 'go', ['run', './repeatable', 'build']),
};

try {
  rmSync(OUTPUT, { recursive: true, force: true });
  mkdirSync(ADAPTER_COPY, { recursive: true });
  BUILDS[library]();
} catch (error) {
  // The benchmark shows the last line, so no stack may follow.
  process.stderr.write(`${String(error)}\n`);
  process.exitCode = 1;
}
