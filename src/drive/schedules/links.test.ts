import { expect, test } from 'vitest';
import type { Effects, NodeModule } from '../module/node.js';
import { driveClusterModule } from './drive.js';
import type { ClusterReport } from './report.js';

type Message = { readonly ask: unknown } | { readonly count: number; readonly value: unknown };

/** The first node decides, and tells the others with numbers that rise. Whoever hears a number that is `wrong` after the last one decides nonsense. */
function counting(
  links: NodeModule['links'],
  wrong: (count: number, last: number) => boolean,
): NodeModule {
  return {
    complete: ['decided'],
    ...(links && { links }),
    createNode({ node, nodes }) {
      let [count, last]: [number, number] = [0, 0];
      let decided: unknown;
      const decide = (value: unknown): Effects => {
        const events = decided === undefined ? [{ kind: 'decided', value }] : [];
        decided ??= value;
        return {
          events,
          ...(node === 'n1' && {
            out: nodes.slice(1).map((to) => ({ to, message: { count: ++count, value: decided } })),
          }),
        };
      };
      return {
        propose: (value) =>
          node === 'n1' ? decide(value) : { out: [{ to: 'n1', message: { ask: value } }] },
        deliver(told) {
          const message = told as Message;
          if ('ask' in message) return decide(message.ask);
          if (wrong(message.count, last))
            return { events: [{ kind: 'decided', value: 'nonsense' }] };
          last = message.count;
          return decide(message.value);
        },
      };
    },
  };
}

const drive = (module: NodeModule): Promise<ClusterReport> =>
  driveClusterModule(module, 'subject', { schedules: 200, runs: 100 });

const wrongly = [
  [
    'links that keep their order',
    { fifo: true },
    (count: number, last: number) => count < last,
    'links keep their order',
  ],
  [
    'nothing that arrives twice',
    { once: true },
    (count: number, last: number) => count === last,
    'nothing arrives twice',
  ],
] as const;
test.each(
  wrongly.filter(([, links]) => process.env.PAXCHECK_SLOW !== undefined || 'once' in links),
)(
  'a node that counts on %s is wrong without, and conforms where the adapter says so',
  async (_, links, wrong, words) => {
    expect(await drive(counting(undefined, wrong))).toMatchObject({
      verdict: 'unsafe',
      assumptions: [],
    });
    const report = await drive(counting(links, wrong));
    expect(report).toMatchObject({
      verdict: 'conforms',
      tested: true,
      findings: [],
      summary: expect.stringContaining(words) as string,
    });
    expect(report.assumptions.join()).toContain(words);
  },
);
