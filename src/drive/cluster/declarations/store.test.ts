// The report on a store, for a module that answers as a layer does. Only n1 keeps the value.

import { expect, test } from 'vitest';
import type { Effects, NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import { describeClusterReport } from '../report/report-text.js';

type Bug = 'local read' | 'no reads' | 'no writes' | 'error for a missing key' | 'mute';

const store = (bug?: Bug): NodeModule => ({
  profiles: ['register'],
  complete: ['returned'],
  capabilities: { sockets: true },
  createNode({ node }) {
    let stored: unknown = null;
    return {
      deliver: () => undefined,
      propose(value, { op, does } = {}): Effects {
        const failed = { events: [{ kind: 'failed' as const, op }] };
        if (does === 'compare-and-set') return { skip: { reason: 'it has only put and get' } };
        if (bug === 'mute' || (node !== 'n1' && (bug !== 'local read' || does !== 'read')))
          return failed;
        if (does === 'write') {
          if (bug === 'no writes') return failed;
          stored = value;
          return { events: [{ kind: 'returned', op }] };
        }
        if (bug === 'no reads' || (bug === 'error for a missing key' && stored === null))
          return failed;
        return { events: [{ kind: 'returned', op, value: stored }] };
      },
    };
  },
});

const drive = (bug?: Bug, options: DriveClusterOptions = {}) =>
  driveClusterModule(store(bug), 'store', {
    program: { buildWarnings: [] },
    ...{ nodes: 3, runs: 30, schedules: 2, shrinkRuns: 20, quietSteps: 0 },
    ...options,
  });

const textOf = async (bug?: Bug, options?: DriveClusterOptions): Promise<string> =>
  describeClusterReport(await drive(bug, options)).join('\n');

test.each([
  [undefined, /^CONFORMS.*one key was tested, and [\d,]+ reads and [\d,]+ writes completed$/ms],
  ['local read', /^UNSAFE.*n1 invoked write.*returned null/s],
  ['no reads', /^INCONCLUSIVE.*completed (none|0 reads).*Check that put and get/s],
  ['mute', /^INCONCLUSIVE.*no operation completed.*Check that put and get/s],
  ['error for a missing key', /^CONFORMS.*no read found the key missing/],
] as const)('a store with the fault %s is reported in its own words', async (bug, expected) => {
  const text = await textOf(bug);
  expect(text).toMatch(expected);
  expect(text).not.toMatch(/decision|decide|promise|vote|propose/);
});

test('a pass of a store has no caveat, and --verbose lists no rule on ballots', async () => {
  const report = await drive();
  expect(report.caveats).toBeUndefined();
  expect(describeClusterReport(report, { verbose: true }).join()).not.toMatch(/decision|promise/);
});

test('a store that completes reads, but no write, does not pass', async () => {
  expect(await textOf('no writes', { runs: 10 })).toMatch(
    /^INCONCLUSIVE.*and 0 writes, and a pass needs 5 of each/,
  );
});

test('a store that is interrupted before its first run is reported as a store', async () => {
  const texts: string[] = [];
  await drive(undefined, {
    onFindings: (report) => void texts.push(describeClusterReport(report).join('\n')),
  });
  expect(texts[0]).toContain('not tested, because no operation completed');
});
