import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { traceSources } from '../../inputs/discovery.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { ruleEntries } from '../../trace-generator/rule-entries.js';
import type { CheckTask } from './check-file.js';
import { CheckRun } from './run.js';

const folder = temporaryFolder();
afterEach(() => void vi.restoreAllMocks());

const task: CheckTask = {
  format: 'json',
  strict: false,
  quiet: false,
  verbose: false,
  colour: false,
  width: 80,
  shard: null,
};

interface VerdictLine {
  readonly file: string;
  readonly verdict: string;
  readonly first?: { readonly line: number };
}

async function checkPath(
  path: string,
): Promise<{ verdicts: VerdictLine[]; notes: string[]; summary: object }> {
  const verdicts: VerdictLine[] = [];
  const notes: string[] = [];
  vi.spyOn(console, 'error').mockImplementation((line: string) => void notes.push(line));
  vi.spyOn(console, 'log').mockImplementation(
    (line: string) => void verdicts.push(JSON.parse(line) as VerdictLine),
  );
  const run = new CheckRun(task, { update: () => undefined, clear: () => undefined });
  await run.check(traceSources([path]), 1);
  return { verdicts, notes, summary: run.summaryJson };
}

/** Returns a corpus trace embedded in a server log that also has other messages. */
function buildServerLog(id: string): string {
  const lines = ruleEntries()
    .find((entry) => entry.id === id)!
    .lines.map((line) => `INFO paxos ${JSON.stringify(line)}`);
  return ['INFO listening on :8080', ...lines, 'INFO stopped', ''].join('\n');
}

it('finds traces embedded in a folder of log files, and reports the skipped lines of each', async () => {
  const logs = join(folder, 'logs');
  mkdirSync(logs);
  for (const name of ['messages', 'node.2026-12-18', 'n1.log.old', 'app.txt']) {
    const subfolder = join(folder, `as-${name}`);
    mkdirSync(subfolder);
    writeFileSync(
      join(subfolder, name),
      buildServerLog('rule-promise-reports-highest-vote-broken'),
    );
    expect((await checkPath(subfolder)).verdicts).toMatchObject([
      { file: join(subfolder, name), verdict: 'unsafe' },
    ]);
  }
  for (const rule of ['broken', 'kept'])
    writeFileSync(
      join(logs, `${rule}.log.1`),
      buildServerLog(`rule-promise-reports-highest-vote-${rule}`),
    );
  writeFileSync(join(logs, 'other.log'), 'INFO listening on :8080\n');
  const { verdicts, notes, summary } = await checkPath(logs);
  expect(summary).toMatchObject({ passedOver: 4 });
  expect(verdicts.map(({ file, verdict }) => [file, verdict])).toEqual([
    [join(logs, 'broken.log.1'), 'unsafe'],
    [join(logs, 'kept.log.1'), 'conforms'],
  ]);
  // Line numbers refer to the log file. The violation is on line 9 of the trace, and one unrelated
  // log line precedes the trace.
  expect(verdicts[0]!.first!.line).toBe(10);
  expect(notes).toEqual([]);
  expect(summary).toMatchObject({
    inputs: {
      read: ['broken', 'kept'].map((rule) => ({
        file: join(logs, `${rule}.log.1`),
        as: 'wrapped-trace',
        passedOver: 2,
      })),
      skipped: [{ file: join(logs, 'other.log'), hasEvents: false }],
    },
  });
});
