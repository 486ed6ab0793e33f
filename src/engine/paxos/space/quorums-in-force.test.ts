import { describe, expect, it } from 'vitest';
import { RECONFIGURATION_MUTANTS } from '../../../../model/mutants/reconfiguration-mutants.js';
import { propertiesOf } from '../../../../model/properties/invariants.js';
import { reconfiguration, reconfiguringLeader } from '../../../../model/reconfiguration.js';
import {
  type Cluster,
  type Synod,
  actionsOf,
  initialCluster,
  isEnabled,
  take,
} from '../../../../model/synod.js';
import { randomBelow, randomSequence } from '../../../base/random.js';
import {
  createCombinedCheck,
  createStateCheck,
  isInCombinedCheck,
} from '../invariants/invariants.js';
import { buildStateSpace, encodeCluster } from './space.js';

/** Yields the states of seeded random runs, each of which ends when no step changes the state. */
function* statesOfRandomRuns(protocol: Synod, runs: number): Generator<Cluster> {
  const random = randomSequence(1);
  for (let run = 0; run < runs; run++) {
    let cluster = initialCluster(protocol);
    for (let untried = actionsOf(protocol); untried.length > 0;) {
      const [action] = untried.splice(randomBelow(random, untried.length), 1);
      if (!isEnabled(protocol, cluster, action!)) continue;
      const { next } = take(protocol, cluster, action!);
      if (JSON.stringify(next) === JSON.stringify(cluster)) continue;
      yield (cluster = next);
      untried = actionsOf(protocol);
    }
  }
}

/** Returns the guards and properties on which the packed engine and the model disagree. */
function mismatchesWithModel(protocol: Synod, runs = 8): string[] {
  const space = buildStateSpace(protocol, 'none', []);
  const checks = propertiesOf(protocol).flatMap((property) =>
    property.kind === 'step' ? [] : [{ property, check: createStateCheck(space, property) }],
  );
  const combinedCheck = createCombinedCheck(space);
  const mismatches = new Set<string>();
  for (const cluster of statesOfRandomRuns(protocol, runs)) {
    const { sentMessages, rows } = encodeCluster(space, cluster)!;
    const passesCombinedCheck = combinedCheck(sentMessages, {
      votes: rows.map((row, acceptor) => space.tables[acceptor]!.votes[row]!),
      settled: rows.map((row, acceptor) => space.tables[acceptor]!.settled[row]!),
    });
    for (const { property, check } of checks) {
      const holds = property.holds(protocol, cluster);
      if (check(sentMessages, rows) !== holds) mismatches.add(property.name);
      if (passesCombinedCheck && !holds && isInCombinedCheck(space, property))
        mismatches.add(`${property.name} in the combined check`);
    }
    for (const { ballot, value } of space.inputs.proposals) {
      const isAllowed = (space.leader.allowedValues(ballot, sentMessages, rows) >> value) & 1;
      if ((isAllowed === 1) !== isEnabled(protocol, cluster, { kind: 'accept', ballot, value }))
        mismatches.add(`accept(${ballot}, ${value})`);
    }
  }
  return [...mismatches];
}

describe('guards and properties under reconfiguration match the model in random runs', () => {
  it('with overlapping members (A=3 B=2, 2 slots, V=2)', { tags: 'long' }, () => {
    const protocol = reconfiguration(3, 2, 2, 2);
    expect(buildStateSpace(protocol, 'none', []).leader.quorumsInForce).not.toBeNull();
    expect(mismatchesWithModel(protocol)).toEqual([]);
  });

  it('with a window of two (A=2 B=1, 4 slots, V=2)', { tags: 'long' }, () => {
    expect(mismatchesWithModel(reconfiguration(2, 1, 4, 2, { windowSlots: 2 }))).toEqual([]);
  });

  it.each(RECONFIGURATION_MUTANTS)(
    'with mutant $id (A=2 B=2, 2 slots, V=2)',
    { tags: 'long' },
    ({ parts }) => {
      expect(mismatchesWithModel(reconfiguration(2, 2, 2, 2, parts))).toEqual([]);
    },
  );

  it('with a copy of the quorums whose inForce is replaced', { tags: 'long' }, () => {
    const protocol = reconfiguration(2, 2, 2, 2);
    const inForce = protocol.quorums.inForce!;
    const quorums: Synod['quorums'] = {
      ...protocol.quorums,
      inForce: (observed) => inForce(observed, 0),
    };
    expect(mismatchesWithModel({ ...protocol, quorums })).toEqual([]);
  });

  it('with a condition that keeps its name but reads other slots', () => {
    const conjunct = reconfiguringLeader.mayAccept['accept-has-quorum']!;
    const leader: Synod['leader'] = {
      ...reconfiguringLeader,
      mayAccept: {
        ...reconfiguringLeader.mayAccept,
        'accept-has-quorum': {
          ...conjunct,
          holds: (context) => conjunct.holds(context) && context.log!.heard.flat().length < 4,
        },
      },
    };
    expect(mismatchesWithModel(reconfiguration(2, 2, 2, 2, { leader }))).toEqual([]);
  });
});
