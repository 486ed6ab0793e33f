import { describe, expect, it } from 'vitest';
import { VECTOR_FILE_IDS } from '../../../src/vectors/vectors.js';
import { run } from '../../vectors/typescript/runner.js';
import { type Design, type Fault, colocatedAdapter } from './colocated-node.js';
import { countingTicks } from './pacing.js';
import { historyChecker } from './possible-history.js';
import { loadShipped } from './shipped-files.js';

const ABILITIES = ['restart', 'retry', 'trim', 'wide-ballots', 'any-strings'];
const FILES = VECTOR_FILE_IDS.filter((id) => id.startsWith('colocated/')).map(loadShipped);

const EAGER: Design = { promisesAt: 'prepare', votesAt: 'proposal', onRival: 'continue' };
const LATE: Design = { promisesAt: 'quorum', votesAt: 'decision', onRival: 'continue' };

/** Each design comes with the share of the cases that it must follow to their end. */
const DESIGNS: readonly (readonly [name: string, design: Design, share: number])[] = [
  [
    'promises and votes at once, and freezes decided slots',
    { ...EAGER, freezesDecisions: true },
    0.8,
  ],
  [
    'promises and votes last, competes and shares one log',
    { ...LATE, onRival: 'compete', sharesLog: true },
    0.5,
  ],
  [
    'promises slot by slot, steps down and reports decisions',
    { ...EAGER, promisesAt: 'proposal', onRival: 'step down', reportsDecisions: true },
    0.6,
  ],
  [
    'counts only the others, and refuses in silence',
    { ...EAGER, promisesAt: 'never', votesAt: 'never', refusesSilently: true },
    0.3,
  ],
  [
    'votes last without a promise, and announces that vote',
    { ...LATE, promisesAt: 'never', announcesOwnVotes: true },
    0.3,
  ],
];

const slowNode =
  (fault?: Fault): ReturnType<typeof colocatedAdapter> =>
  (init) =>
    countingTicks(colocatedAdapter({ ...EAGER, dropsRequests: true }, fault)(init), init);

describe('the colocated vectors pass a node that', () => {
  it('counts ticks and drops requests', async () => {
    for (const file of FILES)
      expect((await run(file, slowNode(), ABILITIES)).failures.slice(0, 2)).toEqual([]);
  });

  it.each(DESIGNS)('%s', async (_name, design, share) => {
    for (const file of FILES) {
      const { failures, completed, ended } = await run(file, colocatedAdapter(design), ABILITIES);
      expect(failures.slice(0, 2).map(({ text }) => text)).toEqual([]);
      if (file.id.endsWith('-3')) expect(completed / (completed + ended)).toBeGreaterThan(share);
    }
  });
});

const REPORT_RULES = ['promise-reports-highest-vote', 'promise-covers-slots'];
const ADOPTION_RULE = 'accept-takes-highest-vote';

/** Each fault, the rules that it can violate, and the size of a cluster in which it shows. */
const FAULTS: readonly (readonly [fault: Fault, rules: readonly string[], acceptors: number])[] = [
  ['does not merge its votes for rivals', [ADOPTION_RULE], 3],
  ['does not merge its votes for itself', [ADOPTION_RULE], 3],
  ['prefers its own vote to higher reports', [ADOPTION_RULE], 3],
  ['counts its own promise without making it', ['promise-kept', ADOPTION_RULE], 3],
  ['counts its own vote after a refusal', ['promise-kept'], 3],
  ['counts its own vote without casting it', ['promise-kept', ...REPORT_RULES, ADOPTION_RULE], 3],
  ['counts its own promise twice', ['accept-has-quorum'], 5],
  ['counts its own vote twice', ['decision-has-quorum'], 5],
  ['counts a repeated promise twice', ['accept-has-quorum'], 5],
  ['counts a repeated vote twice', ['decision-has-quorum'], 5],
  ['takes half of the nodes for a quorum', ['accept-has-quorum'], 4],
  ['decides with the votes of half of the nodes', ['decision-has-quorum'], 4],
  ['counts a vote of its previous ballot', ['decision-has-quorum'], 5],
  ['keeps the promises of its previous ballot', ['accept-has-quorum'], 5],
  ['keeps the voters of its previous ballot', ['decision-has-quorum'], 5],
  ['prefers its own proposal to higher reports', [ADOPTION_RULE], 3],
  ['does not store its own promise', ['promise-kept'], 3],
  ['does not store its own vote', [...REPORT_RULES, ADOPTION_RULE], 3],
  ['does not store a promise to a rival', ['promise-kept'], 3],
  ['does not store a vote for a rival', [...REPORT_RULES, ADOPTION_RULE], 3],
  ['lets a lower prepare lower its promise', ['promise-kept', ADOPTION_RULE], 3],
  ['omits decided slots from its promise', REPORT_RULES, 3],
  ['keeps the old ballot when it votes for the same value', REPORT_RULES, 3],
  ['lets a lower vote replace a recovered one', REPORT_RULES, 3],
];

