// Builds dist/ when npm, pnpm or yarn installs or packs a checkout; a package installed from a git
// URL has no other source for it. Does nothing if the build tools are missing, as after `npm ci
// --omit=dev`.

import { existsSync, readdirSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

process.chdir(fileURLToPath(new URL('../../..', import.meta.url)));
const LAST_BUILD_OUTPUT = 'dist/src/web/page.html';
const SOURCES = ['model', 'src', 'conformance', 'spec/schema'];

function canBuild() {
  const require = createRequire(import.meta.url);
  try {
    return ['typescript-native', 'rolldown', 'vite', 'preact'].every(
      (name) => require.resolve(name) !== '',
    );
  } catch {
    return false;
  }
}

/**
 * Returns true if dist/ is newer than every source. Folders are included, because deleting a file
 * only changes its folder's timestamp.
 */
function isBuildCurrent() {
  if (!existsSync(LAST_BUILD_OUTPUT)) return false;
  const builtAtMs = statSync(LAST_BUILD_OUTPUT).mtimeMs;
  const paths = SOURCES.flatMap((folder) => [
    folder,
    ...readdirSync(folder, { recursive: true }).map((name) => `${folder}/${name}`),
  ]);
  return [...paths, 'package-lock.json', 'tsconfig.json'].every(
    (path) => statSync(path).mtimeMs < builtAtMs,
  );
}

// npm prepares a package from a git URL twice, so an up-to-date build is reused. Packing and
// publishing always rebuild.
const isPacking = ['pack', 'publish'].includes(process.env.npm_command ?? '');
// A fresh clone must install the build tools before it can be packed.
if (isPacking && !canBuild()) await import('./setup.mjs');
if (isPacking || (canBuild() && !isBuildCurrent())) await import('./build.mjs');
