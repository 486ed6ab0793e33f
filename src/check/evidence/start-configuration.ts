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
  private readonly chosenChanges = new Map<number, PlacedConfiguration>();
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
    if (members === undefined || from === undefined || pending === true) return;
    const logged = {
      members,
      ...(outgoing.length > 0 && { outgoing }),
      ...(quorums !== undefined && { quorums }),
      from: Number(from),
    };
    if (this.areChangesFinal) this.chosenChanges.set(logged.from, logged);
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

  /** Returns what the header lacks or gets wrong, given the other gaps and the trace's boundary. */
  gapsBeside(gaps: readonly EvidenceGap[], boundary: number): EvidenceGap[] {
    if (this.conflict !== undefined) return [{ kind: 'wrong-configuration', ...this.conflict }];
    const dependsOnStart = gaps.some(
      (gap) =>
        gap.kind === 'unresolved' && gap.blindSpots.some(({ kind }) => kind === 'open-start'),
    );
    if (!dependsOnStart || !this.mayChange || this.header.configuration !== undefined) return [];
    // The inferred boundary rests on the wrong voters, so it may be far too high.
    const isCovered = ({ members, outgoing = [], from }: PlacedConfiguration): boolean =>
      from >= boundary - 1 ||
      [...members, ...outgoing].every((node) => this.firstEntryOf(node) <= from);
    const lowestFrom = Math.max(1, Number(this.header.since ?? 0) - 1);
    const [logged] = [...this.chosenChanges.values()]
      .filter((change) => change.from >= lowestFrom && isCovered(change))
      .sort((a, b) => a.from - b.from);
    return [{ kind: 'unknown-configuration', ...(logged !== undefined && { logged }) }];
  }
}
