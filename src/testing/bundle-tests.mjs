// Vitest's global setup: bundles the programs that the tests start (see bundled.mjs).
import { rmSync } from 'node:fs';
import { bundle } from '../tools/build/bundle.mjs';
import { bundled } from './bundled.mjs';

export async function setup() {
  // Vitest's teardown hook does not run after Ctrl-C, so clean up when the process exits.
  process.once('exit', () => rmSync(bundled(''), { recursive: true, force: true }));
  await bundle(bundled(''));
}
