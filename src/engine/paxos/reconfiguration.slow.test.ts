import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import {
  RECONFIGURATION_MUTANTS,
  reconfigurationWith,
} from '../../../model/mutants/reconfiguration-mutants.js';
import { propertiesOf } from '../../../model/properties/invariants.js';
import { reconfiguration } from '../../../model/reconfiguration.js';
import { type Synod, type Transition, initialCluster, successors } from '../../../model/synod.js';
import { randomBelow, randomSequence } from '../../base/random.js';
import { check, readTraces, writeTrace } from '../../index.js';
import { traceOfExploredRun } from '../../trace/from-explored.js';
import type { RunLike } from '../../trace/from-run.js';
import { explore as exploreReference } from '../reference-explorer.js';
import { explore } from './engine.js';

/** Returns a shortest run that chooses two values in a slot. */
const findAgreementViolation = (protocol: Synod): RunLike =>
  explore(protocol, { properties: [], sweep: false }).properties.find(
    ({ name }) => name === 'Agreement',
  )!.run!;

/** Returns the verdict of `paxcheck check` on the trace of the run. */
async function verdictOf(protocol: Synod, run: RunLike): Promise<string> {
  const [header, ...events] = traceOfExploredRun(protocol, run);
  for await (const trace of readTraces(writeTrace(header, events), 'run.ndjson'))
    return check(trace).verdict;
  return 'nothing was read';
}

describe('a replicated log with reconfiguration', () => {
  it('is safe when one member replaces another (A=2 B=2, 2 slots, V=2)', () => {
    const { distinct, verdict, properties } = explore(reconfiguration(2, 2, 2, 2));
    expect([distinct, verdict, properties.every(({ holds }) => holds)]).toEqual([
      6_457,
      'conforms',
      true,
    ]);
  });

  it('gives conforming traces in random runs, some with membership changes (A=3 B=2, 3 slots, V=2)', async () => {
    const protocol = reconfiguration(3, 2, 3, 2);
    const random = randomSequence(7);
    let runsWithChanges = 0;
    for (let run = 0; run < 30; run++) {
      const start = initialCluster(protocol);
      const transitions: Transition[] = [];
      for (let cluster = start, step = 0; step < 50; step++) {
        const steps = successors(protocol, cluster).filter(
          (transition) => JSON.stringify(transition.next) !== JSON.stringify(cluster),
        );
        if (steps.length === 0) break;
        transitions.push(steps[randomBelow(random, steps.length)]!);
        cluster = transitions.at(-1)!.next;
      }
      expect(await verdictOf(protocol, { start, transitions })).toBe('conforms');
      if (
        traceOfExploredRun(protocol, { start, transitions }).some(
          (line) => 'members' in line && line.members.includes('a3'),
        )
      )
        runsWithChanges++;
    }
    expect(runsWithChanges).toBeGreaterThan(5);
  });

  it('with a window of two, two slots are open at first, and the third once the first is decided', () => {
    const protocol = reconfiguration(2, 1, 3, 2, { windowSlots: 2 });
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

  it('has the same number of states in the reference implementation', () => {
    const protocol = reconfiguration(2, 2, 2, 2);
    expect(
      exploreReference(
        protocol,
        propertiesOf(protocol).filter(({ kind }) => kind !== 'possibility'),
      ),
    ).toMatchObject({ distinct: 6_457, shortestLengths: new Map() });
  });
});

describe('reconfiguration mutants (A=2 B=2, 2 slots, V=2)', () => {
  const { searches } = JSON.parse(
    readFileSync(new URL('../../../spec/results.json', import.meta.url), 'utf8'),
  ) as { searches: { id: string; bounds: number[]; breaks: { Agreement: number } }[] };
  const recordedLength = (id: string, bounds: string): number =>
    searches.find((search) => search.id === id && search.bounds.join() === bounds)!.breaks
      .Agreement;
  const findMutant = (id: string) =>
    RECONFIGURATION_MUTANTS.find((candidate) => candidate.id === id)!;

  it.each(RECONFIGURATION_MUTANTS.map(({ id }) => ({ id, length: recordedLength(id, '2,2,2,2') })))(
    '$id violates agreement after $length actions, and its trace is unsafe',
    async ({ id, length }) => {
      const protocol = reconfigurationWith(findMutant(id), 2, 2, 2, 2);
      const run = findAgreementViolation(protocol);
      expect([run.transitions.length, await verdictOf(protocol, run)]).toEqual([length, 'unsafe']);
    },
  );

  it.each(RECONFIGURATION_MUTANTS)(
    '$id has the states and shortest counterexamples of the reference implementation (B=1, 3 slots)',
    (mutant) => {
      const protocol = reconfigurationWith(mutant, 2, 1, 3, 2);
      const invariants = propertiesOf(protocol).filter(({ kind }) => kind !== 'possibility');
      const { distinct, depth, transitions, properties } = explore(protocol, { exhaust: true });
      const shortestLengths = new Map(
        properties.flatMap(({ name, run }) =>
          run ? [[name, run.transitions.length] as const] : [],
        ),
      );
      expect({ distinct, depth, transitions, shortestLengths }).toEqual(
        exploreReference(protocol, invariants),
      );
    },
  );

  it(
    'R1 violates agreement when {a1, a2, a3} is replaced by {a3, a4, a5}',
    () =>
      expect(
        findAgreementViolation(reconfigurationWith(findMutant('R1'), 5, 2, 1, 2)).transitions
          .length,
      ).toBe(recordedLength('R1', '5,2,1,2')),
    300_000,
  );
});
