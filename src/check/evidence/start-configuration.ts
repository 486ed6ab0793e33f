/**
 * Compares the header's `configuration` with the membership changes that the nodes log. It uses
 * only stated fields, so its answers do not depend on the order of events or on reconstructed logs.
 */

import { traceProfileOf } from '../../trace/wire/profiles.js';
import { canonicalJson } from '../../trace/wire/values.js';
import type { ConfigureEvent, StartConfiguration, TraceHeader } from '../../trace/wire/wire.js';
import type { EvidenceGap } from './types.js';

type PlacedConfiguration = StartConfiguration & { readonly from: number };

const votersKeyOf = ({ members, outgoing = [], quorums }: StartConfiguration): string =>
  canonicalJson([[...members].sort(), [...outgoing].sort(), quorums ?? { kind: 'majority' }]);

export class LoggedConfigurations {
  /** True if a logged configuration leaves out one of the header's acceptors. */
  private hasNonVoters = false;
  private readonly changes = new Map<number, PlacedConfiguration>();
  private conflict: { readonly at: string; readonly logged: PlacedConfiguration } | undefined;
  private mayChange: boolean;
  /** Under `append`, a node also uses changes that are later truncated. */
  private readonly areChangesFinal: boolean;

  constructor(
    private readonly header: TraceHeader,
    private readonly firstEntryOf: (node: string) => number,
  ) {
    this.mayChange = header.activation !== undefined;
    this.areChangesFinal = (header.activation ?? 'append') !== 'append';
  }

  record({ at, members, outgoing = [], quorums, from, pending }: ConfigureEvent): void {
    if (!traceProfileOf(this.header).adoptsWholeLogs) return;
    this.mayChange = true;
    if (members === undefined) return;
    this.hasNonVoters ||= this.header.nodes.some(
      ({ id, roles }) => roles.includes('acceptor') && !members.includes(id),
    );
    if (from === undefined || pending === true) return;
    const logged = {
      members,
      ...(outgoing.length > 0 && { outgoing }),
      ...(quorums !== undefined && { quorums }),
      from: Number(from),
    };
    this.changes.set(logged.from, logged);
    if (this.contradictsHeader(logged) && logged.from > (this.conflict?.logged.from ?? -1))
      this.conflict = { at, logged };
  }

  /** A node that lags behind, or replays its entries, may log a change before the declared one. */
  private contradictsHeader(logged: PlacedConfiguration): boolean {
    const { configuration, since } = this.header;
    if (configuration === undefined) return false;
    const from = Number(configuration.from ?? 0);
    const lastEntry = this.areChangesFinal ? Number(since) - 1 : from;
    return (
      logged.from >= from &&
      logged.from <= lastEntry &&
      votersKeyOf(logged) !== votersKeyOf(configuration)
    );
  }

  /**
   * Returns true if an inferred boundary has moved past a change within the trace. A new member's
   * file starts late, but must not excuse the votes that are missing from before it joined.
   */
  private isChangeExcused(boundary: number): boolean {
    const firstEntry = Math.min(...this.header.nodes.map(({ id }) => this.firstEntryOf(id)));
    return (
      this.header.since === undefined &&
      [...this.changes.keys()].some((from) => firstEntry < from && from < boundary)
    );
  }

  /** Returns what the header lacks or gets wrong, given the other gaps and the trace's boundary. */
  gapsBeside(gaps: readonly EvidenceGap[], boundary: number): EvidenceGap[] {
    if (this.conflict !== undefined) return [{ kind: 'wrong-configuration', ...this.conflict }];
    // Votes that seem to be missing anywhere may be those of nodes that were no voters.
    const mayMiscount = this.hasNonVoters && boundary > 1;
    const dependsOnStart = gaps.some(
      (gap) =>
        gap.kind === 'unresolved' &&
        (mayMiscount || gap.blindSpots.some(({ kind }) => kind === 'open-start')),
    );
    const isNeeded = dependsOnStart || (mayMiscount && this.isChangeExcused(boundary));
    if (!isNeeded || !this.mayChange || this.header.configuration !== undefined) return [];
    // The inferred boundary rests on the wrong voters, so it may be far too high.
    const isCovered = ({ members, outgoing = [], from }: PlacedConfiguration): boolean =>
      from >= boundary - 1 ||
      [...members, ...outgoing].every((node) => this.firstEntryOf(node) <= from);
    const lowestFrom = Math.max(1, Number(this.header.since ?? 0) - 1);
    const [logged] = [...this.changes.values()]
      .filter((change) => this.areChangesFinal && change.from >= lowestFrom && isCovered(change))
      .sort((a, b) => a.from - b.from);
    return [{ kind: 'unknown-configuration', ...(logged !== undefined && { logged }) }];
  }
}
