// Compiles the programs of .ci/consumer, and the examples in the docstrings, against the packed package as its users do: with the oldest TypeScript that we support
// and newer ones, in both ways to find modules, and with the types of libraries checked. Needs what `npm run build` has built.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { examplesIn } from './examples.mjs';

const VERSIONS = ['5.2', '5.9', '6.0'];
const WAYS = [
  { moduleResolution: 'node16', module: 'node16' },
  { moduleResolution: 'bundler', module: 'esnext' },
];

const root = fileURLToPath(new URL('..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'paxcheck-consumers-'));
const npm = (/** @type {string[]} */ ...args) =>
  execFileSync('npm', args, {
    cwd: folder,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'inherit'],
  });

/** The package alone, without what it needs at run time: its types must not need that either. */
function unpack() {
  const [packed] = JSON.parse(npm('pack', root, '--ignore-scripts', '--json', '--loglevel=error'));
  const target = join(folder, 'node_modules/paxcheck');
  mkdirSync(target, { recursive: true });
  execFileSync('tar', ['xzf', join(folder, packed.filename), '-C', target, '--strip-components=1']);
}

/** The programs, and a file for each example. */
function writePrograms() {
  cpSync(join(root, '.ci/consumer'), folder, { recursive: true });
  const examples = ['check', 'drive', 'explore', 'traces'].flatMap((name) =>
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
    ...VERSIONS.map((version) => `typescript-${version}@npm:typescript@~${version}.0`),
  );
  unpack();
  writePrograms();
  for (const version of VERSIONS) {
    for (const way of WAYS) {
      writeFileSync(
        join(folder, 'tsconfig.json'),
        JSON.stringify({
          compilerOptions: {
            ...way,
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
        `${status === 0 ? 'ok    ' : 'FAILED'} TypeScript ${version}, ${way.moduleResolution}`,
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
