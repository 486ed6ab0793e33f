/**
 * Wraps a machine read from a file as an acceptor module, so that it can be learned and
 * model-checked like any implementation.
 */
import type { DriveReply } from '../../../trace/wire/wire.js';
import type { AcceptorModule, LocalAcceptor, Released } from '../../adapter/module/module.js';
import type { StoredMachine } from './machine-file.js';
import { TokenCodec, defaultNaming } from '../../adapter/module/tokens.js';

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
  const tokens = new TokenCodec('integer', defaultNaming('integer', ballots, values));
  const stateByDirectory = new Map<string, number>();

  /** Applies an input to the acceptor stored under `dir` and returns its replies. */
  const applyInput = (dir: string, index: number): Released => {
    const transition = machine[stateByDirectory.get(dir)!]!.moves.get(index);
    if (transition === undefined) return undefined;
    stateByDirectory.set(dir, transition.to);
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
      if (stateByDirectory.has(dir)) applyInput(dir, alphabet.indexOfKind('restart'));
      else stateByDirectory.set(dir, 0);
      return {
        deliver(message) {
          const ballot = tokens.rankOf(message.ballot);
          return applyInput(
            dir,
            message.kind === 'prepare'
              ? alphabet.prepareIndex(ballot)
              : alphabet.acceptIndex(ballot, tokens.indexOf(message.value)),
          );
        },
        persist: () => applyInput(dir, alphabet.indexOfKind('persist')),
        snapshot: () => stateByDirectory.get(dir)!,
        restore: (snapshot) => void stateByDirectory.set(dir, snapshot as number),
      };
    },
  };
}
