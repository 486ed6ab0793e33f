import { describe, expect, test } from 'vitest';
import type { RegisterBug } from '../../../conformance/subjects/registers/node.js';
import { registerModule } from '../../../conformance/subjects/registers/node.js';
import type { ClusterModule, ClusterReport, DriveClusterOptions } from '../drive.js';
import { driveClusterModule } from '../drive.js';
import type { DriveCommand } from '../../trace/wire/wire.js';
import { openHosts } from '../cluster/hosts.js';
import { namedDisks } from '../adapter/temp-folder.js';
import { LocalNodes } from '../module/node.js';
import { clusterSuite } from './search.js';

const SLOW = process.env.PAXCHECK_SLOW !== undefined;
const QUICK: DriveClusterOptions = { schedules: 40, runs: 20, shrinkRuns: 40 };
const drive = (module: ClusterModule, options: DriveClusterOptions = {}): Promise<ClusterReport> =>
  driveClusterModule(module, 'register', { ...QUICK, ...options });

/** It does not say what it is. */
function undeclared(bug: RegisterBug): ClusterModule {
  const { profiles: _, ...module } = registerModule(bug);
  return module;
}

describe('clusters of registers', () => {
  test('a correct one conforms; clients write, read and replace, and what they are told is judged [linearizable]', async () => {
    const does = new Set<string>();
    const report = await drive(registerModule(), {
      ...(!SLOW && { schedules: 15, runs: 10 }),
      transcript: (line) => void does.add(/"does":"([\w-]+)"/.exec(line)?.[1] ?? ''),
    });
    expect(report).toMatchObject({ verdict: 'conforms', tested: true, findings: [] });
    expect(report.rules.find(({ id }) => id === 'linearizable')).toMatchObject({ result: 'kept' });
    expect([...does].sort()).toEqual(['', 'compare-and-set', 'read', 'write']);
  });

  const BUGS: readonly [RegisterBug, string][] = [
    ['prunes-promise', 'promise-kept'],
    ['stale-ballot', 'promise-reports-highest-vote'],
    ['reads-dirty', 'linearizable'],
    ['any-value', 'linearizable'],
    ['applies-twice', 'linearizable'],
  ];
  test.each(BUGS.filter(([bug]) => SLOW || bug === 'reads-dirty'))(
    '%s: unsafe, breaks %s',
    async (bug, rule) => {
      const report = await drive(registerModule(bug));
      expect(report.verdict).toBe('unsafe');
      expect(
        report.rules.filter(({ result }) => result === 'broken').map(({ id }) => id),
      ).toContain(rule);
    },
  );

  test.runIf(SLOW).each<[string, readonly (string | undefined)[]]>([
    ['writes', ['write']],
    ['reads and writes', ['write', 'read']],
    ['a value to propose', [undefined]],
  ])('nodes that know no more than %s are asked for that', async (_, known) => {
    class Ignorant extends LocalNodes {
      protected override answer(command: DriveCommand): Promise<unknown> {
        return command.command === 'propose' && !known.includes(command.does)
          ? Promise.resolve({ id: command.id, unsupported: true })
          : super.answer(command);
      }
    }
    const hosts = await openHosts(
      ['n1', 'n2', 'n3'],
      () => new Ignorant(registerModule(), 'register'),
    );
    expect(await clusterSuite(hosts, namedDisks(), QUICK)).toMatchObject({
      verdict: 'conforms',
      tested: true,
    });
  });
});

describe('registers that are driven as one decision', () => {
  test.runIf(SLOW)(
    'a correct one is told so, with what to write where, and is not unsafe',
    async () => {
      const report = await drive(undeclared('right'));
      expect(report).toMatchObject({
        verdict: 'inconclusive',
        tested: true,
        changes: true,
        findings: [],
        summary: expect.stringContaining(
          'this looks like a register: its value changed after a decision',
        ),
      });
      expect(report.next.join()).toContain('"profiles": ["register"]');
    },
  );

  test.runIf(process.env.PAXCHECK_SLOW)('one that loses updates is unsafe either way', async () => {
    const report = await drive(undeclared('prunes-promise'));
    expect(report).toMatchObject({
      verdict: 'unsafe',
      changes: true,
      next: [expect.stringContaining('"profiles": ["register"]'), expect.anything()],
    });
    expect(report.rules.find(({ id }) => id === 'promise-kept')?.result).toBe('broken');
  });

  test('whoever decides by itself is none', async () => {
    const report = await drive({
      createNode: () => ({
        propose: (value) => ({ events: [{ kind: 'decided', value }] }),
        deliver: () => undefined,
      }),
    });
    expect(report).toMatchObject({ verdict: 'unsafe' });
    expect(report.changes).toBeUndefined();
  });
});
