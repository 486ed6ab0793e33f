import { describe, expect, test } from 'vitest';
import { type RaftBug, raftModule } from '../../../conformance/subjects/nodes/raft.js';
import type { NodeAction } from '../../schedule/schedule.js';
import type { NodeEvent } from '../../trace/wire/wire.js';
import type { Effects, NodeModule } from '../adapter/module/node.js';
import { singleRoleProfileOf } from '../adapter/profiles.js';
import { type DriveClusterOptions, driveClusterModule } from './drive.js';
import { type PinnedBug, expectPinnedBug } from './testing/pinned-bugs.js';

const search = (module: NodeModule, options: DriveClusterOptions = {}) =>
  driveClusterModule(module, 'raft', {
    schedules: 0,
    runs: 20,
    nodes: 3,
    shrinkRuns: 30,
    ...options,
  });

const replay = (module: NodeModule, actions: readonly NodeAction[]) =>
  search(module, {
    replay: { format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1, actions },
  });

const wholeLogRaft = (bug: RaftBug = 'right'): NodeModule =>
  raftModule(bug, { profile: 'whole-log' });

/** Returns the same nodes with each event replaced. */
function withEvents(module: NodeModule, replace: (event: NodeEvent) => NodeEvent[]): NodeModule {
  const rewrite = async (pending: Effects | Promise<Effects>): Promise<Effects> => {
    const effects = await pending;
    return effects && 'events' in effects
      ? { ...effects, events: effects.events.flatMap(replace) }
      : effects;
  };
  return {
    ...module,
    createNode: async (init) => {
      const node = await module.createNode(init);
      return {
        start: () => rewrite(node.start!()),
        fire: (timer) => rewrite(node.fire!(timer)),
        propose: (value, operation) => rewrite(node.propose(value, operation)),
        deliver: (message, from) => rewrite(node.deliver(message, from)),
      };
    },
  };
}

const without = (module: NodeModule, ...kinds: string[]): NodeModule => ({
  ...withEvents(module, (event) => (kinds.includes(event.kind) ? [] : [event])),
  complete: module.complete!.filter((kind) => !kinds.includes(kind)),
});

describe('whole-log clusters', () => {
  const LOWERED_COMMIT_INDEX: PinnedBug = {
    faulty: () => raftModule('right', { profile: 'whole-log', lowersCommitIndex: true }),
    correct: wholeLogRaft,
    kind: 'rivals',
    options: { nodes: 3 },
  };

  test('a correct node conforms, and gets no reads unless it asks for them', async () => {
    const { verdict, reached } = await search(wholeLogRaft(), { schedules: 10 });
    expect(verdict).toBe('conforms');
    expect(reached.reads).toBeUndefined();
  });

  test('a commit index that decreases deviates', { tags: 'replays' }, () =>
    expectPinnedBug('whole-log/lowers-commit-index', LOWERED_COMMIT_INDEX, (report) =>
      expect(report).toMatchObject({
        verdict: 'deviates',
        findings: [{ rule: 'decided-only-grows' }],
      }),
    ),
  );

  test('complete promises must occur, unless the adapter withdraws the declaration', async () => {
    const silent = without(wholeLogRaft(), 'promise');
    const { verdict, summary } = await search({ ...silent, complete: wholeLogRaft().complete! });
    expect(verdict).toBe('inconclusive');
    expect(summary).toContain('no promise event was reported');
    expect((await search(silent)).verdict).toBe('conforms');
  });

  test('the declared activation reaches the header of a trace', { tags: 'replays' }, () => {
    const faulty = (): NodeModule => ({ ...LOWERED_COMMIT_INDEX.faulty(), activation: 'commit' });
    return expectPinnedBug(
      'whole-log/declared-activation',
      { ...LOWERED_COMMIT_INDEX, faulty },
      ({ findings }) => expect(findings[0]!.trace).toContain('"activation":"commit"'),
    );
  });

  test('a truncated vote is unsafe', { tags: 'replays' }, () =>
    expectPinnedBug(
      'whole-log/truncates-on-append',
      {
        faulty: () => wholeLogRaft('truncates-on-append'),
        correct: wholeLogRaft,
        kind: 'timed',
        options: { nodes: 3 },
      },
      (report) =>
        expect(report).toMatchObject({ verdict: 'unsafe', findings: [{ rule: 'vote-keeps-log' }] }),
    ),
  );

  test.each([
    [['accept', 'accepted'], 'agreement was not tested'],
    [['decided'], 'no node reported a decision'],
  ])('a node that omits %j is inconclusive', async (kinds, reason) => {
    const { verdict, summary } = await search(without(wholeLogRaft(), ...kinds), {
      runs: 5,
      quietSteps: 20,
    });
    expect(verdict).toBe('inconclusive');
    expect(summary).toContain(reason);
  });

  test('a violation that unreported promises could explain is inconclusive', async () => {
    const module = withEvents(wholeLogRaft(), (event) =>
      event.kind === 'promise' && event.to === 'n2' ? [] : [event],
    );
    const { verdict, next } = await search({ ...module, complete: ['accept', 'accepted'] });
    expect(verdict).toBe('inconclusive');
    expect(next.join()).toContain('every promise event');
  });

  test('leaders that commit only their no-ops are stuck', async () => {
    const module = wholeLogRaft();
    const createNode: NodeModule['createNode'] = async (init) =>
      Object.assign(await module.createNode(init), { propose: () => undefined });
    expect(
      await replay({ ...module, createNode }, [{ do: 'quiet', node: 'n1', steps: 10 }]),
    ).toMatchObject({ findings: [{ rule: 'stuck' }] });
  });

  test.each([
    ['history', 0, []],
    ['history', 1, ['leader-has-quorum']],
    ['entry', 0, ['leader-has-quorum']],
  ] as const)('under %s, leading ballot %i unelected violates %j', async (stamp, ballot, rules) => {
    const createNode: NodeModule['createNode'] = () => ({
      propose: () => ({
        events: [
          { kind: 'accept', ballot, upto: 0 },
          { kind: 'promise', ballot: 2 },
        ],
      }),
      deliver: () => undefined,
    });
    const { findings } = await replay({ ...wholeLogRaft(), stamp, createNode }, [
      { do: 'propose', node: 'n1', value: 'x' },
    ]);
    expect(findings.map(({ rule }) => rule)).toEqual(rules);
  });

  test('advice to raise a limit names the command that has --limit', async () => {
    const createNode: NodeModule['createNode'] = () => ({
      propose: () => ({
        events: [
          { kind: 'promise', ballot: 2 },
          { kind: 'promise', ballot: 1 },
        ],
      }),
      deliver: () => undefined,
    });
    const { findings } = await replay({ ...wholeLogRaft(), createNode }, [
      { do: 'propose', node: 'n1', value: 'x' },
    ]);
    expect(findings[0]!.check.join()).toContain('"paxcheck check --limit whole-log-steps=N"');
  });

  test('a Raft node under multi is told of whole-log', async () => {
    expect((await search(raftModule('right'), { runs: 5 })).next.join()).toContain('["whole-log"]');
    await expect(search({ ...wholeLogRaft(), profiles: ['multi'] })).rejects.toHaveProperty(
      'hint',
      expect.stringContaining('"profiles": ["whole-log"]'),
    );
  });

  test('single roles refuse the profile', () => {
    expect(() => singleRoleProfileOf({ profiles: ['whole-log'] })).toThrow('no tests for a single');
  });
});

