/** Lets one acceptor of any run restart without its disk, by one step of the model's mutant. */

import { mutantNamed } from '../../../model/mutants/mutants.js';
import { type Cluster, type Synod, type Transition, take } from '../../../model/synod.js';
import { type ClusterConfig, protocolOf } from './config.js';

export const DISK_LOSS_MUTANT = mutantNamed('D3')!;
const forgetfulAcceptor = DISK_LOSS_MUTANT.machine!(0, 1);

/** The mutant fits only acceptors with the same variables. A trace continues with correct nodes. */
export const canLoseDisk = (config: ClusterConfig): boolean =>
  config.origin === undefined &&
  JSON.stringify(protocolOf(config).machines[0]!.initial) ===
    JSON.stringify(forgetfulAcceptor.initial);

export const loseDisk = (protocol: Synod, cluster: Cluster, acceptor: number): Transition =>
  take({ ...protocol, machines: protocol.machines.map(() => forgetfulAcceptor) }, cluster, {
    kind: 'crash',
    acceptor,
  });
