/**
 * Keeps a search fast when most of its runs fail in the same way. The checker takes many times as
 * long as the precheck, only to name a violation that is already in the report.
 *
 * A *site* is a kind of event with the type of input that caused it. The more often in a row the
 * precheck's refusal at a site has proved to be a known violation, the fewer such runs are checked.
 * The verdict is `unsafe` by then; at worst, a second bug at the same site is found later.
 * keep-going.test.ts has such a bug.
 */

import type { Finding } from '../../../check/rules/finding.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { DrivenCluster } from '../run/cluster.js';
import { triggerOf } from './distinct-failures.js';

const MAX_SKIPPED_RUNS = 20;

interface Site {
  readonly violation: Finding;
  readonly confirmations: number;
  runsToSkip: number;
}

export class KnownViolations {
  private readonly sites = new Map<string, Site>();
  /** The site of the current run's refusal, if the checker has looked at it. */
  private checkedSite: string | undefined;

  /** Call it as a run starts. */
  watch(cluster: DrivenCluster): void {
    this.checkedSite = undefined;
    cluster.recorder.presumeViolation = ({ kind }: TraceEvent) => {
      const key = `${kind} ${triggerOf(cluster.performedActions.at(-1))}`;
      const site = this.sites.get(key);
      if (site !== undefined && site.runsToSkip-- > 0) return site.violation;
      this.checkedSite = key;
      return undefined;
    };
  }

  /** Call it when that run has ended. `isKnown` says whether its first violation is reported. */
  learn({ recorder }: DrivenCluster, isKnown: boolean): void {
    const { checkedSite: key, sites } = this;
    const { firstViolation: violation, refusedLine } = recorder;
    if (key === undefined) return;
    if (!isKnown || violation === undefined || violation.line !== refusedLine) {
      sites.delete(key);
      return;
    }
    const confirmations = (sites.get(key)?.confirmations ?? 0) + 1;
    sites.set(key, {
      violation,
      confirmations,
      runsToSkip: Math.min(confirmations, MAX_SKIPPED_RUNS),
    });
  }
}
