import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { AcceptorMachine, Step } from '../../../model/acceptor.js';
import { propertiesOf } from '../../../model/properties/invariants.js';
import type { ProposalContext } from '../../../model/leader.js';
import { referenceLeader } from '../../../model/leader.js';
import { synodWith } from '../../../model/mutants/mutant.js';
import { logMutantNamed, logWith } from '../../../model/mutants/log-mutants.js';
import { MUTANTS, mutantNamed } from '../../../model/mutants/mutants.js';
import { flexible, grid, setsOfSize } from '../../../model/quorum.js';
import type { Cluster, Synod } from '../../../model/synod.js';
import { initialCluster, successors, synod } from '../../../model/synod.js';
import type { Reply } from '../../../model/words.js';
import { allHold, checkOf, isAnsweredTogether, mark, noMarks } from './invariants.js';
import { inAtLeast, inSomeQuorum } from './masks.js';
import { blockOf, firstEntry, placeOf } from '../space/blocks.js';
import type { Place, Space } from '../space/space.js';
import { decode, encode, spaceOf } from '../space/space.js';

function* allStates(protocol: Synod): Generator<Cluster> {
  const seen = new Set([JSON.stringify(initialCluster(protocol))]);
  const queue = [initialCluster(protocol)];
  for (let at = 0; at < queue.length; at++) {
    yield queue[at]!;
    for (const { next } of successors(protocol, queue[at]!)) {
      const key = JSON.stringify(next);
      if (!seen.has(key)) {
        seen.add(key);
        queue.push(next);
      }
    }
  }
}

function entriesOf({ blocks, inputs }: Space, { sent, rows }: Place): Int32Array {
  const block = blockOf(blocks, sent >>> inputs.ballots);
  return rows.map((row, a) => firstEntry(blocks, a, block) + placeOf(blocks, a, block, row));
}

/** How often each property is false in a reachable state; every check is compared with its definition on the way. */
function disagreements(protocol: Synod): { different: string[]; broken: Set<string> } {
  const space = spaceOf(protocol, 'none', []);
  const properties = propertiesOf(protocol).filter((property) => property.kind !== 'step');
  const checks = properties.map((property) => ({ property, check: checkOf(space, property) }));
  const together = allHold(space);
  const different: string[] = [];
  const broken = new Set<string>();
  for (const cluster of allStates(protocol)) {
    const packed = encode(space, cluster)!;
    if (JSON.stringify(decode(space, packed.sent, packed.rows)) !== JSON.stringify(cluster))
      different.push(`decoding of ${JSON.stringify(cluster)}`);
    const joint = properties.filter((property) => isAnsweredTogether(space, property));
    const answer = joint.every((property) => property.holds(protocol, cluster));
    // With a learner of its own the protocol keeps Agreement and Validity for itself; the votes may break them all the same.
    if (
      together(packed.sent, mark(space, entriesOf(space, packed), noMarks(space))) !== answer &&
      joint.length === 6
    )
      different.push(`all at once at ${JSON.stringify(cluster)}`);
    for (const { property, check } of checks) {
      const holds = property.holds(protocol, cluster);
      if (!holds) broken.add(property.name);
      if (check(packed.sent, packed.rows) !== holds)
        different.push(`${property.name} at ${JSON.stringify(cluster)}`);
    }
  }
  return { different, broken };
}

/** With two acceptors these reach the most states. The second half is for the slow tests. */
const LARGE = [
  'A5',
  'A13',
  'D3',
  'D4',
  'A21',
  'P11',
  ...(process.env.PAXCHECK_SLOW ? [] : ['P9', 'A2', 'P10', 'P8', 'H4', 'A3']),
];

