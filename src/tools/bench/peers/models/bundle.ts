/** Compiles main.ts ahead of time, so that the timings do not include a TypeScript loader. */

import { dirname, join, resolve, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { REPO_ROOT } from '../dist.js';

const ENTRY = fileURLToPath(new URL('main.ts', import.meta.url));
const MODEL_FOLDER = join(REPO_ROOT, 'model') + sep;

/**
 * Writes the program into the folder and returns its path. Its imports from `model/` and
 * `paxcheck/model` go to `modelUrl`, a build's `paxcheck/model`, because an engine recognizes only
 * the node models that its own package created.
 */
export async function bundleModelProgram(folder: string, modelUrl: string): Promise<string> {
  const { build } = await import('rolldown');
  await build({
    cwd: REPO_ROOT,
    input: ENTRY,
    platform: 'node',
    plugins: [
      {
        name: 'built-package',
        resolveId: (id, importer) =>
          id === 'paxcheck/model' ||
          (importer !== undefined && resolve(dirname(importer), id).startsWith(MODEL_FOLDER))
            ? { id: modelUrl, external: true }
            : null,
      },
    ],
    output: { dir: folder, entryFileNames: 'main.mjs', chunkFileNames: '[name].mjs' },
  });
  return join(folder, 'main.mjs');
}
