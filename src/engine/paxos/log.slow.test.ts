import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { log } from '../../../model/log.js';
import { LOG_MUTANTS, logWith } from '../../../model/mutants/log-mutants.js';
import { PROPERTIES, propertiesOf } from '../../../model/properties/invariants.js';
import { type Synod, initialCluster, successors } from '../../../model/synod.js';
import { randomBelow, randomSequence } from '../../base/random.js';
import { check, readTraces, traceOfRun, writeTrace } from '../../index.js';
import type { RunLike } from '../../trace/from-run.js';
import { explore as exploreReference } from '../reference-explorer.js';
import { walk } from '../testing/walk.js';
import { explore } from './engine.js';

const findMutant = (id: string) => LOG_MUTANTS.find((candidate) => candidate.id === id)!;
const counterexampleLengths = (protocol: Synod): Map<string, number> =>
  new Map(
    explore(protocol, { symmetry: 'none', exhaust: true }).properties.flatMap(({ name, run }) =>
      run === undefined ? [] : [[name, run.transitions.length]],
    ),
  );

/** Returns the verdict of `paxcheck check` on the trace of the run. */
async function verdictOf(protocol: Synod, run: RunLike): Promise<string> {
  const [header, ...events] = traceOfRun(protocol, run);
  for await (const trace of readTraces(writeTrace(header, events), 'run.ndjson'))
    return check(trace).verdict;
  return 'nothing was read';
}

describe('replicated log: state counts', () => {
  it('two slots with a shared promise have the independently counted 661,073 states (A=3 B=2 V=2)', () => {
    const { distinct, verdict, properties } = explore(log(3, 2, 2, 2), { symmetry: 'none' });
    expect([distinct, verdict, properties.every(({ holds }) => holds)]).toEqual([
      661_073,
      'conforms',
      true,
    ]);
  });

  // The expected number of states comes from a formula with two cases. Either no quorum has
  // promised yet, or a quorum has promised and each slot holds no proposal or one value with any
  // set of voters.
  it.each([
    [3, 2, 2, 4],
    [3, 3, 1, 4],
    [4, 2, 1, 5],
    [2, 3, 2, 1],
  ] as const)(
    'one ballot matches the closed-form count (A=%i, %i slots, V=%i)',
    (acceptors, slots, values, quorumCount) => {
      const expected =
        1 + (2 ** acceptors - quorumCount) + quorumCount * (1 + values * 2 ** acceptors) ** slots;
      expect(explore(log(acceptors, 1, slots, values), { symmetry: 'none' }).distinct).toBe(
        expected,
      );
    },
  );

  it('symmetry reduction applies to acceptors, and to values within a slot', () => {
    const { merged, distinct } = explore(log(3, 2, 2, 2));
    expect([merged, distinct]).toEqual([{ acceptors: true, values: true }, 30_261]);
  });

  it('three ballots have 12,049,737 states up to symmetry (A=3 B=3, 2 slots, V=2)', () => {
    expect(explore(log(3, 3, 2, 2))).toMatchObject({ distinct: 12_049_737, verdict: 'conforms' });
  });
});

describe('replicated log: the engine and the reference implementation agree', () => {
  const ids = [undefined, ...LOG_MUTANTS.map(({ id }) => id)];
  it.each(ids)(
    'finds the same states and counterexample lengths: %s (A=1 B=2, 2 slots, V=2)',
    (id) => {
      const protocol = id === undefined ? log(1, 2, 2, 2) : logWith(findMutant(id), 1, 2, 2, 2);
      const { distinct, shortestLengths } = exploreReference(
        protocol,
        propertiesOf(protocol).filter(({ kind }) => kind !== 'possibility'),
      );
      expect(explore(protocol, { symmetry: 'none', exhaust: true }).distinct).toBe(distinct);
      expect(counterexampleLengths(protocol)).toEqual(shortestLengths);
    },
  );
});

describe('replicated log mutants (A=3 B=2, 2 slots, V=2)', () => {
  const { rows } = JSON.parse(
    readFileSync(new URL('../../../spec/tla/results.json', import.meta.url), 'utf8'),
  ) as { rows: { name: string; tlc?: { length: number } }[] };
  const lengths = LOG_MUTANTS.filter(({ breaks }) => breaks !== 'nothing').map(({ id }) => ({
    id,
    length: rows.find(({ name }) => name === `Log ${id} (3,2,2,2)`)!.tlc!.length,
  }));

  it('an acceptor that trims its log and reports the trim point is safe', () =>
    expect(explore(logWith(findMutant('H12'), 3, 2, 2, 1)).verdict).toBe('conforms'));

  it.each(lengths)(
    '$id violates agreement after $length actions, as in TLC, and its trace is unsafe',
    async ({ id, length }) => {
      const protocol = logWith(findMutant(id), 3, 2, 2, 2);
      const { properties } = explore(protocol, { properties: [] });
      expect(properties.map(({ name, run }) => [name, run?.transitions.length])).toEqual([
        ['Agreement', length],
      ]);
      expect(await verdictOf(protocol, properties[0]!.run!)).toBe('unsafe');
    },
  );

  it('mutants other than M1, M7 and M8 are safe with a single slot', () => {
    for (const candidate of LOG_MUTANTS.filter(({ id }) => !['M1', 'M7', 'M8'].includes(id)))
      expect(explore(logWith(candidate, 3, 2, 1, 2)).verdict, candidate.id).toBe('conforms');
  });
});

it('random runs of the reference replicated log give conforming traces (A=3 B=3, 3 slots, V=2)', async () => {
  const protocol = log(3, 3, 3, 2);
  const random = randomSequence(7);
  for (let run = 0; run < 30; run++) {
    const start = initialCluster(protocol);
    const transitions = [];
    for (let cluster = start, step = 0; step < 60; step++) {
      const steps = successors(protocol, cluster).filter(
        (transition) =>
          transition.next !== cluster &&
          JSON.stringify(transition.next) !== JSON.stringify(cluster),
      );
      if (steps.length === 0) break;
      const transition = steps[randomBelow(random, steps.length)]!;
      transitions.push(transition);
      cluster = transition.next;
    }
    expect(await verdictOf(protocol, { start, transitions })).toBe('conforms');
  }
});

it('random walks find the agreement violation of mutant M3 when given the single-decree properties', () => {
  const { verdict, properties } = walk(logWith(findMutant('M3'), 3, 2, 2, 2), {
    runs: 3000,
    depth: 40,
    seed: 1,
    properties: PROPERTIES,
  });
  expect([verdict, properties.find(({ name }) => name === 'Agreement')?.holds]).toEqual([
    'unsafe',
    false,
  ]);
});

it('a single-decree property is checked in every slot and keeps its name', () => {
  const requestedProperties = PROPERTIES.filter(({ name }) => name === 'VotesSafe');
  expect(
    explore(logWith(findMutant('M9'), 3, 2, 2, 2), {
      properties: requestedProperties,
    }).properties.map(({ name, holds }) => [name, holds]),
  ).toEqual([
    ['VotesSafe', false],
    ['Agreement', false],
  ]);
  expect(propertiesOf(log(2, 1, 2, 1)).map(({ name }) => name)).toEqual(
    PROPERTIES.map(({ name }) => name),
  );
});
