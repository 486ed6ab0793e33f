/** Finds the event kinds that an adapter declares complete and that must occur, but never do. */

import { canonicalJson } from '../../../trace/wire/values.js';
import type { DrivenCluster } from '../run/cluster.js';

/** For each complete kind that must occur, whether some run reported it. */
export type RequiredKinds = Readonly<Record<string, boolean>>;

/** The first ballot may begin without an election. */
function hasSecondBallot({ recorder }: DrivenCluster): boolean {
  const ballots = recorder.events.flatMap((event) =>
    event.kind === 'accept' ? canonicalJson(event.ballot) : [],
  );
  return new Set(ballots).size > 1;
}

const always = (): boolean => true;
const hasSlots = ({ profile }: DrivenCluster): boolean => profile.hasSlots;

/**
 * When a cluster that completes requests must have events of each kind. It needs none of the other
 * kinds, not even `chosen`, because a leader may report `decided` instead.
 */
const REQUIREMENTS = Object.entries({
  prepare: hasSecondBallot,
  promise: hasSecondBallot,
  accept: always,
  accepted: always,
  decided: always,
  applied: hasSlots,
  executed: hasSlots,
  returned: always,
});

export function requiredKindsOf(cluster: DrivenCluster): { requiredKinds?: RequiredKinds } {
  const requiredKinds: Record<string, boolean> = {};
  for (const [kind, isRequired] of REQUIREMENTS) {
    if (!cluster.completeKinds.includes(kind)) continue;
    const isReported = cluster.recorder.events.some((event) => event.kind === kind);
    if (isReported || isRequired(cluster)) requiredKinds[kind] = isReported;
  }
  return Object.keys(requiredKinds).length > 0 ? { requiredKinds } : {};
}

export function mergeRequiredKinds(a: RequiredKinds, b: RequiredKinds): RequiredKinds {
  const merged: Record<string, boolean> = {};
  for (const [kind] of REQUIREMENTS)
    if (kind in a || kind in b) merged[kind] = a[kind] === true || b[kind] === true;
  return merged;
}

/** Names the kinds that were never reported, and the remedy. Returns null if there are none. */
export function describeUnreportedKinds(requiredKinds: RequiredKinds = {}): string | null {
  const kinds = Object.keys(requiredKinds).filter((kind) => requiredKinds[kind] === false);
  if (kinds.length === 0) return null;
  return (
    `no ${kinds.join(' or ')} event was reported: report these events, or remove ` +
    `${kinds.length === 1 ? 'the kind' : 'the kinds'} from "complete"`
  );
}
