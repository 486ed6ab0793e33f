import { expect, test } from 'vitest';
import type { Effects, NodeModule } from '../../adapter/module/node.js';
import { driveClusterModule } from '../drive.js';
import type { ClusterReport } from '../report/report.js';

type Message = { readonly ask: unknown } | { readonly count: number; readonly value: unknown };

/**
 * Returns nodes where n1 decides and sends the value with increasing sequence numbers. A receiver
 * decides a bogus value if `isUnexpected` holds for a number and its predecessor.
 */
function sequenceNumberNodes(
  links: NodeModule['links'],
  isUnexpected: (count: number, lastCount: number) => boolean,
): NodeModule {
  return {
    complete: ['decided'],
    // Only n1 decides, so no node may be down.
    quorums: { kind: 'flexible', phase1: 3, phase2: 1 },
    ...(links && { links }),
    createNode({ node, nodes }) {
      let [count, lastCount]: [number, number] = [0, 0];
      let decidedValue: unknown;
      const decide = (value: unknown): Effects => {
        const events = decidedValue === undefined ? [{ kind: 'decided', value }] : [];
        decidedValue ??= value;
        return {
          events,
          ...(node === 'n1' && {
            out: nodes
              .slice(1)
              .map((to) => ({ to, message: { count: ++count, value: decidedValue } })),
          }),
        };
      };
      return {
        propose: (value) =>
          node === 'n1' ? decide(value) : { out: [{ to: 'n1', message: { ask: value } }] },
        deliver(rawMessage) {
          const message = rawMessage as Message;
          if ('ask' in message) return decide(message.ask);
          if (isUnexpected(message.count, lastCount))
            return { events: [{ kind: 'decided', value: 'nonsense' }] };
          lastCount = message.count;
          return decide(message.value);
        },
      };
    },
  };
}

const driveNodes = (module: NodeModule): Promise<ClusterReport> =>
  driveClusterModule(module, 'subject', { schedules: 200, runs: 30, shrinkRuns: 50 });

const guaranteeCases = [
  [
    'links that keep their order',
    { fifo: true },
    (count: number, lastCount: number) => count < lastCount,
    'links deliver messages in order',
  ],
  [
    'nothing that arrives twice',
    { once: true },
    (count: number, lastCount: number) => count === lastCount,
    'no message arrives twice',
  ],
] as const;
test.each(
  guaranteeCases.filter(([, links]) => process.env.PAXCHECK_SLOW !== undefined || 'once' in links),
)(
  'a node that relies on %s is unsafe unless the adapter declares that guarantee',
  { tags: 'long' },
  async (_, links, isUnexpected, assumptionText) => {
    expect(await driveNodes(sequenceNumberNodes(undefined, isUnexpected))).toMatchObject({
      verdict: 'unsafe',
      assumptions: [],
    });
    const report = await driveNodes(sequenceNumberNodes(links, isUnexpected));
    expect(report).toMatchObject({
      verdict: 'conforms',
      tested: true,
      findings: [],
      summary: expect.stringContaining(assumptionText) as string,
    });
    expect(report.assumptions.join()).toContain(assumptionText);
  },
);

test.each([
  [0, false],
  [1, false],
  [1000, true],
])('after %i shrinking runs, a duplicate is called necessary: %s', async (shrinkRuns, isBlamed) => {
  const nodes = sequenceNumberNodes(undefined, (count, lastCount) => count === lastCount);
  const options = { schedules: 200, runs: 30, shrinkRuns };
  const { verdict, next } = await driveClusterModule(nodes, 'subject', options);
  expect([verdict, next.join().includes('arrives twice')]).toEqual(['unsafe', isBlamed]);
});

test('says that caps.matchedReplies does not apply to a cluster', async () => {
  const nodes = sequenceNumberNodes(undefined, () => false);
  const { assumptions } = await driveClusterModule(
    { ...nodes, capabilities: { matchedReplies: true } },
    'subject',
    { schedules: 1, runs: 1 },
  );
  expect(assumptions.join()).toContain('capabilities.matchedReplies applies only to --role leader');
});
