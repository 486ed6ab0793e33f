// Builds dist/: types that mirror the project, and the code in few files (bundle.mjs).
import { execFileSync } from 'node:child_process';
import { chmodSync, cpSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { bundle } from './bundle.mjs';
import { buildPage } from './page.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const tsc = createRequire(import.meta.url).resolve('typescript/bin/tsc');

const INSTALLED = ['__pycache__', 'node_modules', 'build'];

/** Those in other languages: nobody compiles them. */
function copyAdapters() {
  const isCopied = (path) =>
    statSync(path).isDirectory() ? !INSTALLED.includes(basename(path)) : !path.endsWith('.ts');
  cpSync('conformance/adapters', 'dist/conformance/adapters', {
    recursive: true,
    filter: isCopied,
  });
}

/**
 * Declares `PromiseEvent.votes` as required in the published types, although the field can be
 * absent since version 1.1 of the trace format. The declaration is inaccurate on purpose: released
 * versions declared the field required, so programs that read it without a check would stop
 * compiling. spec/library.md warns users about this.
 */
function keepReleasedTypes() {
  const file = 'dist/src/trace/wire/wire.d.ts';
  const text = readFileSync(file, 'utf8');
  const kept = text.replace(/(interface PromiseEvent \{[^}]*?)votes\?:/, '$1votes:');
  if (kept === text)
    throw new Error(
      `${file} has no PromiseEvent whose votes may be missing: take keepReleasedTypes out`,
    );
  writeFileSync(file, kept);
}

rmSync('dist', { recursive: true, force: true });
try {
  execFileSync(process.execPath, [tsc, '--project', '.ci/tsconfig.build.json'], {
    stdio: 'inherit',
  });
} catch (error) {
  process.exit(error.status ?? 1);
}
keepReleasedTypes();
await bundle('dist');
copyAdapters();
chmodSync('dist/src/cli/main.js', 0o755);
await buildPage('dist/src/web/page.html');
