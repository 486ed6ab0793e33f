/** A message's `type`, `text` and `wire` are stored, so a better text must not change them. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { runPaxcheck } from '../../../src/testing/cli.js';

interface Run {
  readonly actions: readonly unknown[];
  readonly steps: readonly { readonly out?: readonly { readonly text?: string }[] }[];
}

/** Expects every action of the saved schedule to match, and returns its messages' readable texts. */
export function replayOldSchedule(folder: string, adapter: string, encoding: string): string[] {
  const file = join(folder, `${encoding}.json`);
  const args = ['drive', '--program', adapter, '--replay', file, '--format', 'json'];
  const { stdout } = runPaxcheck(args, { cwd: folder, env: { ENCODING: encoding } });
  const saved = JSON.parse(readFileSync(file, 'utf8')) as Run;
  const { verdict, findings } = JSON.parse(stdout) as { verdict: string; findings: Run[] };
  expect(verdict).toBe('unsafe');
  expect(findings[0]!.actions).toEqual(saved.actions);
  return findings[0]!.steps.flatMap(({ out = [] }) => out.flatMap(({ text }) => text ?? []));
}
