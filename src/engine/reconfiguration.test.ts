import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  RECONFIGURATION_MUTANTS,
  reconfigurationWith,
} from '../../model/mutants/reconfiguration-mutants.js';
import { propertiesOf } from '../../model/properties/invariants.js';
import { reconfiguration } from '../../model/reconfiguration.js';
import type { Synod, Transition } from '../../model/synod.js';
import { initialCluster, successors } from '../../model/synod.js';
import { below, randomSequence } from '../base/random.js';
import { check, readTraces, writeTrace } from '../index.js';
import { traceOfExplored } from '../trace/from-explored.js';
import type { RunLike } from '../trace/from-run.js';
import { explore } from './engine.js';
import { explore as toy } from './toy.js';

const SLOW = process.env.PAXCHECK_SLOW !== undefined;

/** A shortest run to two values in a slot. No other invariant is looked at, for that takes longer than the search. */
const disagreementIn = (protocol: Synod): RunLike =>
  explore(protocol, { properties: [], sweep: false }).properties.find(
    ({ name }) => name === 'Agreement',
  )!.run!;

/** What `paxcheck check` says of the run. */
async function verdictOf(protocol: Synod, run: RunLike): Promise<string> {
  const [header, ...events] = traceOfExplored(protocol, run);
  for await (const trace of readTraces(writeTrace(header, events), 'run.ndjson'))
    return check(trace).verdict;
  return 'nothing was read';
}

describe('a log that decides about its own members', () => {
  it.runIf(process.env.PAXCHECK_SLOW)(
    'is safe: one member takes the place of another (A=2 B=2, 2 slots, V=2)',
    () => {
      const { distinct, verdict, properties } = explore(reconfiguration(2, 2, 2, 2));
      expect([distinct, verdict, properties.every(({ holds }) => holds)]).toEqual([
        6_457,
        'conforms',
        true,
      ]);
    },
    60_000,
  );

  it('conforms as a log, too, in random runs, where members change in some (A=3 B=2, 3 slots, V=2)', async () => {
    const protocol = reconfiguration(3, 2, 3, 2);
    const next = randomSequence(7);
    let changes = 0;
    for (let run = 0; run < 30; run++) {
      const start = initialCluster(protocol);
      const transitions: Transition[] = [];
      for (let cluster = start, step = 0; step < 50; step++) {
        const ways = successors(protocol, cluster).filter(
          (way) => JSON.stringify(way.next) !== JSON.stringify(cluster),
        );
        if (ways.length === 0) break;
        transitions.push(ways[below(next, ways.length)]!);
        cluster = transitions.at(-1)!.next;
      }
      expect(await verdictOf(protocol, { start, transitions })).toBe('conforms');
      if (
        traceOfExplored(protocol, { start, transitions }).some(
          (line) => 'members' in line && line.members.includes('a3'),
        )
      )
        changes++;
    }
    expect(changes).toBeGreaterThan(5);
  }, 60_000);

  it('with a window of two, two slots are open at first, and the third once the first is decided', () => {
    const protocol = reconfiguration(2, 1, 3, 2, { window: 2 });
    const quorumsAfter = (votes: readonly { ballot: number; value: number }[]) =>
      [0, 2, 4].map(
        (value) =>
          protocol.quorums.inForce!(
            { accepts: votes, histories: [{ votes }, { votes: [] }] },
            value,
          ).phase2,
      );
    expect(quorumsAfter([])).toEqual([[0b01], [0b01], []]);
    expect(quorumsAfter([{ ballot: 1, value: 1 }])).toEqual([[0b01], [0b01], [0b10]]);
    expect(explore(protocol).verdict).toBe('conforms');
  });

  it.runIf(SLOW)(
    'has the same states for the toy',
    () => {
      const protocol = reconfiguration(2, 2, 2, 2);
      expect(
        toy(
          protocol,
          propertiesOf(protocol).filter(({ kind }) => kind !== 'possibility'),
        ),
      ).toMatchObject({ distinct: 6_457, shortest: new Map() });
    },
    300_000,
  );
});

describe('what becomes of each bug of reconfiguration (A=2 B=2, 2 slots, V=2)', () => {
  const { searches } = JSON.parse(
    readFileSync(new URL('../../spec/results.json', import.meta.url), 'utf8'),
  ) as { searches: { id: string; bounds: number[]; breaks: { Agreement: number } }[] };
  const lengthOf = (id: string, bounds: string): number =>
    searches.find((search) => search.id === id && search.bounds.join() === bounds)!.breaks
      .Agreement;
  const mutant = (id: string) => RECONFIGURATION_MUTANTS.find((one) => one.id === id)!;

  it.each(RECONFIGURATION_MUTANTS.map(({ id }) => ({ id, length: lengthOf(id, '2,2,2,2') })))(
    '$id loses agreement after $length actions, and the log of the run is unsafe',
    async ({ id, length }) => {
      const protocol = reconfigurationWith(mutant(id), 2, 2, 2, 2);
      const run = disagreementIn(protocol);
      expect([run.transitions.length, await verdictOf(protocol, run)]).toEqual([length, 'unsafe']);
    },
    60_000,
  );

  it.runIf(SLOW)(
    'R1 does so where {a1, a2, a3} become {a3, a4, a5}',
    () =>
      expect(disagreementIn(reconfigurationWith(mutant('R1'), 5, 2, 1, 2)).transitions.length).toBe(
        lengthOf('R1', '5,2,1,2'),
      ),
    300_000,
  );
});
