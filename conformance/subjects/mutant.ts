/**
 * Runs any faulty acceptor from the bug catalogue as an adapter, for example `mutant.ts --id A7`.
 * Some mutants, such as A21 and D4, defer part of their work to a separate step, and `--own-step
 * at-once|persist|never` sets when that step runs. `--ballots pair` selects ballots that are
 * (counter, leader) pairs.
 */

import { parseArgs } from 'node:util';
import { mutantNamed } from '../../model/mutants/mutants.js';
import {
  modelAcceptor,
  type ModelAcceptorOptions,
  type InternalStepTiming,
} from '../../src/drive/adapter/module/model-acceptor.js';
import type { AcceptorModule } from '../../src/drive/adapter/module/module.js';
import { isEntryScript, serve } from '../../src/drive/adapter/module/serve.js';
import { fileStore } from './file-store.js';

/**
 * Sets, for specific mutants, when the acceptor performs deferred work such as a disk write. Mutant
 * D4 replies before it writes to disk, so its write must still be pending at the crash. Mutant A21
 * is deliberately not listed, although the default timing hides its race condition.
 */
const OWN_STEP_BY_MUTANT: Readonly<Record<string, InternalStepTiming>> = { D4: 'never' };

/**
 * Returns a mutant acceptor as an implementation under test, acting as the first of three
 * acceptors. Throws if `id` is not the ID of an acceptor.
 */
export function mutantModule(id: string, options: ModelAcceptorOptions = {}): AcceptorModule {
  const mutant = mutantNamed(id);
  if (mutant?.machine === undefined) throw new Error(`${id} is not the id of an acceptor mutant`);
  return modelAcceptor(mutant.machine(0, 3), {
    name: `${id}: ${mutant.title}`,
    ownStep: OWN_STEP_BY_MUTANT[id] ?? 'at-once',
    ...options,
  });
}

if (isEntryScript(import.meta.url)) {
  const { values } = parseArgs({
    options: {
      id: { type: 'string' },
      'own-step': { type: 'string' },
      ballots: { type: 'string' },
    },
  });
  const ownStep = values['own-step'] as InternalStepTiming | undefined;
  await serve(
    mutantModule(values.id ?? '', {
      store: fileStore,
      ...(ownStep && { ownStep }),
      ballotKind: values.ballots === 'pair' ? 'pair' : 'integer',
    }),
    'mutant',
  );
}
