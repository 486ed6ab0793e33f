import { expect, it } from 'vitest';
import {
  type MembershipAction,
  type MembershipBounds,
  type MembershipState,
  membershipCluster,
} from '../../model/whole-log/membership-cluster.js';
import { MEMBERSHIP_MUTANTS } from '../../model/whole-log/membership-mutants.js';
import { randomBelow, randomSequence } from '../base/random.js';
import { type ProtocolRun, exploreProtocol } from '../engine/general/protocol.js';
import { check, readTraces } from '../index.js';
import { traceOfMembershipRun } from './from-membership-run.js';

type Run = ProtocolRun<MembershipState, MembershipAction>;

async function checkRun(
  run: Run,
  { activation }: MembershipBounds,
): Promise<ReturnType<typeof check>> {
  const lines = traceOfMembershipRun(run, { activation, id: 'run' });
  for await (const trace of readTraces(lines.map((line) => JSON.stringify(line)).join('\n'), 'run'))
    return check(trace);
  throw new Error('no trace');
}

/** Elections are rare and votes frequent, so that most runs commit several changes. */
const WEIGHTED_KINDS = [
  'elect',
  'append',
  'append',
  'activate',
  'activate',
  'commit',
  'commit',
  'commit',
  'vote',
  'vote',
  'vote',
  'vote',
];

function randomRun(bounds: MembershipBounds, random: ReturnType<typeof randomSequence>): Run {
  const { initial, next } = membershipCluster(bounds);
  const transitions = [];
  for (let state = initial, attempt = 0; attempt < 100; attempt++) {
    const kind = WEIGHTED_KINDS[randomBelow(random, WEIGHTED_KINDS.length)];
    const steps = next(state).filter(({ action }) => action[0]!.kind === kind);
    if (steps.length === 0) continue;
    transitions.push(steps[randomBelow(random, steps.length)]!);
    state = transitions.at(-1)!.next;
  }
  return { start: initial, transitions };
}

const RUN_COUNT = 100;

it.each([
  { activation: 'append', changes: 'single' },
  { activation: 'append', changes: 'any' },
  { activation: 'commit', changes: 'single' },
  { activation: 'commit', changes: 'any' },
  { activation: 'stop-sign', changes: 'any' },
] as const)(
  `runs of the reference model conform (A=4, %j, ${RUN_COUNT} random runs)`,
  async (design) => {
    const random = randomSequence(42);
    let runsWithChosenChange = 0;
    for (let index = 0; index < RUN_COUNT; index++) {
      const bounds = { ...design, acceptors: 4, members: 3 + (index % 2), ballots: 12, length: 8 };
      const run = randomRun(bounds, random);
      if (run.transitions.length === 0) continue;
      const { verdict, findings } = await checkRun(run, bounds);
      expect([index, verdict, findings]).toEqual([index, 'conforms', []]);
      const { nodes, chosen } = run.transitions.at(-1)!.next;
      if (
        nodes.some(({ configurations }) => (configurations[1]?.from ?? Infinity) <= chosen.length)
      )
        runsWithChosenChange++;
    }
    expect(runsWithChosenChange).toBeGreaterThan(RUN_COUNT / 3);
  },
);

it.each(MEMBERSHIP_MUTANTS)(
  'the mutant without $id violates that rule first, and then agreement',
  async ({ id, bounds }) => {
    const { properties } = exploreProtocol(membershipCluster(bounds));
    const run = properties.find(({ name }) => name === 'Agreement')!.run!;
    const { verdict, findings } = await checkRun(run, bounds);
    const rules = findings.map(({ rule }) => rule);
    expect([verdict, rules[0], rules.includes('agreement')]).toEqual(['unsafe', id, true]);
  },
);
