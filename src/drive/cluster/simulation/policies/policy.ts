/** A policy chooses the deliveries, timeouts and requests of a simulated run. */

import type { RandomChoices } from '../../../../base/random-choices.js';
import type { DriveProfile } from '../../../adapter/profiles.js';
import type { ClusterHarness, Stall } from '../../harness/harness.js';
import type { SimulationBounds } from '../../options/options.js';
import type { TcpView } from '../../run/cluster.js';
import type { Clients, ClientSettings } from '../clients.js';
import type { Network } from '../network.js';
import type { RunId, RunKind } from '../run-id.js';

/** A run in progress, as its policy and its parts see it. */
export interface Simulation {
  readonly harness: ClusterHarness;
  readonly network: Network;
  readonly clients: Clients;
  /** Sends an operator's command to a node. Set if the run has an operator. */
  command?: (node: string) => Promise<void>;
  /** A part may let the nodes act that a rolling outage is about to leave by themselves. */
  beforeOutage?: (survivors: readonly string[]) => Promise<void>;
  /** Returns true if clients keep sending during this outage of the leader. */
  drawLoad?: () => boolean;
}

interface PlayResult {
  /** The time that has passed, if the policy has a clock of its own. */
  readonly virtualMs?: number;
  /** Set if one of the policy's own liveness phases has failed. */
  readonly stall?: Stall | undefined;
}

export type Play = (simulation: Simulation) => Promise<PlayResult | undefined> | Promise<void>;

export interface RunPlan extends ClientSettings {
  /** Set if another kind of run stands in for the one that the number names. */
  readonly kind?: RunKind;
  readonly nodeCount: number;
  /** The probability that the run ends with a liveness phase. */
  readonly livenessRate?: number;
  /** Set if no part may play its script instead. */
  readonly isIrreplaceable?: true;
  /** Set if the policy plays a script itself, which parts must neither replace nor upset. */
  readonly isScripted?: true;
  /** Set if the run needs this view. Otherwise one is drawn. */
  readonly tcpView?: TcpView;
  readonly play: Play;
}

interface RunFacts {
  readonly id: RunId;
  readonly profile: DriveProfile;
  readonly harness: ClusterHarness;
  readonly bounds: SimulationBounds;
}

export interface Policy {
  /** The share of `--max-kills` for the runs of this kind. */
  readonly killShare: number;
  /** Draws the settings of one run. */
  plan(random: RandomChoices, facts: RunFacts): RunPlan;
}
