// Compiles the programs in conformance/self-tests/package/consumer and the docstring examples against the packed package.
// Covers the oldest supported TypeScript and newer versions, and each module resolution mode, with
// library type checks on. Run `npm run build` first.

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { examplesIn } from '../../../src/testing/examples.mjs';

const TYPESCRIPT_VERSIONS = ['5.2', '5.9', '6.0'];
const MODULE_SETTINGS = [
  { moduleResolution: 'node16', module: 'node16' },
  { moduleResolution: 'bundler', module: 'esnext' },
  // What `"module": "commonjs"` implies in TypeScript 5. The examples need top-level await.
  { moduleResolution: 'node10', module: 'esnext' },
];

const root = fileURLToPath(new URL('../../..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'paxcheck-consumers-'));
const npm = (/** @type {string[]} */ ...args) =>
  execFileSync('npm', args, {
    cwd: folder,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });

/** Unpacks the package without its dependencies, because its types must compile without them. */
function unpackPackage() {
  const [packed] = JSON.parse(npm('pack', root, '--ignore-scripts', '--json', '--loglevel=error'));
  const target = join(folder, 'node_modules/paxcheck');
  mkdirSync(target, { recursive: true });
  execFileSync('tar', ['xzf', join(folder, packed.filename), '-C', target, '--strip-components=1']);
}

/** Copies the consumer programs and writes one file per docstring example. */
function writePrograms() {
  cpSync(join(root, 'conformance/self-tests/package/consumer'), folder, { recursive: true });
  const examples = ['check', 'drive', 'explore', 'explore-protocol', 'traces'].flatMap((name) =>
    examplesIn(readFileSync(join(root, `src/library/${name}.ts`), 'utf8')),
  );
  for (const { name, text } of examples) writeFileSync(join(folder, `example-${name}.ts`), text);
}

try {
  writeFileSync(
    join(folder, 'package.json'),
    JSON.stringify({ name: 'consumer', private: true, type: 'module' }),
  );
  npm(
    'install',
    '--no-audit',
    '--no-fund',
    '--loglevel=error',
    ...TYPESCRIPT_VERSIONS.map((version) => `typescript-${version}@npm:typescript@~${version}.0`),
  );
  unpackPackage();
  writePrograms();
  for (const version of TYPESCRIPT_VERSIONS) {
    for (const moduleSettings of MODULE_SETTINGS) {
      writeFileSync(
        join(folder, 'tsconfig.json'),
        JSON.stringify({
          compilerOptions: {
            ...moduleSettings,
            ignoreDeprecations: `${version.split('.')[0]}.0`,
            target: 'es2022',
            strict: true,
            noEmit: true,
            skipLibCheck: false,
            types: [],
          },
          include: ['*.ts'],
        }),
      );
      const { status, stdout } = spawnSync(
        process.execPath,
        [join(folder, `node_modules/typescript-${version}/lib/tsc.js`), '--project', folder],
        { cwd: folder, encoding: 'utf8' },
      );
      console.log(
        `${status === 0 ? 'ok    ' : 'FAILED'} TypeScript ${version}, ${moduleSettings.moduleResolution}`,
      );
      if (status !== 0) {
        console.log(stdout);
        process.exitCode = 1;
      }
    }
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