describe.each(['multi', 'whole-log'] as const)('reads under %s', (profile) => {
  const confirming = (): NodeModule => raftModule('right', { profile, reads: 'confirmed' });

  test('reads that a quorum confirms conform', async () => {
    const { verdict, rules } = await search(confirming());
    expect(verdict).toBe('conforms');
    expect(rules.find(({ id }) => id === 'read-is-fresh')?.exercised).toBeGreaterThan(0);
  });

  test('complete replies without a slot leave the freshness of reads untested', async () => {
    const untested = 'whether reads see every completed write';
    const withSlots = { ...confirming(), complete: [...confirming().complete!, 'returned'] };
    const withoutSlots = withEvents(withSlots, (event) => [
      event.kind === 'returned' ? { kind: 'returned', op: event.op } : event,
    ]);
    expect((await search(withoutSlots)).notChecked.join()).toContain(untested);
    expect((await search(withSlots)).notChecked.join()).not.toContain(untested);
  });

  test("a deposed leader's local read is unsafe", { tags: 'replays' }, () =>
    expectPinnedBug(
      `raft/reads-locally-under-${profile}`,
      {
        faulty: () => raftModule('right', { profile, reads: 'local' }),
        correct: confirming,
        kind: 'rolling',
        options: { nodes: 3 },
      },
      (report) =>
        expect(report).toMatchObject({ verdict: 'unsafe', findings: [{ rule: 'read-is-fresh' }] }),
    ),
  );

  test('without replies to writes, the report says what reads were not compared with', async () => {
    const { notChecked } = await search(without(confirming(), 'returned'), { runs: 5 });
    expect(notChecked.join()).toContain('whether reads see every completed write');
  });

  test('nodes that answer no read are inconclusive', async () => {
    const { verdict, summary } = await search(without(confirming(), 'read'));
    expect(verdict).toBe('inconclusive');
    expect(summary).toContain('answered none');
  });

  test('an answer without upto is an adapter error', async () => {
    const module = withEvents(confirming(), (event) => [
      event.kind === 'read' ? { kind: 'read', op: event.op } : event,
    ]);
    await expect(search(module)).rejects.toThrow('expected the answer to a read');
  });
});
