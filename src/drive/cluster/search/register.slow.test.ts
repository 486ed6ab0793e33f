import { describe, expect, test } from 'vitest';
import {
  type RegisterBug,
  registerModule,
} from '../../../../conformance/subjects/registers/node.js';
import { type Trace, checkAll, readTraces } from '../../../index.js';
import type { DriveAnswer } from '../../../trace/wire/wire.js';
import type { CommandBody } from '../../adapter/connection.js';
import { LocalClusterConnection } from '../../adapter/module/node.js';
import { createNameOnlyDisks } from '../../adapter/temp-folder.js';
import {
  type ClusterModule,
  type ClusterReport,
  type DriveClusterOptions,
  driveClusterModule,
} from '../../drive.js';
import { openHosts } from '../run/hosts.js';
import type { RunKind } from '../simulation/run-id.js';
import { expectPinnedBug } from '../testing/pinned-bugs.js';
import { reportOnSuite } from '../testing/reports.js';
import { runClusterSuite } from './search.js';

const SMALL_BOUNDS: DriveClusterOptions = { schedules: 40, runs: 6, actions: 150, shrinkRuns: 40 };
/** The search ends at the first failure, so a buggy node uses only a part of these runs. */
const BUG_BOUNDS: DriveClusterOptions = { schedules: 40, runs: 300, shrinkRuns: 40, seed: 3 };
const driveNodes = (module: ClusterModule, options = SMALL_BOUNDS): Promise<ClusterReport> =>
  driveClusterModule(module, 'register', options);

/** Returns a register module that does not declare its profile. */
function undeclaredRegister(bug: RegisterBug): ClusterModule {
  const { profiles: _, ...module } = registerModule(bug);
  return module;
}

describe('register clusters', () => {
  test('a correct register conforms under writes, reads and compare-and-set [linearizable]', async () => {
    const operationTypes = new Set<string>();
    const report = await driveNodes(registerModule(), {
      ...SMALL_BOUNDS,
      transcript: (line) => void operationTypes.add(/"does":"([\w-]+)"/.exec(line)?.[1] ?? ''),
    });
    expect(report).toMatchObject({ verdict: 'conforms', tested: true, findings: [] });
    expect(report.rules.find(({ id }) => id === 'linearizable')).toMatchObject({ result: 'kept' });
    expect([...operationTypes].sort()).toEqual(['', 'compare-and-set', 'read', 'write']);
  });

  async function expectViolation(report: ClusterReport, rule: string): Promise<void> {
    expect(report.verdict).toBe('unsafe');
    expect(report.rules.filter(({ result }) => result === 'broken').map(({ id }) => id)).toContain(
      rule,
    );
    const savedTraces: Trace[] = [];
    for await (const trace of readTraces(report.findings[0]!.trace, 'saved'))
      savedTraces.push(trace);
    expect(savedTraces[0]!.header).toMatchObject({ profile: 'register', since: 0 });
    expect(savedTraces[0]!.header).not.toHaveProperty('x-register');
    expect(await checkAll(savedTraces)).toMatchObject([{ verdict: 'unsafe' }]);
  }

  // The schedules that precede all simulated runs expose these.
  test.each<[RegisterBug, string]>([
    ['prunes-promise', 'promise-kept'],
    ['stale-ballot', 'promise-reports-highest-vote'],
  ])('%s is unsafe and violates %s', async (bug, rule) =>
    expectViolation(await driveNodes(registerModule(bug), BUG_BOUNDS), rule),
  );

  test.each<[RegisterBug, RunKind]>([
    ['reads-dirty', 'timed'],
    ['any-value', 'aimed'],
    ['applies-twice', 'aimed'],
  ])('%s is unsafe and violates linearizable', { tags: 'replays' }, (bug, kind) =>
    expectPinnedBug(
      `register/${bug}`,
      { faulty: () => registerModule(bug), correct: registerModule, kind },
      (report) => expectViolation(report, 'linearizable'),
    ),
  );

  test.each<[string, readonly (string | undefined)[]]>([
    ['writes', ['write']],
    ['reads and writes', ['write', 'read']],
    ['a value to propose', [undefined]],
  ])('uses only the supported operations on nodes that support %s', async (_, supportedTypes) => {
    class RestrictedNodes extends LocalClusterConnection {
      override callNode(): undefined {
        return undefined;
      }

      override call(command: CommandBody): Promise<DriveAnswer> {
        return command.command === 'propose' && !supportedTypes.includes(command.does)
          ? Promise.resolve({ id: ++this.id, unsupported: true })
          : super.call(command);
      }
    }
    const hosts = await openHosts(
      ['n1', 'n2', 'n3'],
      () => new RestrictedNodes(registerModule(), 'register'),
    );
    expect(
      await runClusterSuite(hosts, createNameOnlyDisks(), SMALL_BOUNDS).then(reportOnSuite),
    ).toMatchObject({
      verdict: 'conforms',
      tested: true,
    });
  });
});

describe('registers that do not declare their profile', () => {
  test('a correct undeclared register is unsafe, with advice to declare the profile', async () => {
    const report = await driveNodes(undeclaredRegister('right'));
    expect(report).toMatchObject({ verdict: 'unsafe', tested: true, changes: true });
    expect(report.next.join()).toContain('export profiles = ["register"]');
  });

  test('a shard with too few runs does not tell merge that more runs would pass', async () => {
    const options: DriveClusterOptions = {
      ...SMALL_BOUNDS,
      shard: { number: 1, shardCount: 2 },
      runs: 40,
      actions: 1,
    };
    expect(await driveNodes(registerModule(), options)).toHaveProperty('tooLittleEvidence', true);
    const report = await driveNodes(undeclaredRegister('right'), options);
    expect(report).toMatchObject({ verdict: 'unsafe', changes: true });
    expect(report).not.toHaveProperty('tooLittleEvidence');
  });

  test('an undeclared register that loses updates is still unsafe', async () => {
    const report = await driveNodes(undeclaredRegister('prunes-promise'), BUG_BOUNDS);
    expect(report).toMatchObject({
      verdict: 'unsafe',
      changes: true,
      next: [expect.stringContaining('export profiles = ["register"]'), expect.anything()],
    });
  });

  test('a node that decides alone is not mistaken for a register', async () => {
    const report = await driveNodes({
      createNode: () => ({
        propose: (value) => ({ events: [{ kind: 'decided', value }] }),
        deliver: () => undefined,
      }),
    });
    expect(report).toMatchObject({ verdict: 'unsafe' });
    expect(report.changes).toBeUndefined();
  });
});
