/** Follows every mutant from its search in the default bounds to the check of its saved trace. */

import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { check } from '../../index.js';
import { traceIn } from '../../testing/stored.nodejs.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { expectWholeRunTrace } from '../../testing/trace-schema.js';
import { exploreCommand } from './explore.js';
import { allMutants, mutantsOfProtocol } from './mutant-catalogue.js';

const folder = temporaryFolder();
const traceFile = join(folder, 'counterexample.ndjson');
const SAVE = ['--save-trace', traceFile];
const checkSavedTrace = () => check(traceIn(readFileSync(traceFile)));

afterEach(() => {
  rmSync(traceFile, { force: true });
  vi.restoreAllMocks();
  process.exitCode = undefined;
});

async function exploreJson(...args: string[]): Promise<unknown> {
  const log = vi.spyOn(console, 'log').mockImplementation(() => undefined);
  await exploreCommand().parseAsync([...args, '--json'], { from: 'user' });
  return JSON.parse(log.mock.calls[0]![0] as string);
}

const isUnsafe = ({ breaks }: { breaks: string }): boolean =>
  breaks === 'agreement' || breaks === 'validity';

/**
 * These searches take most of the time, so only PAXCHECK_SLOW=all runs them without `--reduce`. The
 * option changes neither the bounds nor the verdict.
 */
const REDUCED_IDS = process.env.PAXCHECK_SLOW === 'all' ? [] : ['L2', 'L4', 'D6'];

const singleDecreeIds = new Set(mutantsOfProtocol('synod').map(({ id }) => id));
const PROTOCOLS_WITHOUT_TRACES = ['execution', 'deletion'];

/** The rule that a trace violates first, if it is not the mutant's declared rule. */
const FIRST_RULES: Readonly<Record<string, string>> = {
  // A register's leader may propose any value, so only the clients notice.
  C1: 'linearizable',
  C4: 'linearizable',
  // The value that is read has one vote.
  C2: 'decision-has-quorum',
  // A promise expires, and the acceptor then votes below it.
  C5: 'promise-kept',
  // The header declares the quorums that the nodes use, among them {a1} and {a2}.
  R1: 'quorums-intersect',
  R5: 'quorums-intersect',
  // The second leader proposes in slot 2 without a promise from its logged configuration.
  R2: 'accept-has-quorum',
  // A node proposes in slot 2 before it adopts that slot's configuration.
  R3: 'configuration-of-slot',
  // spec/multi.md assigns this rule to a reply for a slot in which nothing is chosen yet.
  M19: 'decision-has-quorum',
};

it.each(allMutants().filter(isUnsafe))(
  'explore --mutant $id is unsafe in the default bounds, and so is its trace ($protocol)',
  async ({ id, protocol, rule }) => {
    const args = ['--mutant', id, ...(REDUCED_IDS.includes(id) ? ['--reduce'] : [])];
    const hasTrace = !PROTOCOLS_WITHOUT_TRACES.includes(protocol);
    expect(await exploreJson(...args, ...(hasTrace ? SAVE : []))).toMatchObject({
      verdict: 'unsafe',
      mutant: id,
    });
    if (!hasTrace) {
      await expect(exploreJson(...args, ...SAVE)).rejects.toHaveProperty(
        'hint',
        expect.stringContaining('cannot express'),
      );
      return;
    }
    expectWholeRunTrace(readFileSync(traceFile, 'utf8'));
    const { verdict, first } = checkSavedTrace();
    expect(verdict).toBe('unsafe');
    // The trace generator derives the first rule of each single-decree mutant, and check.slow.test.ts tests it.
    if (!singleDecreeIds.has(id)) expect(first?.rule).toBe(FIRST_RULES[id] ?? rule);
  },
);

it("the trace of R3 goes on to violate the mutant's declared rule", async () => {
  await exploreJson('--mutant', 'R3', ...SAVE);
  expect(checkSavedTrace().findings.map(({ rule }) => rule)).toContain('one-value-per-ballot');
});

it.each(
  mutantsOfProtocol('register').filter(
    (mutant) => isUnsafe(mutant) && singleDecreeIds.has(mutant.id),
  ),
)('explore --protocol register --mutant $id is unsafe in the default bounds', async ({ id }) => {
  expect(await exploreJson('--protocol', 'register', '--mutant', id, ...SAVE)).toMatchObject({
    verdict: 'unsafe',
  });
  expect(checkSavedTrace().verdict).toBe('unsafe');
});

it.each(allMutants().filter(({ breaks }) => breaks === 'progress' || breaks === 'invariant'))(
  'the saved trace of $id, which breaks only $breaks, fails the check or comes with a warning',
  async ({ id }) => {
    const error = vi.spyOn(console, 'error').mockImplementation(() => undefined);
    await exploreJson('--mutant', id, ...SAVE);
    const hasWarning = error.mock.calls.join().includes('will find no violation');
    expect(hasWarning).toBe(!['unsafe', 'deviates'].includes(checkSavedTrace().verdict));
  },
);
