import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { runPaxcheck } from '../../../src/testing/cli.js';

const cwd = fileURLToPath(new URL('captures', import.meta.url));

interface Check {
  readonly format: string;
  readonly args: readonly string[];
  readonly correct: object;
  readonly faulty: object;
  /** The forms that lose an event's structure, with the cause that the error must name. */
  readonly refusals: Readonly<Record<string, RegExp>>;
}

const NOT_JSON = /expected JSON[^]*map\[[^]*encode the event as JSON/;

const CHECKS: readonly Check[] = [
  {
    format: 'paxos',
    args: ['check'],
    correct: { verdict: 'conforms', events: 8 },
    faulty: { verdict: 'unsafe', events: 8, first: { rule: 'accept-takes-highest-vote' } },
    refusals: {
      'slog-fields': NOT_JSON,
      'tracing-json-fields': /"votes": expected an array, got "\[\]"/,
    },
  },
  {
    format: 'model',
    args: ['check', '--module', '../store.mjs'],
    correct: { verdict: 'conforms', events: 4 },
    faulty: { verdict: 'deviates', first: { rule: 'unexpected-send' } },
    refusals: { 'slog-fields': NOT_JSON },
  },
];

describe.each(CHECKS)('a $format trace written by logging libraries', (check) => {
  const { format, args, refusals } = check;
  const fileOf = (form: string, run: string): string => join(form, `${format}-${run}.txt`);

  it.each([
    ['correct', 0],
    ['faulty', 1],
  ] as const)("gets the clean file's verdict for a %s run", (run, exitCode) => {
    const files = readdirSync(cwd)
      .filter((form) => !(form in refusals))
      .map((form) => fileOf(form, run));
    const { status, stdout } = runPaxcheck([...args, '--format', 'json', ...files], { cwd });
    const results = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as { file?: string });
    for (const file of files)
      expect
        .soft(
          results.find((result) => result.file === file),
          file,
        )
        .toMatchObject(check[run]);
    expect(status).toBe(exitCode);
  });

  it.each(Object.entries(refusals))('is refused with the cause as %s', (form, cause) => {
    const { status, stderr } = runPaxcheck([...args, fileOf(form, 'correct')], { cwd });
    expect(stderr).toMatch(cause);
    expect(status).toBe(3);
  });
});
