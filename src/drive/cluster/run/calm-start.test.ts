// Nodes that must join each other before they serve, on a module that answers as a layer does.

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type NodeBug, nodeModule } from '../../../../conformance/subjects/node.js';
import {
  createThreeNodeHarness,
  reportingOnlyDecisions,
} from '../../../../conformance/subjects/nodes/test-cluster.js';
import { readSchedule, serializeSchedule } from '../../../schedule/schedule-file.js';
import type { Schedule } from '../../../schedule/schedule.js';
import type { Effects, NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import { watchJoining } from '../probes/start-probe.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';
import { describeClusterReport } from '../report/report-text.js';

interface Habits {
  /** What a node does if n1 has not welcomed it after a second. */
  readonly unwelcome: 'dies' | 'gives up' | 'retries' | 'serves';
  readonly bug?: NodeBug;
  /** Returns the error, if any, that a message causes. */
  readonly raises?: (kind: string, isJoined: boolean) => string | false;
  readonly proposesItself?: true;
  readonly secondMs?: number;
  readonly takesOneRequest?: true;
  /** When it writes its only file. */
  readonly writesAt?: 'start' | 'welcome';
}

/** Each node waits for as many seconds as its number says, and then asks n1 to let it join. */
function joining(habits: Habits): NodeModule {
  const { unwelcome, bug = 'right', raises, proposesItself, takesOneRequest, writesAt } = habits;
  const module = reportingOnlyDecisions(nodeModule(bug));
  return {
    ...module,
    capabilities: {
      timers: true,
      sockets: true,
      ...(writesAt && { crash: true, mayStoreNothing: true }),
    },
    ...(writesAt && { disks: 'folders' }),
    async createNode(init) {
      const node = await module.createNode(init);
      const index = init.nodes.indexOf(init.node);
      let [isJoined, requestCount] = [index === 0, 0];
      const write = (): void => writeFileSync(join(init.dir, 'state'), 'state');
      if (writesAt === 'start') write();
      const ask: Effects = {
        out: [{ to: 'n1', message: { kind: 'join' } }],
        timers: [{ id: 'unwelcome', after: 1000 }],
      };
      const reactions = {
        dies: { uncaught: 'cannot join' },
        'gives up': {},
        retries: ask,
        serves: {},
      };
      async function receive(message: { kind: string }, from: string): Promise<Effects> {
        if (message.kind === 'join') return { out: [{ to: from, message: { kind: 'welcome' } }] };
        if (message.kind !== 'welcome') return isJoined ? node.deliver(message, from) : undefined;
        isJoined = true;
        if (writesAt === 'welcome') write();
        return proposesItself && node.propose('x');
      }
      return {
        start: () => ({
          timers: isJoined ? [] : [{ id: 'join', after: (habits.secondMs ?? 1000) * index }],
        }),
        propose: (value) =>
          isJoined && !(takesOneRequest && index + requestCount++ > 0)
            ? node.propose(value)
            : undefined,
        async deliver(message: { kind: string }, from) {
          const uncaught = raises?.(message.kind, isJoined);
          return { ...(await receive(message, from)), ...(uncaught && { uncaught }) } as Effects;
        },
        fire(timer) {
          if (timer === 'join') return ask;
          if (timer !== 'unwelcome') return node.fire!(timer);
          isJoined ||= unwelcome === 'serves';
          return isJoined ? undefined : (reactions[unwelcome] as Effects);
        },
      };
    },
  };
}

const drive = (habits: Habits, options: DriveClusterOptions = {}) =>
  driveClusterModule(joining(habits), 'program', {
    program: { buildWarnings: [] },
    ...{ runs: 40, schedules: 5, shrinkRuns: 20 },
    ...options,
  });

describe('a calm start', () => {
  test.each([
    ['dies', /one may die of "cannot join"/],
    ['gives up', /may never recover/],
  ] as const)('lets a program pass that %s if it cannot join', async (unwelcome, advice) => {
    const { verdict, summary, next, reached } = await drive({ unwelcome });
    expect([verdict, Object.keys(reached.runsByClusterSize)]).toEqual([
      'conforms',
      ['3', '4', '5'],
    ]);
    expect(summary).toContain('the program needs a calm start');
    expect(next[0]).toMatch(advice);
  });

  test('is not said to be needed by a program that can do without', async () => {
    const { verdict, summary } = await drive({ unwelcome: 'serves' });
    expect([verdict, summary.includes('calm')]).toEqual(['conforms', false]);
  });

  test.each([
    ['welcome', true],
    ['start', false],
  ] as const)('hides no file: one written at the %s brings restarts: %s', async (writesAt, is) => {
    const { reached } = await drive({ unwelcome: 'serves', writesAt }, { runs: 10, schedules: 0 });
    expect(reached.restarts > 0).toBe(is);
  });

  test.each([
    ['a new write', 1, true],
    ['a retransmission', 0, false],
  ])('after %s at 15 s, part %i of its stream, is longer: %s', async (_, first, isLonger) => {
    const segment = (type: string, number: number): Effects => {
      const wire = { tcp: type, connection: 1, first: number, segments: [['', 'AA==']] };
      return { out: [{ to: 'n2', message: { type, wire } }] };
    };
    const module = joining({ unwelcome: 'serves', bug: 'own-value' });
    const createNode: NodeModule['createNode'] = async (init) => {
      const node = await module.createNode(init);
      return {
        ...node,
        ...(init.node === 'n1' && {
          start: () => ({ ...segment('data', 0), timers: [{ id: 'late', after: 15_000 }] }),
          fire: (timer) => (timer === 'late' ? segment('retry', first) : node.fire!(timer)),
        }),
        deliver: (message: object, from) =>
          'wire' in message ? undefined : node.deliver(message, from),
      };
    };
    const options = { program: { buildWarnings: [] }, nodes: 3, runs: 0, shrinkRuns: 0 };
    const { findings } = await driveClusterModule({ ...module, createNode }, 'program', options);
    expect(findings[0]!.calmMs! > 15_000).toBe(isLonger);
  });

  test.each([
    ['leaves out an election that another seed holds after joining', ['join', 'vote'], 2010],
    ['waits for a seed that joins later', [undefined, 'join'], 7010],
  ])('%s', async (_, types, calmMs) => {
    const module: NodeModule = {
      capabilities: { timers: true, sockets: true },
      createNode: ({ node, seed }) => {
        const [early, late] = seed === 1 ? ['join', 'join'] : types;
        const timers = [
          { id: 'early', after: 1000 },
          { id: 'idle', after: 3000 },
          { id: 'late', after: 3500 },
        ];
        return {
          start: () => ({ timers: node === 'n1' ? timers : [] }),
          propose: () => undefined,
          deliver: () => undefined,
          fire(timer) {
            const type = { early, late }[timer];
            return type === undefined ? undefined : { out: [{ to: 'n2', message: { type } }] };
          },
        };
      },
    };
    const watched = await watchJoining(await createThreeNodeHarness(module));
    expect(3 * watched!.calmMsPerNode).toBeCloseTo(calmMs);
  });

  test('is not said to be needed because a recovery is slow', async () => {
    const { verdict, summary } = await drive({ unwelcome: 'serves' }, { nodes: 3, quietSteps: 5 });
    expect([verdict, summary.includes('calm')]).toEqual(['conforms', false]);
  });

  test('is said to be needed by nodes that stay busy in vain', async () => {
    const { verdict, summary } = await drive({ unwelcome: 'retries' });
    expect([verdict, summary.includes('calm')]).toEqual(['conforms', true]);
  });

  test('hides no disagreement, and is saved with its schedule', async () => {
    const habits = { unwelcome: 'dies', bug: 'own-value' } as const;
    const report = await drive(habits, { nodes: 3 });
    expect(describeClusterReport(report).join('\n')).toMatch(/^UNSAFE.*^Start: \d+ ms without/ms);
    const text = serializeSchedule(recordedScheduleOf(report.findings[0]!, report));
    const replay = readSchedule(text) as Schedule;
    expect(replay.calmMs).toBeGreaterThan(2000);
    expect(text).not.toContain('welcome"}');
    expect((await drive(habits, { replay })).verdict).toBe('unsafe');
    expect(readSchedule(text.replace('"calmMs":', '"calmMs":-'))).toContain('"calmMs" must');
  });

  test('grows in a replay if the nodes now join later', async () => {
    const saved = await drive({ unwelcome: 'dies', bug: 'own-value' }, { nodes: 3 });
    const schedule = recordedScheduleOf(saved.findings[0]!, saved);
    const actions = ['join', 'unwelcome'].map(
      (timer) => ({ do: 'fire', node: 'n3', timer }) as const,
    );
    const replay = { ...schedule, actions: [...actions, ...schedule.actions] };
    const later = { unwelcome: 'dies', secondMs: 5000 } as const;
    expect((await drive(later, { replay })).findings).toEqual([]);
    expect((await drive({ ...later, bug: 'own-value' }, { replay })).verdict).toBe('unsafe');
  });

  test('is not skipped because the time is over', async () => {
    const { verdict, findings } = await drive({ unwelcome: 'dies' }, { isLate: () => true });
    expect([verdict, findings]).toEqual(['inconclusive', []]);
  });

  test('hides no stall or error that comes later', async () => {
    const stall = await drive(
      { unwelcome: 'dies', bug: 'never-retries', takesOneRequest: true },
      { nodes: 3 },
    );
    expect(stall.findings[0]?.rule).toBe('stuck');
    const raises = (kind: string) => kind === 'accept' && 'KeyError';
    const error = await drive({ unwelcome: 'dies', raises }, { nodes: 3 });
    expect(error.findings[0]).toMatchObject({ rule: 'assertion', got: 'KeyError' });
  });

  test('is left out of some runs, which find an error of the start', async () => {
    const raises = (kind: string, isJoined: boolean) => kind === 'prepare' && !isJoined && 'Early';
    const { findings } = await drive({ unwelcome: 'retries', raises }, { nodes: 3 });
    expect(findings[0]).toMatchObject({ got: 'Early', calmMs: 0 });
  });

  test.each([false, true])('is probed unless the time is over: %s', async (isOver) => {
    const module = joining({ unwelcome: 'retries' });
    const harness = await createThreeNodeHarness(module, { isLate: () => isOver });
    expect((await watchJoining(harness)) === undefined).toBe(isOver);
  });

  test('is not used if it would choose the only value', async () => {
    const habits = { unwelcome: 'retries', bug: 'own-value', proposesItself: true } as const;
    const { verdict, findings } = await drive(habits, { nodes: 3 });
    expect([verdict, findings[0]!.calmMs]).toEqual(['unsafe', undefined]);
  });

  test('excuses in a replay what it excused in the search', async () => {
    const replay: Schedule = {
      ...{ format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1 },
      actions: [
        { do: 'fire', node: 'n2', timer: 'join' },
        { do: 'fire', node: 'n2', timer: 'unwelcome' },
        { do: 'quiet', node: 'n1', steps: 500 },
      ],
    };
    await expect(drive({ unwelcome: 'dies' }, { replay })).rejects.toThrow('cannot join');
    const early = await drive({ unwelcome: 'dies' }, { replay: { ...replay, calmMs: 0 } });
    expect(early.verdict).toBe('conforms');
  });
});
