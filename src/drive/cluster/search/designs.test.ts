import { describe, expect, test } from 'vitest';
import { readSchedule, serializeSchedule } from '../../../schedule/schedule-file.js';
import type { Schedule } from '../../../schedule/schedule.js';
import type { NodeModule } from '../../adapter/module/node.js';
import { type DriveClusterOptions, driveClusterModule } from '../drive.js';
import { recordedScheduleOf } from '../report/recorded-schedule.js';

const drive = (module: NodeModule, options: DriveClusterOptions = {}) =>
  driveClusterModule(module, 'node', { nodes: 2, schedules: 5, runs: 20, ...options });

describe('a replicated log that decides values of its own', () => {
  /** Each node has slots of its own, and decides in the step after a request. */
  const log = (
    reportsAt: 'request' | 'decision' | 'never',
    valueOf = (node: string, _request: unknown): unknown => node,
  ): NodeModule => ({
    profiles: ['multi'],
    createNode: ({ node, nodes }) => {
      let count = 0;
      const report = (moment: string, request: unknown) =>
        moment === reportsAt ? [{ kind: 'propose', value: valueOf(node, request) }] : [];
      return {
        propose: (message) => ({
          events: report('request', message),
          out: [{ to: node, message }],
        }),
        deliver(request) {
          const slot = nodes.length * count++ + nodes.indexOf(node) + 1;
          const decision = { kind: 'decided', slot, value: valueOf(node, request) };
          return { events: [...report('decision', request), decision] };
        },
      };
    },
  });

  test('violates validity, and is told to report its proposal', async () => {
    const { findings } = await drive(log('never'));
    expect(findings).toMatchObject([{ rule: 'validity', verdict: 'unsafe' }]);
    expect(findings[0]!.check.join()).toContain('{"kind":"propose","value":...}');
  });

  test('conforms if a request makes it propose its name', { tags: 'long' }, async () => {
    expect(await drive(log('request'))).toMatchObject({ verdict: 'conforms' });
  });

  test('conforms if it wraps some requests in a batch', { tags: 'long' }, async () => {
    const batching = log('decision', (_, request) => (request === 'x' ? request : [request]));
    expect(await drive(batching)).toMatchObject({ verdict: 'conforms' });
  });

  test(
    'is stuck if it decides only markers that belong to no request',
    { tags: 'long' },
    async () => {
      const { findings } = await drive(log('decision'), { quietSteps: 10, shrinkRuns: 0 });
      expect(findings).toMatchObject([{ rule: 'stuck' }]);
    },
  );
});

describe('a node whose order of messages varies between runs', () => {
  /** Decides the first value that it hears, which is unsafe. */
  function varying(
    outOf: (nodes: string[], value: unknown) => { to: string; message: unknown }[],
  ): NodeModule {
    let runCount = 0;
    return {
      capabilities: { display: true },
      createNode: ({ node, nodes }) => {
        if (node === 'n1') runCount++;
        let decision: unknown;
        return {
          state: () => decision ?? null,
          propose(value) {
            const out = outOf(nodes, value);
            return { out: runCount % 2 === 0 ? out : out.reverse() };
          },
          deliver(message) {
            decision ??= (message as { value: unknown }).value;
            return { events: [{ kind: 'decided', value: decision }] };
          },
        };
      },
    };
  }

  test('is deterministic if only the order between links varies, and its schedule replays', async () => {
    const module = varying((nodes, value) => nodes.map((to) => ({ to, message: { value } })));
    const report = await drive(module);
    expect(report.nondeterminism).toBeUndefined();
    expect(report.findings[0]!.steps!.at(-1)).toHaveProperty('state');
    const saved = serializeSchedule(recordedScheduleOf(report.findings[0]!, report));
    for (let attempt = 0; attempt < 2; attempt++)
      expect(await drive(module, { replay: readSchedule(saved) as Schedule })).toMatchObject({
        verdict: 'unsafe',
        replay: { changed: 0, skipped: 0 },
      });
  });

  test('is not deterministic if the order within a link varies', { tags: 'long' }, async () => {
    const module = varying((_, value) =>
      [1, 2].map((part) => ({ to: 'n1', message: { value, part } })),
    );
    expect((await drive(module)).nondeterminism).toContain('"part"');
  });
});

describe('single-decree nodes that draw the same ballots, and promise each only once', () => {
  const paxos = ({ reportsPrepare = false, adopts = true }): NodeModule => ({
    complete: ['promise', 'accept', 'accepted', 'decided'],
    links: { once: true },
    createNode: ({ nodes }) => {
      type Vote = { ballot: number; value: unknown };
      let [promised, led, voteCount] = [0, 0, 0];
      let votes: Vote[] = [];
      let promises: Vote[][] = [];
      let request: unknown;
      const announce = (
        recipients: string[],
        event: { kind: string } & Record<string, unknown>,
      ) => ({
        out: recipients.map((to) => ({ to, message: event })),
        events: event.kind !== 'prepare' || reportsPrepare ? [event] : [],
      });
      return {
        propose(value) {
          [led, request, promises, voteCount] = [Math.max(led, promised) + 1, value, [], 0];
          return announce(nodes, { kind: 'prepare', ballot: led });
        },
        deliver(message, from) {
          const {
            kind,
            ballot,
            value,
            votes: reported,
          } = message as Vote & { kind: string; votes: Vote[] };
          if (kind === 'prepare' && ballot > promised) {
            promised = ballot;
            return announce([from], { kind: 'promise', ballot, votes });
          }
          if (kind === 'accept' && ballot >= promised) {
            [promised, votes] = [ballot, [{ ballot, value }]];
            return announce([from], { kind: 'accepted', ballot, value });
          }
          if (kind === 'promise' && ballot === led && promises.push(reported) === nodes.length) {
            const [highest] = adopts ? promises.flat().sort((a, b) => b.ballot - a.ballot) : [];
            return announce(nodes, { kind: 'accept', ballot, value: highest?.value ?? request });
          }
          const isChosen = kind === 'accepted' && ballot === led && ++voteCount === nodes.length;
          return isChosen ? announce([], { kind: 'decided', value }) : undefined;
        },
      };
    },
  });

  test('conform after following the advice on ballot-owned', { tags: 'long' }, async () => {
    const { findings } = await drive(paxos({ reportsPrepare: true }), { runs: 5 });
    expect(findings).toMatchObject([{ rule: 'ballot-owned' }]);
    expect(findings[0]!.check.join()).toContain('declare "shared": true under "ballots"');
    const ballots = { kind: 'integer', shared: true } as const;
    expect(await drive({ ...paxos({ reportsPrepare: true }), ballots })).toMatchObject({
      verdict: 'conforms',
    });
  });

  test('conform without the declaration if they report no prepares', { tags: 'long' }, async () => {
    expect(await drive(paxos({}))).toMatchObject({ verdict: 'conforms' });
  });

  test(
    'are unsafe if a leader ignores the reported votes, although a register would too',
    { tags: 'long' },
    async () => {
      const { verdict, next } = await drive(paxos({ adopts: false }));
      expect(verdict).toBe('unsafe');
      expect(next[0]).toContain('If the implementation is a register');
    },
  );
});
