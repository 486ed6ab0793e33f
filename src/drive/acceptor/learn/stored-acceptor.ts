/**
 * Wraps a machine read from a file as an acceptor module, so that it can be learned and
 * model-checked like any implementation.
 */

import type { DriveReply } from '../../../trace/wire/wire.js';
import type { AcceptorModule, LocalAcceptor, Released } from '../../adapter/module/module.js';
import { TokenCodec, defaultNaming } from '../../adapter/module/tokens.js';
import { UNEQUAL_WORDS } from '../alternative-namings.js';
import type { StoredMachine } from './machine-file.js';

/** The suite names the machine's values by letters in some sequences, and by words in others. */
interface Instance {
  readonly state: number;
  readonly hasWords: boolean;
}

/**
 * Returns an acceptor module that follows the stored machine. It stays silent on inputs without a
 * transition, which no correct cluster sends.
 */
export function storedAcceptor({
  alphabet,
  machine,
  implementation,
}: StoredMachine): AcceptorModule {
  const { ballots, values, options } = alphabet;
  const naming = defaultNaming('integer', ballots, values);
  const letters = new TokenCodec('integer', naming);
  const words = new TokenCodec('integer', { ...naming, values: UNEQUAL_WORDS.slice(0, values) });
  const codecFor = (hasWords: boolean): TokenCodec => (hasWords ? words : letters);
  const instances = new Map<string, Instance>();

  /** Applies an input to the acceptor stored under `dir` and returns its replies. */
  const applyInput = (dir: string, index: number): Released => {
    const { state, hasWords } = instances.get(dir)!;
    const tokens = codecFor(hasWords);
    const transition = machine[state]!.moves.get(index);
    if (transition === undefined) return undefined;
    instances.set(dir, { state: transition.to, hasWords });
    return transition.answer.skipped === undefined
      ? transition.answer.replies.map((reply): DriveReply => tokens.encodeReply(reply))
      : { skip: { reason: transition.answer.skipped } };
  };

  return {
    implementation: { ...implementation, name: `the stored machine of ${implementation.name}` },
    disks: 'names',
    // Declare a maximum ballot, because the stored machine has no transitions for higher ballots.
    ballots: { kind: 'integer', max: ballots },
    values: { kind: 'word' },
    capabilities: {
      snapshot: true,
      crash: options.includesRestart,
      ...(options.includesPersist && { persist: true }),
    },
    createAcceptor({ dir }): LocalAcceptor {
      if (instances.has(dir)) applyInput(dir, alphabet.indexOfKind('restart'));
      else instances.set(dir, { state: 0, hasWords: false });
      return {
        deliver(message) {
          const ballot = letters.rankOf(message.ballot);
          if (message.kind === 'prepare') return applyInput(dir, alphabet.prepareIndex(ballot));
          const hasWords = words.naming.values.includes(message.value);
          instances.set(dir, { ...instances.get(dir)!, hasWords });
          return applyInput(
            dir,
            alphabet.acceptIndex(ballot, codecFor(hasWords).indexOf(message.value)),
          );
        },
        persist: () => applyInput(dir, alphabet.indexOfKind('persist')),
        snapshot: () => instances.get(dir)!,
        restore: (snapshot) => void instances.set(dir, snapshot as Instance),
      };
    },
  };
}
