/**
 * Runs `paxcheck check` on incomplete logs, and verifies that every output format says which files
 * were read and which rules could not be checked.
 */

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { runPaxcheck } from '../../testing/cli.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { buildHeader } from '../../testing/traces.js';

const HEADER = buildHeader({
  version: '1.1',
  id: 'run',
  profile: 'multi',
  order: 'per-node',
  complete: ['accept', 'accepted'],
});

/**
 * Returns a node's log for a run in which n1 proposes in slots 0 to 2, and every node votes and
 * learns.
 */
function buildNodeLog(nodeId: string): string {
  const events = [0, 1, 2].flatMap((slot) => [
    ...(nodeId === 'n1' ? [{ kind: 'accept', ballot: 1, slot, value: `v${slot}` }] : []),
    { kind: 'accepted', ballot: 1, slot, value: `v${slot}` },
    { kind: 'decided', slot, value: `v${slot}` },
  ]);
  return [HEADER, ...events.map((event, i) => ({ at: nodeId, i, ...event }))]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('');
}

let folder = '';
beforeAll(() => {
  folder = temporaryFolder();
  mkdirSync(join(folder, 'logs'));
  // Leave the log of the leader n1 out of the folder.
  for (const node of ['n2', 'n3'])
    writeFileSync(join(folder, 'logs', `${node}.ndjson`), buildNodeLog(node));
  writeFileSync(join(folder, 'logs', 'notes.txt'), 'copied on Monday\n');
  writeFileSync(join(folder, 'n1.ndjson'), buildNodeLog('n1'));
});

function check(format: string, ...paths: string[]) {
  const summary = join(folder, 'summary.md');
  writeFileSync(summary, '');
  const { status, stdout } = runPaxcheck(['check', '--format', format, ...paths], {
    cwd: folder,
    env: { GITHUB_STEP_SUMMARY: summary },
  });
  const outputs = format === 'github' ? [stdout, readFileSync(summary, 'utf8')] : [stdout];
  // The text format wraps long lines.
  return { status, outputs: outputs.map((output) => output.replace(/\s+/g, ' ')) };
}

describe.each(['text', 'json', 'junit', 'sarif', 'github', 'html'])('--format %s', (format) => {
  it("names the files, the coverage and the remedy when the leader's log is absent", () => {
    const { status, outputs } = check(format, 'logs');
    expect(status).toBe(2);
    for (const output of outputs) {
      for (const phrase of [
        format === 'text' ? '2 files in logs/' : 'logs/n3.ndjson',
        'logs/notes.txt',
        'rules exercised',
        '3 slots',
        'cannot check vote-has-proposal',
        'supply the log file of n1',
      ])
        expect(output).toContain(phrase);
      expect(output).not.toMatch(/under (\\?"|&quot;)complete/);
    }
  });

  it('says what a passing check could not have detected', () => {
    const { status, outputs } = check(format, 'logs', 'n1.ndjson');
    expect(status).toBe(0);
    for (const output of outputs)
      expect(output).toContain('copy the log files while the cluster is idle');
  });
});
