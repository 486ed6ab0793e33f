// Most tests run much code briefly, and leave no core idle for V8's background threads. With
// the default settings, those threads take nearly half of the CPU time, mostly to optimize
// functions that the next test file deoptimizes or never calls.

import { execFileSync } from 'node:child_process';
import process from 'node:process';

const SETTINGS = {
  // Optimize later. Node 20 has the first flag, and later versions have the other two.
  'interrupt-budget': 1_000_000,
  'invocation-count-for-maglev': 1500,
  'invocation-count-for-turbofan': 45_000,
  'min-semi-space-size': 32,
  'max-semi-space-size': 32,
  'parallel-scavenge': false,
  'flush-bytecode': false,
};

/** Leaves out the flags that this version of V8 lacks, because Node would refuse to start. */
export function v8FlagsForShortTests() {
  const help = execFileSync(process.execPath, ['--v8-options'], { encoding: 'utf8' });
  return Object.entries(SETTINGS)
    .filter(([name]) => help.includes(`\n  --${name} (`))
    .map(([name, value]) => (value === false ? `--no-${name}` : `--${name}=${String(value)}`));
}
