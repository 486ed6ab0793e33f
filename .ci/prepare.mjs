// npm, pnpm and yarn run this in a checkout that they install or pack. A package from a git URL gets its dist/ nowhere else.
// It must work before anything is installed: after `npm ci --omit=dev` there is nothing to build with, and `npm start` runs the sources.
import { existsSync, readdirSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const LAST_BUILT = 'dist/src/web/page.html';
const SOURCES = ['model', 'src', 'conformance', 'spec/schema', '.ci'];

function canBuild() {
  const require = createRequire(import.meta.url);
  try {
    return ['typescript', 'rolldown', 'vite', 'preact'].every(
      (name) => require.resolve(name) !== '',
    );
  } catch {
    return false;
  }
}

/** Folders count too: a file that is gone has changed its folder. */
function isBuilt() {
  if (!existsSync(LAST_BUILT)) return false;
  const built = statSync(LAST_BUILT).mtimeMs;
  const paths = SOURCES.flatMap((folder) => [
    folder,
    ...readdirSync(folder, { recursive: true }).map((name) => `${folder}/${name}`),
  ]);
  return [...paths, 'package-lock.json', 'tsconfig.json'].every(
    (path) => statSync(path).mtimeMs < built,
  );
}

// npm prepares a package from a git URL twice. What is packed by hand, to be published, is always new.
const isPacked = ['pack', 'publish'].includes(process.env.npm_command ?? '');
// In a fresh clone that needs the tools first.
if (isPacked && !canBuild()) await import('./setup.mjs');
if (isPacked || (canBuild() && !isBuilt())) await import('./build.mjs');
