import type { Protocol } from '../../../../model/protocol.js';
import type { ProtocolRun } from '../../../engine/general/protocol.js';
import type { ModelDescription } from '../explore-report.js';

/** A model of the general model checker, with its description for the reports. */
export interface GeneralModel<S, A> extends ModelDescription<ProtocolRun<S, A>> {
  readonly protocol: Protocol<S, A>;
}
