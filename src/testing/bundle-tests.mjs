// Vitest's global setup: bundles the programs that the tests start (see bundled.mjs).

import { rmSync } from 'node:fs';
import { bundle } from '../tools/build/bundle.mjs';
import { bundled } from './bundled.mjs';

export async function setup() {
  // Two projects can share one run, and each loads this file anew.
  if (globalThis.hasTestBundle) return;
  globalThis.hasTestBundle = true;
  // Vitest's teardown hook does not run after Ctrl-C, so clean up when the process exits.
  process.once('exit', () => rmSync(bundled(''), { recursive: true, force: true }));
  await bundle(bundled(''));
}
