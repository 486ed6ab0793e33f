/** The reading of pairs whose ties are broken in another order than that of their owners. */

import type { Index } from '../../trace/wire/wire.js';
import { nodeAndBallot } from './protocol-readings.js';
import { type FailedRun, type Reading, type Run, eventsOfKind } from './reading.js';

/** The slots in which an acceptor has taken each owner's ballot. `undefined` stands for all. */
type SlotsByOwner = Map<string, Set<Index | undefined>>;

/**
 * Maps each owner to those that it beat in a tie: an acceptor moves on to the higher ballot.
 * Only their first tie counts, because old replies may be repeated.
 */
function findBeatenOwners(run: Run, owners: readonly string[]): Map<string, Set<string>> {
  const beaten = new Map(owners.map((owner) => [owner, new Set<string>()]));
  const takenByNodeAndCounter = new Map<string, SlotsByOwner>();
  for (const { at, ballot, slot } of eventsOfKind(run, 'promise', 'accepted')) {
    const [counter, owner] = ballot as [Index, string];
    const key = nodeAndBallot({ at, ballot: String(counter) });
    const taken = takenByNodeAndCounter.get(key) ?? (new Map() as SlotsByOwner);
    takenByNodeAndCounter.set(key, taken);
    for (const [rival, slots] of taken) {
      const isTie =
        rival !== owner && (slot === undefined || slots.has(undefined) || slots.has(slot));
      if (isTie && !beaten.get(rival)?.has(owner)) beaten.get(owner)?.add(rival);
    }
    taken.set(owner, (taken.get(owner) ?? new Set<undefined>()).add(slot));
  }
  return beaten;
}

export function ownerOrder(run: Run & Partial<FailedRun>): Reading | undefined {
  const { ballots, nodes } = run.header;
  if (ballots.kind !== 'pair') return undefined;
  const declared = ballots.owners ?? nodes.map(({ id }) => id);
  const beaten = findBeatenOwners(run, declared);
  const owners: string[] = [];
  const isPlaced = (owner: string): boolean => owners.includes(owner);
  while (owners.length < declared.length) {
    const next = declared.find((each) => !isPlaced(each) && [...beaten.get(each)!].every(isPlaced));
    if (next === undefined) return undefined;
    owners.push(next);
  }
  if (owners.every((owner, index) => owner === declared[index])) return undefined;
  const reorder = run.adapter
    ? 'give the nodes tie-breakers in that order'
    : 'list the nodes from lowest to highest in the header\'s "ballots.owners"';
  return {
    header: { ...run.header, ballots: { ...ballots, owners } },
    condition: `your code breaks ties between equal counters by a UUID, hash or name, and not in the order ${declared.join(' < ')}`,
    remedy: `declare integer ballots and report numbers that sort as your ballots do, such as counter * 2^128 + tie-breaker as a decimal string; or, if a node keeps its tie-breaker across restarts, ${reorder}`,
  };
}
