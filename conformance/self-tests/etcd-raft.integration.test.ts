/** Checks the built-in map `etcd-raft` on traces that the unmodified library writes. */

import { execFile, execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { describe, expect, it } from 'vitest';
import type { CheckResult } from '../../src/check/types/result.js';
import { builtInMap } from '../../src/map/built-in-maps.js';
import { checkLogs } from '../../src/map/testing/check-logs.js';

const ADAPTER = fileURLToPath(new URL('../adapters/etcd-raft/', import.meta.url));
const PROGRAM = join(ADAPTER, 'build/etcd-raft-trace');
/**
 * With the seed 597, a leader applies an earlier leader's change that leaves the voters the same.
 * With 768, a follower acknowledges old entries while it holds later ones that it never stores.
 */
const SEEDS = [...Array.from({ length: 20 }, (_, index) => String(index + 1)), '597', '768'];

const run = async (...args: readonly string[]): Promise<string> =>
  (await promisify(execFile)(PROGRAM, args, { maxBuffer: 2 ** 28 })).stdout;

async function check(trace: string): Promise<CheckResult> {
  const results = await checkLogs(builtInMap('etcd-raft')!, { trace });
  return results.get('')!;
}

describe.skipIf(process.env.PAXCHECK_SUBJECTS === undefined || !existsSync(PROGRAM))(
  "traces of etcd's Raft (npm run test:subjects)",
  () => {
    it('conform with crashes, learners, membership changes and snapshots', async () => {
      // The library sleeps at each message that it traces, so the runs overlap well.
      const traces = await Promise.all(SEEDS.map((seed) => run(seed)));
      for (const [index, trace] of traces.entries())
        expect(await check(trace), `seed ${SEEDS[index]!}`).toMatchObject({ verdict: 'conforms' });
      const allLines = traces.join('');
      const jointConfiguration = '],["';
      const changes = ['AddNewServer', 'RemoveServer', 'AddLearner'];
      for (const text of [...changes, jointConfiguration, 'MsgSnap'])
        expect(allLines.includes(text), text).toBe(true);
    }, 60_000);

    it("include the library's own example, which conforms", async () => {
      const moduleFolder = execFileSync(
        'go',
        ['list', '-m', '-f', '{{.Dir}}', 'go.etcd.io/raft/v3'],
        { cwd: ADAPTER, encoding: 'utf8' },
      ).trim();
      const example = readFileSync(join(moduleFolder, 'tla/example.ndjson'), 'utf8');
      expect(await check(example)).toMatchObject({ verdict: 'conforms' });
    });

    it.each([
      ['lost-entry', 'restart-remembers', 'InitState'],
      ['lost-term', 'restart-remembers', 'InitState'],
      ['two-changes', 'one-change-at-a-time', 'ChangeConf'],
      ['early-change', 'activation-is-due', 'Commit'],
      ['learner-counted', 'decided-is-chosen', 'Commit'],
      ['snapshot-drops-entries', 'snapshot-keeps-log', 'SendAppendEntriesResponse'],
      ['snapshot-not-committed', 'snapshot-is-chosen', 'SendAppendEntriesResponse'],
    ])('show the fault %s as %s, at the next %s line', async (fault, rule, name) => {
      const trace = await run('1', fault);
      const lines = trace.split('\n');
      const markIndex = lines.indexOf('{"tag":"fault"}');
      const causeIndex = lines.findIndex(
        (line, index) => index > markIndex && line.includes(`"name":"${name}"`),
      );
      const result = await check(trace);
      const cause = result.trace.events.find(({ line }) => line === result.first?.line);
      expect(['unsafe', 'inconclusive']).toContain(result.verdict);
      expect([result.first?.rule, cause?.event.loc]).toEqual([rule, `trace:${causeIndex + 1}`]);
      expect(await check(lines.slice(0, markIndex).join('\n'))).toMatchObject({
        verdict: 'conforms',
      });
    });
  },
);
