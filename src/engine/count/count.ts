/**
 * Exploration by counting: states are not visited one by one, but added up by what their acceptors have in common.
 *
 * ballot-order.ts shows, on the tables at hand, that all an acceptor does it could have done ballot by ballot; offers.ts, that what a
 * leader proposed it could still propose after more promises. Then a state can be reached if and only if, for every proposal in it, the
 * promises in it allow that proposal: send and deliver everything again in the order of ballots. So states are counted ballot by ballot
 * (sheets.ts), with acceptors in few classes (bags.ts), and up to their exchange by Burnside's lemma (cycles.ts).
 *
 * What must hold is shown of all states at once: every proposal is safe when it is made, and what is settled stays so. Wherever one of
 * this fails there is no count, and the space is swept or searched: both are the twins, and `count.test.ts` wants the same from all.
 */
import { disjointQuorums } from '../../../model/quorum.js';
import type { Property } from '../../../model/properties/properties.js';
import type { Check } from '../invariants/invariants.js';
import { ALWAYS, checkOf, isAnsweredTogether } from '../invariants/invariants.js';
import { MAX_DEGREE } from '../bfs/part.js';
import type { Explored, Finding, Progress, SearchGoal } from '../bfs/search.js';
import { added } from '../bfs/search.js';
import type { Space } from '../space/space.js';
import { keyOf } from '../space/space.js';
import type { BallotOrder } from './ballot-order.js';
import { ballotOrderOf } from './ballot-order.js';
import { cycleTypes } from './cycles.js';
import { Offers, Uncountable } from './offers.js';
import type { Takes, Totals } from './sheets.js';
import { SheetCounter } from './sheets.js';

/** Null if the space cannot be counted in so much memory, or if something may break in it. Yields now and then. */
export function* counting(
  space: Space,
  goal: SearchGoal,
  maxBytes: number,
): Generator<Progress, Explored | null> {
  const part = yield* countingPart(space, goal, maxBytes, () => true);
  return part === null ? null : addedUp(space, [part]);
}

export interface CountedPart {
  /** For each way in which acceptors are exchanged. */
  readonly totals: readonly Totals[];
  readonly bytes: number;
  readonly findings: readonly Finding[];
}

/** The same for the pieces that are taken. */
export function* countingPart(
  space: Space,
  { properties }: SearchGoal,
  maxBytes: number,
  takes: Takes,
): Generator<Progress, CountedPart | null> {
  try {
    const checks = properties
      .filter((property) => property.kind === 'state' && !isAnsweredTogether(space, property))
      .map((property) => freshCheck(space, property));
    const order = orderOf(space);
    if (order === null || disjointQuorums(space.protocol.quorums) !== null) return null;
    const offers = Array.from(
      { length: space.inputs.ballots },
      (_, index) => new Offers(space, index + 1),
    );
    const findings = properties
      .filter(({ kind }) => kind === 'possibility')
      .map((property) => shown(space, offers, property));
    return yield* summingUp(
      space,
      { order, offers, checks: checks.filter((check) => check !== ALWAYS), maxBytes, takes },
      findings,
    );
  } catch (error) {
    if (error instanceof Uncountable) return null;
    throw error;
  }
}

/** Null if acceptors are not all alike, or do more than answer messages, or if leaders may propose twice in a ballot. */
function orderOf({
  protocol,
  inputs,
  tables,
  leader,
  graded,
  reduced,
  start,
}: Space): BallotOrder | null {
  const [table] = tables;
  const isPlain =
    graded &&
    reduced === null &&
    inputs.slots === 1 &&
    inputs.open === 0 &&
    inputs.learn === 0 &&
    protocol.quorums.symmetric &&
    protocol.quorums.inForce === undefined;
  if (
    !isPlain ||
    start.sent !== 0 ||
    tables.some((other) => other !== table) ||
    start.rows.some((row) => row !== start.rows[0])
  )
    return null;
  const proposesOnce = leader.ballots.every((_, index) => {
    const prepare = 1 << index;
    const proposed = Array.from(
      { length: inputs.values },
      (_, value) => 1 << (inputs.ballots + index * inputs.values + value),
    );
    return (
      leader.openIn(index + 1, 0) === 0 &&
      proposed.every((bit) => leader.openIn(index + 1, prepare | bit) === 0)
    );
  });
  return proposesOnce ? ballotOrderOf(table!, inputs, leader, start.rows[0]!) : null;
}

/** An invariant that is asked where nothing was sent in the highest ballot. */
function freshCheck(space: Space, property: Property): Check {
  const check = checkOf(space, property);
  if (check !== ALWAYS && property.name !== 'FreshBallotDecides') throw new Uncountable();
  return check;
}