/** Returns the rules that the first failing group reports. Running all groups would take longer. */
async function violatedRules(
  id: string,
  fault: Fault,
  start = colocatedAdapter(EAGER, fault),
): Promise<string[]> {
  const file = FILES.find((candidate) => candidate.id === `colocated/${id}`)!;
  for (const group of [...file.groups].sort((a, b) => a.cases.length - b.cases.length)) {
    const { failures } = await run({ ...file, groups: [group] }, start, ABILITIES);
    if (failures.length > 0) return [...new Set(failures.map(({ rule }) => rule))];
  }
  return [];
}

describe.each(['node', 'multi-node'])('the colocated %s vectors fail a node that', (prefix) => {
  it.each(FAULTS)('%s %j', async (fault, expectedRules, acceptors) => {
    const rules = await violatedRules(`${prefix}-${acceptors}`, fault);
    expect(rules).not.toEqual([]);
    expect(expectedRules).toEqual(expect.arrayContaining(rules));
  });

  it.each(FAULTS)(
    '%s %j, if it counts ticks and drops requests',
    async (fault, expectedRules, acceptors) => {
      const rules = await violatedRules(`${prefix}-${acceptors}`, fault, slowNode(fault));
      expect(rules).not.toEqual([]);
      // This fault shrinks both quorums, and a slow node may show the second one first.
      const alsoAllowed = fault.startsWith('takes half') ? ['decision-has-quorum'] : [];
      expect([...expectedRules, ...alsoAllowed]).toEqual(expect.arrayContaining(rules));
    },
  );
});

it('the Multi-Paxos vectors fail a node that leads on after a rival [promise-kept]', async () => {
  const fault = 'counts its own vote for a later request after a refusal';
  expect(await violatedRules('multi-node-3', fault)).toEqual(['promise-kept']);
});

it('the Multi-Paxos vectors fail a node whose floor hides an undecided slot [progress]', async () => {
  const fault = 'puts its floor above its votes';
  expect(await violatedRules('multi-node-3', fault)).toEqual(['progress']);
});

it.each<[Fault, string]>([
  ['omits the slots below its last decision from its promise', 'promise-covers-slots'],
  ['does not merge its votes below its last decision', ADOPTION_RULE],
  ['does not store a no-op', 'promise-covers-slots'],
])('the Multi-Paxos vectors fail a node that %s [%s]', async (fault, rule) => {
  expect(await violatedRules('multi-node-3', fault)).toContain(rule);
});

describe('the colocated cases', () => {
  it.each(FILES.map((file) => [file.id, file] as const))(
    'of %s are histories of a correct cluster, whatever the node promises and votes for',
    (_id, file) => {
      const problemOf = historyChecker(file);
      const problems = file.groups
        .flatMap((group) => group.cases)
        .flatMap((line) => (problemOf(line) ? `${line}: ${problemOf(line)}` : []));
      expect(problems).toEqual([]);
    },
  );

  it.each([
    ['A2z Rx ?$1 a1:P$1[1y]', 'no run of the model'],
    ['A2z P2 ?promise(2) Rx ?$1 a1:P$1[1y]', 'no run of the model'],
    ['Rx ?$1 a1:P$1 ?$1x a1:V$1x A$1+1y', 'no run of the model'],
    ['Rx ?$1 A$1+1y a1:P$1 ?$1x a1:V$1x', 'has a vote for no awaited proposal'],
    ['Rx P$1+1', 'refers to no awaited ballot'],
  ])('could not include %s', (testCase, reason) => {
    const file = FILES.find(({ id }) => id === 'colocated/node-3')!;
    expect(historyChecker(file)(testCase)).toContain(reason);
  });
});
