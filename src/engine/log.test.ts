import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { log } from '../../model/log.js';
import { LOG_MUTANTS, logWith } from '../../model/mutants/log-mutants.js';
import { PROPERTIES, propertiesOf } from '../../model/properties/invariants.js';
import type { Synod } from '../../model/synod.js';
import { initialCluster, successors } from '../../model/synod.js';
import { below, randomSequence } from '../base/random.js';
import { check, readTraces, traceOfRun, writeTrace } from '../index.js';
import type { RunLike } from '../trace/from-run.js';
import { explore } from './engine.js';
import { walk } from './random-walk.js';
import { explore as toy } from './toy.js';

const mutant = (id: string) => LOG_MUTANTS.find((one) => one.id === id)!;
const lengthsIn = (protocol: Synod): Map<string, number> =>
  new Map(
    explore(protocol, { symmetry: 'none', exhaust: true }).properties.flatMap(({ name, run }) =>
      run === undefined ? [] : [[name, run.transitions.length]],
    ),
  );

const SLOW = process.env.PAXCHECK_SLOW !== undefined;

/** What `paxcheck check` says of the run. */
async function verdictOf(protocol: Synod, run: RunLike): Promise<string> {
  const [header, ...events] = traceOfRun(protocol, run);
  for await (const trace of readTraces(writeTrace(header, events), 'run.ndjson'))
    return check(trace).verdict;
  return 'nothing was read';
}

describe('logs: how many states there are', () => {
  it('two slots with one promise for both, counted by others (A=3 B=2 V=2): 661,073', () => {
    const { distinct, verdict, properties } = explore(log(3, 2, 2, 2), { symmetry: 'none' });
    expect([distinct, verdict, properties.every(({ holds }) => holds)]).toEqual([
      661_073,
      'conforms',
      true,
    ]);
  });

  // Nobody has promised, or no quorum has; or one has, and in each slot nothing is proposed, or one value, for which any set voted.
  it.each([
    [3, 2, 2, 4],
    [3, 3, 1, 4],
    [4, 2, 1, 5],
    [2, 3, 2, 1],
  ] as const)(
    'one ballot, as a formula says (A=%i, %i slots, V=%i)',
    (acceptors, slots, values, quorums) => {
      const expected =
        1 + (2 ** acceptors - quorums) + quorums * (1 + values * 2 ** acceptors) ** slots;
      expect(explore(log(acceptors, 1, slots, values), { symmetry: 'none' }).distinct).toBe(
        expected,
      );
    },
  );

  it('names may be exchanged: of acceptors, and of values within a slot', () => {
    const { merged, distinct } = explore(log(3, 2, 2, 2));
    expect([merged, distinct]).toEqual([{ acceptors: true, values: true }, 30_261]);
  });

  it.runIf(SLOW)('three ballots (A=3 B=3, 2 slots, V=2), up to renaming: 12,049,737', () => {
    expect(explore(log(3, 3, 2, 2))).toMatchObject({ distinct: 12_049_737, verdict: 'conforms' });
  });
});

describe('logs: the packed engine and the toy find the same, after as many actions', () => {
  // What was trimmed and voted for again makes many states.
  const ids = [undefined, ...LOG_MUTANTS.map(({ id }) => id)].filter(
    (id) => SLOW || id === undefined || id === 'M9',
  );
  it.each(ids)(
    '%s (A=1 B=2, 2 slots, V=2)',
    (id) => {
      const protocol = id === undefined ? log(1, 2, 2, 2) : logWith(mutant(id), 1, 2, 2, 2);
      const { distinct, shortest } = toy(
        protocol,
        propertiesOf(protocol).filter(({ kind }) => kind !== 'possibility'),
      );
      expect(explore(protocol, { symmetry: 'none', exhaust: true }).distinct).toBe(distinct);
      expect(lengthsIn(protocol)).toEqual(shortest);
    },
    60_000,
  );
});

describe('logs: what becomes of each bug (A=3 B=2, 2 slots, V=2)', () => {
  const { rows } = JSON.parse(
    readFileSync(new URL('../../spec/tla/results.json', import.meta.url), 'utf8'),
  ) as { rows: { name: string; tlc?: { length: number } }[] };
  const lengths = LOG_MUTANTS.filter(({ breaks }) => breaks !== 'nothing').map(({ id }) => ({
    id,
    length: rows.find(({ name }) => name === `Log ${id} (3,2,2,2)`)!.tlc!.length,
  }));

  it.runIf(SLOW)('who trims and says so is safe', () =>
    expect(explore(logWith(mutant('H12'), 3, 2, 2, 1)).verdict).toBe('conforms'),
  );

  it.each(lengths.filter(({ id }) => SLOW || ['M3', 'M8', 'M9'].includes(id)))(
    '$id loses agreement after $length actions, as TLC says, and the log of the run is unsafe',
    async ({ id, length }) => {
      const protocol = logWith(mutant(id), 3, 2, 2, 2);
      const { properties } = explore(protocol, { properties: [] });
      expect(properties.map(({ name, run }) => [name, run?.transitions.length])).toEqual([
        ['Agreement', length],
      ]);
      expect(await verdictOf(protocol, properties[0]!.run!)).toBe('unsafe');
    },
  );

  it('one decision keeps what a mutant breaks: with a single slot none of these is unsafe', () => {
    for (const one of LOG_MUTANTS.filter(({ id }) => !['M1', 'M7', 'M8'].includes(id)))
      expect(explore(logWith(one, 3, 2, 1, 2)).verdict, one.id).toBe('conforms');
  });
});

it('random runs of the reference conform as logs (A=3 B=3, 3 slots, V=2)', async () => {
  const protocol = log(3, 3, 3, 2);
  const next = randomSequence(7);
  for (let run = 0; run < (SLOW ? 30 : 10); run++) {
    const start = initialCluster(protocol);
    const transitions = [];
    for (let cluster = start, step = 0; step < 60; step++) {
      const ways = successors(protocol, cluster).filter(
        (way) => way.next !== cluster && JSON.stringify(way.next) !== JSON.stringify(cluster),
      );
      if (ways.length === 0) break;
      const way = ways[below(next, ways.length)]!;
      transitions.push(way);
      cluster = way.next;
    }
    expect(await verdictOf(protocol, { start, transitions })).toBe('conforms');
  }
});

it('random runs find what is broken, and look at the same properties', () => {
  const { verdict, properties } = walk(logWith(mutant('M3'), 3, 2, 2, 2), {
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

it('a property of one decision is asked of every slot, and each has a name of its own', () => {
  const wanted = PROPERTIES.filter(({ name }) => name === 'VotesSafe');
  expect(
    explore(logWith(mutant('M9'), 3, 2, 2, 2), { properties: wanted }).properties.map(
      ({ name, holds }) => [name, holds],
    ),
  ).toEqual([
    ['VotesSafe', false],
    ['Agreement', false],
  ]);
  expect(propertiesOf(log(2, 1, 2, 1)).map(({ name }) => name)).toEqual(
    PROPERTIES.map(({ name }) => name),
  );
});