/** Shows the possibility: everybody answers the leaders, ballot by ballot. */
function shown(space: Space, offers: readonly Offers[], property: Property): Finding {
  const { inputs, tables, start } = space;
  const check = checkOf(space, property);
  const rows = start.rows.slice();
  let [sent, length] = [0, 0];
  const send = (bit: number): boolean => {
    sent |= 1 << bit;
    length++;
    for (const [a, row] of rows.entries()) {
      if (((tables[a]!.changes[row]! >>> bit) & 1) === 0) continue;
      rows[a] = tables[a]!.next[row * inputs.actions.length + bit]!;
      length++;
    }
    return check(sent, rows);
  };
  for (const [index, { heardFrom, things }] of offers.entries()) {
    if (send(index)) break;
    const heard = new Int32Array(things);
    for (const row of rows) heard[heardFrom[row]!]!++;
    const values = offers[index]!.at(heard);
    if (
      values !== 0 &&
      send(inputs.ballots + index * inputs.values + (31 - Math.clz32(values & -values)))
    )
      break;
  }
  if (!check(sent, rows)) throw new Uncountable();
  return { property: property.name, length, key: keyOf(space, { sent, rows })! };
}

interface Plan {
  readonly order: BallotOrder;
  readonly offers: readonly Offers[];
  readonly checks: readonly Check[];
  readonly maxBytes: number;
  readonly takes: Takes;
}

const typesOf = ({ tables, canonical }: Space) =>
  cycleTypes(tables.length).slice(0, canonical.applied.acceptors ? undefined : 1);
const waysOf = (types: readonly { readonly ways: bigint }[]): bigint =>
  types.reduce((sum, { ways }) => sum + ways, 0n);

function* summingUp(
  space: Space,
  { order, offers, checks, maxBytes, takes }: Plan,
  findings: readonly Finding[],
): Generator<Progress, CountedPart> {
  const types = typesOf(space);
  const all = waysOf(types);
  const parts: Totals[] = [];
  let [most, met] = [0, 0n];
  for (const [index, { lengths, ways }] of types.entries()) {
    const sheets = new SheetCounter(
      space,
      order,
      offers,
      index === 0 ? checks : [],
      lengths,
      takes,
    );
    const totals = sheets.totals();
    for (let next = totals.next(); ; next = totals.next()) {
      if (next.done) {
        parts.push(next.value);
        break;
      }
      const { done, bytes } = next.value;
      most = Math.max(most, bytes);
      if (most > maxBytes) throw new Uncountable();
      yield {
        states: Number((met + ways * BigInt(sheets.met)) / all),
        bytes,
        done: (index + done) / types.length,
      };
    }
    met += ways * BigInt(sheets.met);
  }
  return { totals: parts, bytes: most, findings };
}

/** Of parts that have taken each piece once. Null where numbers would not be exact. */
export function addedUp(space: Space, counted: readonly CountedPart[]): Explored | null {
  const types = typesOf(space);
  const all = waysOf(types);
  const parts = types.map((_, type): Totals => {
    const sumOf = (name: keyof Totals): Float64Array =>
      added(counted.map(({ totals }) => totals[type]![name]));
    return { states: sumOf('states'), counts: sumOf('counts'), degrees: sumOf('degrees') };
  });
  if (
    parts.some(
      ({ states, counts }) =>
        Math.max(
          states.reduce((sum, some) => sum + some),
          ...counts,
        ) > Number.MAX_SAFE_INTEGER,
    )
  )
    return null;
  const mean = (of: (totals: Totals) => Float64Array): Float64Array =>
    of(parts[0]!).map((_, at) => {
      const sum = parts.reduce(
        (total, part, index) => total + types[index]!.ways * BigInt(of(part)[at]!),
        0n,
      );
      if (sum % all !== 0n)
        throw new Error('states up to the exchange of acceptors were not counted right');
      return Number(sum / all);
    });
  return exploredOf(
    {
      states: mean(({ states }) => states),
      counts: mean(({ counts }) => counts),
      degrees: mean(({ degrees }) => degrees),
    },
    counted.reduce((sum, { bytes }) => sum + bytes, 0),
    counted[0]!.findings,
  );
}

function exploredOf(
  { states, counts, degrees }: Totals,
  bytes: number,
  findings: readonly Finding[],
): Explored {
  const levels = [...states].filter((count) => count > 0);
  const capped = new Float64Array(MAX_DEGREE + 1);
  degrees.forEach((count, degree) => (capped[Math.min(degree, MAX_DEGREE)]! += count));
  return {
    result: {
      distinct: levels.reduce((sum, count) => sum + count, 0),
      levels,
      findings,
      complete: true,
      limit: null,
      exploredLength: levels.length - 1,
      frontier: 0,
      bytes,
    },
    tallies: [{ counts, degrees: capped }],
    among: () => [],
  };
}
