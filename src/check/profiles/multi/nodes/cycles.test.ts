import { describe, expect, it } from 'vitest';
import { type RandomNumbers, randomBelow, randomSequence } from '../../../../base/random.js';
import { sampleSize } from '../../../../testing/sample.js';
import { logHeader } from '../../../../trace-generator/headers.js';
import { eventsOf } from '../../../../trace-generator/notation.js';
import { positionInTrace } from '../../../../trace/trace.js';
import type { TraceEvent, TraceHeader } from '../../../../trace/wire/wire.js';
import type { Trust } from '../../../evidence/types.js';
import { type CheckResult, checkNodeLogs } from '../../../pipeline.js';

const RUNS = sampleSize(30, 150);
const NODES = ['n1', 'n2', 'n3'];
const HEADER: TraceHeader = {
  ...logHeader('', ['propose', 'prepare', 'promise', 'accept', 'accepted', 'decided']),
  nodes: NODES.map((id) => ({ id, roles: ['leader', 'acceptor', 'learner'] })),
  order: 'per-node',
};

interface Step {
  readonly at: string;
  readonly kind: string;
  readonly slot: number;
  readonly ballot?: number;
}

/** Each node's steps, in the order of `NODES`. */
type Logs = readonly (readonly Step[])[];

function checkLogs(logs: Logs, trust: Trust): Promise<CheckResult> {
  const eventOf = (step: Step, i: number): TraceEvent =>
    ({
      ...step,
      i,
      ...(step.kind === 'promise' && { votes: [] }),
      ...(step.kind !== 'promise' && step.kind !== 'prepare' && { value: `v${step.slot}` }),
    }) as TraceEvent;
  const nodeLogs = logs.map((steps, index) => {
    const events = steps.map((step, i) => ({ event: eventOf(step, i), line: i + 2 }));
    const trace = { file: NODES[index]!, header: HEADER, headerLine: 1, events, warnings: [] };
    return { trace, open: null };
  });
  return checkNodeLogs(nodeLogs, trust);
}

/** Returns a correct run of one slot. Ballot 1 is abandoned, so ballot 2 needs its phase 1. */
function runOfSlot(slot: number, pickNode: () => string): Step[] {
  const leader = pickNode();
  const idleNode = pickNode();
  const voters = NODES.filter((at) => at !== idleNode || slot % 2 === 0);
  return [
    { at: leader, kind: 'propose', slot },
    { at: leader, kind: 'prepare', slot, ballot: 1 },
    { at: leader, kind: 'prepare', slot, ballot: 2 },
    ...voters.map((at) => ({ at, kind: 'promise', slot, ballot: 2 })),
    { at: leader, kind: 'accept', slot, ballot: 2 },
    ...voters.map((at) => ({ at, kind: 'accepted', slot, ballot: 2 })),
    { at: pickNode(), kind: 'decided', slot },
  ];
}

function interleave(random: RandomNumbers, runs: readonly (readonly Step[])[]): Step[] {
  const remaining = runs.map((steps) => [...steps]);
  const steps: Step[] = [];
  while (remaining.some(({ length }) => length > 0))
    steps.push(
      ...remaining[randomBelow(random, runs.length)]!.splice(0, 1 + randomBelow(random, 6)),
    );
  return steps;
}

/** Each slot is valid alone, but the nodes may disagree about the order of the slots' steps. */
function randomLogs(seed: number): Logs {
  const random = randomSequence(seed);
  const runs = Array.from({ length: 2 + (seed % 3) }, (_, index) =>
    runOfSlot(index + 1, () => NODES[randomBelow(random, NODES.length)]!),
  );
  return NODES.map((node) => interleave(random, runs).filter(({ at }) => at === node));
}

/** The kind and number of the same slot's steps that a step needs. */
const NEEDS: Readonly<Record<string, readonly [kind: string, count: number]>> = {
  promise: ['prepare', 2],
  accept: ['promise', 2],
  accepted: ['accept', 1],
  decided: ['accepted', 2],
};

/** The reference: tries every interleaving. */
function hasValidOrder(logs: Logs, positions = [0, 0, 0], visited = new Set<string>()): boolean {
  if (visited.has(positions.join())) return false;
  visited.add(positions.join());
  const taken = logs.flatMap((steps, node) => steps.slice(0, positions[node]));
  const countOf = (kind: string, slot: number): number =>
    taken.filter((step) => step.kind === kind && step.slot === slot).length;
  const isEnabled = ({ kind, slot }: Step): boolean => {
    const [neededKind, count] = NEEDS[kind] ?? [kind, 0];
    return countOf(neededKind, slot) >= count;
  };
  return (
    taken.length === logs.flat().length ||
    logs.some((steps, node) => {
      const next = steps[positions[node]!];
      const advanced = positions.map((position, other) => position + Number(other === node));
      return next !== undefined && isEnabled(next) && hasValidOrder(logs, advanced, visited);
    })
  );
}

describe('a cycle across slots', () => {
  const decidesEarly = (followers: string): Logs =>
    [
      `n1 propose slot=1; n1 prepare 1 slot=1; n1 accept 1 slot=1; n1 accepted 1 slot=1
      n1 decided slot=1; n1 propose slot=2; n1 prepare 1 slot=2; n1 accept 1 slot=2`,
      'n2 accepted 1 slot=2; n2 accepted 1 slot=1',
      followers,
    ].map((script) => eventsOf('multi', script) as Step[]);

  it('is reported at the decision that precedes its quorum [decision-has-quorum]', async () => {
    const logs = decidesEarly('n3 accepted 1 slot=2; n3 accepted 1 slot=1');
    const { verdict, first, trace, unexplained } = await checkLogs(logs, 'strict');
    expect([verdict, first?.rule]).toEqual(['unsafe', 'decision-has-quorum']);
    expect(positionInTrace(trace, first!.line)).toEqual({ file: 'n1', line: 6 });
    expect(unexplained.get(first!.line)!.map(({ file, line }) => `${file}:${line}`)).toEqual([
      'n2:3',
      'n2:2',
      'n1:9',
      'n1:6',
    ]);
  });

  it('is inconclusive if the late votes may repeat votes from before the traces', async () => {
    const result = await checkLogs(
      decidesEarly('n3 accepted 1 slot=2; n3 accepted 1 slot=1'),
      'log',
    );
    expect(result).toMatchObject({ verdict: 'inconclusive', findings: [] });
    expect(result.evidence!.gaps.map(({ kind }) => kind)).toEqual(['unresolved']);
  });

  it('does not exist if one follower votes in order', async () => {
    const result = await checkLogs(
      decidesEarly('n3 accepted 1 slot=1; n3 accepted 1 slot=2'),
      'strict',
    );
    expect(result.verdict).toBe('conforms');
  });

  it(
    `is found exactly if no interleaving is valid (${RUNS} runs of 2 to 4 slots)`,
    { tags: 'long', timeout: 60_000 },
    async () => {
      const outcomes = new Set<string | undefined>();
      for (let seed = 1; seed <= RUNS; seed++) {
        const logs = randomLogs(seed);
        const { verdict, first } = await checkLogs(logs, 'harness');
        const isValid = hasValidOrder(logs);
        expect([seed, verdict === 'conforms', first === undefined]).toEqual([
          seed,
          isValid,
          isValid,
        ]);
        outcomes.add(first?.rule);
      }
      expect([...outcomes]).toEqual(
        expect.arrayContaining([undefined, 'decision-has-quorum', 'accept-has-quorum']),
      );
    },
  );
});
