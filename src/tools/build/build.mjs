// Builds dist/: type declarations, the bundled code (bundle.mjs), the adapters and the teaching
// page.

import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { basename, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundle } from './bundle.mjs';
import { buildPage } from './page.mjs';

process.chdir(fileURLToPath(new URL('../../..', import.meta.url)));
const tsc = join(
  createRequire(import.meta.url).resolve('typescript-native/package.json'),
  '../bin/tsc',
);

const GENERATED_FOLDERS = ['__pycache__', 'node_modules', 'build'];

/** Copies the adapters that are not written in TypeScript, which need no compilation. */
function copyAdapters() {
  const shouldCopy = (path) =>
    statSync(path).isDirectory()
      ? !GENERATED_FOLDERS.includes(basename(path))
      : !path.endsWith('.ts');
  cpSync('conformance/adapters', 'dist/conformance/adapters', {
    recursive: true,
    filter: shouldCopy,
  });
}

/**
 * Writes the schemas that users import. They lack the non-standard keyword `discriminator`, which
 * ajv refuses by default. It gives our own validators precise errors, but changes no result.
 */
function writeStandardSchemas() {
  mkdirSync('dist/standard-schemas');
  for (const name of readdirSync('spec/schema').filter((file) => file.endsWith('.json'))) {
    const schema = JSON.parse(readFileSync(`spec/schema/${name}`, 'utf8'), (key, value) =>
      key === 'discriminator' ? undefined : value,
    );
    writeFileSync(`dist/standard-schemas/${name}`, JSON.stringify(schema));
  }
}

/**
 * Declares `PromiseEvent.votes` as required in the published types, although the field can be
 * absent since version 1.1 of the trace format. The declaration is inaccurate on purpose: released
 * versions declared the field required, so programs that read it without a check would stop
 * compiling. docs/reference/library.md warns users about this.
 */
function keepReleasedTypes() {
  const file = 'dist/src/trace/wire/wire.d.ts';
  const text = readFileSync(file, 'utf8');
  const patched = text.replace(/(interface PromiseEvent \{[^}]*?)votes\?:/, '$1votes:');
  if (patched === text)
    throw new Error(
      `${file} has no PromiseEvent whose votes may be missing: take keepReleasedTypes out`,
    );
  writeFileSync(file, patched);
}

/** Deletes the declarations that no entry point imports, directly or indirectly. */
function removeUnreachableTypes() {
  const { exports } = JSON.parse(readFileSync('package.json', 'utf8'));
  const entryPoints = Object.values(exports).flatMap(({ types }) => types ?? []);
  const options = ['--ignoreConfig', '--listFilesOnly', '--module', 'nodenext'];
  const listing = execFileSync(process.execPath, [tsc, ...options, ...entryPoints], {
    encoding: 'utf8',
  });
  const reachable = new Set(listing.split(/\r?\n/).map((file) => resolve(file)));
  for (const name of readdirSync('dist', { recursive: true })) {
    const file = resolve('dist', name);
    if (statSync(file).isFile() && !reachable.has(file)) rmSync(file);
  }
}

/** Throws unless the main bundle and both command scripts work. */
function tryCommands() {
  const commands = [
    ['--help'],
    ['explore', '--acceptors', '1', '--ballots', '1', '--values', '1'],
    ['check', '--help'],
  ];
  for (const args of commands)
    execFileSync(process.execPath, ['dist/src/cli/main.js', ...args], { encoding: 'utf8' });
}

rmSync('dist', { recursive: true, force: true });
try {
  execFileSync(process.execPath, [tsc, '--project', 'src/tools/build/tsconfig.build.json'], {
    stdio: 'inherit',
  });
} catch (error) {
  process.exit(error.status ?? 1);
}
removeUnreachableTypes();
keepReleasedTypes();
await bundle('dist');
copyAdapters();
writeStandardSchemas();
chmodSync('dist/src/cli/main.js', 0o755);
// The page comes last, because prepare.mjs takes it as the sign of a finished build.
tryCommands();
await buildPage('dist/src/web/page.html');