describe('checks on packed states equal their definitions, state by state', () => {
  it.each(
    MUTANTS.filter(
      ({ id }, at) =>
        !LARGE.includes(id) && (process.env.PAXCHECK_SLOW !== undefined || at % 2 === 0),
    ).map(({ id }) => id),
  )('%s (A=2 B=2 V=2)', (id) => {
    expect(disagreements(synodWith(mutantNamed(id)!, 2, 2, 2)).different).toEqual([]);
  });

  it.each(LARGE)('%s (A=1 B=2 V=2)', (id) => {
    expect(disagreements(synodWith(mutantNamed(id)!, 1, 2, 2)).different).toEqual([]);
  });

  it.each([
    ['M1', 1, 2, 2, 2],
    ['M8', 1, 1, 2, 2],
    ['M9', 2, 2, 2, 1],
    ['H12', 1, 2, 2, 1],
    ['H12', 2, 1, 2, 1],
  ] as const)(
    'of logs: %s (A=%i B=%i, %i slots, V=%i)',
    (id, acceptors, ballots, slots, values) => {
      expect(
        disagreements(logWith(logMutantNamed(id)!, acceptors, ballots, slots, values)).different,
      ).toEqual([]);
    },
  );

  it('a machine that takes one message at a time, and is busy until it goes on by itself (A=1 B=2 V=2): a fresh ballot decides all the same', () => {
    type Busy = { readonly promised: number; readonly held: Reply | null };
    const take = (state: Busy, ballot: number, answer: Reply): Step<Busy> => ({
      state:
        state.held !== null || ballot < state.promised ? state : { promised: ballot, held: answer },
      replies: [],
    });
    const busy: AcceptorMachine<Busy> = {
      initial: { promised: 0, held: null },
      prepare: (state, ballot) => take(state, ballot, { kind: 'promise', ballot, vote: null }),
      accept: (state, ballot, value) => take(state, ballot, { kind: 'accepted', ballot, value }),
      restart: (state) => ({ ...state, held: null }),
      act: ({ promised, held }) => ({
        state: { promised, held: null },
        replies: held === null ? [] : [held],
      }),
    };
    const { different, broken } = disagreements(synod(1, 2, 2, { machines: [busy] }));
    expect(different).toEqual([]);
    expect([...broken]).not.toContain('FreshBallotDecides');
  });

  it('a leader that gives up when a vote is reported (A=2 B=2 V=2): whether a fresh ballot decides depends on what acceptors will say', () => {
    const guard = referenceLeader.mayAccept['ballot-opened']!;
    const shy = {
      ...guard,
      holds: (context: ProposalContext) =>
        context.opened &&
        context.heard.every((promises) => promises.every(({ vote }) => vote === null)),
    };
    const { different, broken } = disagreements(
      synod(2, 2, 2, {
        leader: {
          ...referenceLeader,
          mayAccept: { ...referenceLeader.mayAccept, 'ballot-opened': shy },
        },
      }),
    );
    expect(different).toEqual([]);
    expect([...broken]).toContain('FreshBallotDecides');
  });

  it.runIf(process.env.PAXCHECK_SLOW)(
    'where they are false, too: the states of these runs break every property that a state can break',
    () => {
      const protocols = [
        ...['A2', 'A23', 'A25', 'P9', 'P10', 'L7', 'L1'].map((id) =>
          synodWith(mutantNamed(id)!, id === 'A25' || id === 'L1' ? 3 : 1, 2, 2),
        ),
        synod(2, 2, 2, { quorums: flexible(2, 1, 1) }),
        synod(4, 1, 1, { quorums: grid(2, 2) }),
      ];
      const broken = new Set<string>();
      for (const protocol of protocols) {
        const found = disagreements(protocol);
        expect(found.different).toEqual([]);
        for (const name of found.broken) broken.add(name);
      }
      expect([...broken].sort()).toEqual([
        'Agreement',
        'CanChoose',
        'DecidedIsChosen',
        'FreshBallotDecides',
        'OneValuePerBallot',
        'QuorumsIntersect',
        'SafeAt',
        'VoteHasProposal',
        'VotesSafe',
      ]);
    },
  );
});

describe('all at once, for many states', () => {
  const cases = [
    synod(3, 3, 2),
    synod(4, 2, 2, { quorums: grid(2, 2) }),
    synod(5, 2, 2, { quorums: flexible(5, 2, 4) }),
  ];
  it.each(cases)(
    'what holds still holds with fewer votes, and with more that is settled (case %#, random masks)',
    (protocol) => {
      const space = spaceOf(protocol, 'none', []);
      const together = allHold(space);
      const acceptors = protocol.machines.length;
      const bits = fc.nat(2 ** space.inputs.proposals.length - 1);
      const perAcceptor = fc.array(fc.tuple(bits, bits, bits), {
        minLength: acceptors,
        maxLength: acceptors,
      });
      let held = 0;
      fc.assert(
        fc.property(bits, perAcceptor, (proposed, masks) => {
          const sent = proposed << space.inputs.ballots;
          // Few votes and much that is settled, so that it often holds.
          const more = {
            votes: Int32Array.from(masks, ([one, other, third]) => one & other & third & proposed),
            settled: Int32Array.from(masks, ([one, other]) => one | other),
          };
          const less = {
            votes: more.votes.map((votes, a) => votes & masks[(a + 1) % acceptors]![0]),
            settled: more.settled.map((settled, a) => settled | masks[a]![2]),
          };
          if (!together(sent, more)) return;
          held++;
          expect(together(sent, less)).toBe(true);
        }),
        { numRuns: 2000 },
      );
      expect(held).toBeGreaterThan(20);
    },
  );
});

describe('counting in bit planes', () => {
  it('finds the bits that some set of q of n acceptors has in common (n <= 9, random masks)', () => {
    fc.assert(
      fc.property(
        fc
          .integer({ min: 1, max: 9 })
          .chain((n) =>
            fc.tuple(
              fc.integer({ min: 1, max: n }),
              fc.array(fc.integer(), { minLength: n, maxLength: n }),
            ),
          ),
        ([q, masks]) => {
          expect(inAtLeast(q)(Int32Array.from(masks))).toBe(
            inSomeQuorum(setsOfSize(masks.length, q))(Int32Array.from(masks)),
          );
        },
      ),
    );
  });
});
