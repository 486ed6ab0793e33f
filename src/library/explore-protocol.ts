/** The public API of the general model checker. */

import type { Protocol } from '../../model/protocol.js';
import { omitUndefined } from '../base/objects.js';
import { defaultMemoryBytes, nodeHeap } from '../engine/general/heap.nodejs.js';
import {
  type ProtocolOptions,
  type ProtocolSearchResult,
  exploreProtocol as search,
} from '../engine/general/protocol.js';
import {
  booleanValidator,
  functionValidator,
  limitValidator,
  listOf,
  objectWithFields,
  oneOf,
  optional,
  strictOptions,
  validateArguments,
} from './arguments.js';
import { PROPERTY_FIELDS } from './validators.js';

/** The call blocks, so an infinite model must end soon unless the caller asks for more. */
const DEFAULT_MAX_STATES = 1_000_000;

const protocolValidator = objectWithFields({
  next: functionValidator,
  properties: listOf(
    objectWithFields({
      ...PROPERTY_FIELDS,
      kind: oneOf(['state', 'step', 'possibility', 'recoverable']),
    }),
  ),
  exchanges: optional(listOf(functionValidator)),
});
const optionsValidator = strictOptions({
  maxStates: limitValidator,
  maxBytes: limitValidator,
  exhaust: booleanValidator,
  exact: booleanValidator,
  reduce: booleanValidator,
  symmetry: oneOf(['verify', 'assume', 'none']),
  interrupted: functionValidator,
  progress: functionValidator,
});

/**
 * Model-checks any protocol whose states are plain data, up to the first violation or `maxStates`
 * (default: a million). Throws ModelError if the protocol modifies a state, uses an unsupported value
 * or declares a false symmetry. For Paxos, `explore` is much faster.
 *
 * ```ts
 * import { exploreProtocol } from 'paxcheck';
 *
 * const clock = exploreProtocol({
 *   initial: 0,
 *   next: (hour: number) => [{ action: 'tick', next: (hour + 1) % 12 }],
 *   properties: [{ name: 'Hour', kind: 'state', holds: (hour) => hour < 12 }],
 * });
 * [clock.verdict, clock.distinct]; // => ['conforms', 12]
 * ```
 */
export function exploreProtocol<S, A>(
  protocol: Protocol<S, A>,
  options: ProtocolOptions = {},
): ProtocolSearchResult<S, A> {
  validateArguments('exploreProtocol', {
    protocol: [protocol, protocolValidator],
    options: [options, optionsValidator],
  });
  return search(protocol, {
    maxStates: DEFAULT_MAX_STATES,
    maxBytes: defaultMemoryBytes(),
    ...omitUndefined(options),
    heap: nodeHeap,
  });
}
