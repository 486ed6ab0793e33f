/** A fault that watches the network and acts on it, so that it works in every kind of run. */
import type { RandomChoices } from '../../../../base/random-choices.js';
import type { HelloAnswer } from '../../../../trace/wire/wire.js';
import type { Clients } from '../clients.js';
import type { Network } from '../network.js';
import type { StreamName } from '../run-id.js';

export interface Fault {
  /** Names its random stream, and its count in a report. */
  readonly name: StreamName;
  /** Runs with lower numbers were released without this fault. */
  readonly firstRun: number;
  /** Adds the fault's hooks to the network or its cluster, if this run is to have it. */
  start(network: Network, random: RandomChoices, clients: Clients): void;
  /** Says what a search has left untested, given whether the fault ever occurred. */
  listUntested(hello: HelloAnswer, hasOccurred: boolean): string[];
}
