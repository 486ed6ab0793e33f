/** Describes the model of a register whose key can be deleted, for the reports. */

import type { KeyState } from '../../../model/deletion/deletion.js';
import type { DeletionMutant } from '../../../model/deletion/mutants.js';
import type { Protocol } from '../../../model/protocol.js';
import { plural } from '../../base/base.js';
import type { GeneralModel } from '../../report/explore/general/general-model.js';
import { fieldLines, modelName, mutantLines } from '../../report/explore/layout.js';
import { numberLines } from '../../report/text/lines.js';

export function deletionModel(
  protocol: Protocol<KeyState, string>,
  bounds: { readonly acceptors: number; readonly ballots: number },
  mutant: DeletionMutant | undefined,
): GeneralModel<KeyState, string> {
  const boundsText = `${plural(bounds.acceptors, 'acceptor')}, ${plural(bounds.ballots, 'ballot')}`;
  return {
    protocol,
    name: modelName(mutant),
    boundsText,
    setupLines: [...fieldLines('Bounds', boundsText), ...mutantLines(mutant)],
    identityJson: { protocol: 'deletion', bounds, mutant: mutant?.id },
    safeText: 'no write or deletion is lost within these bounds',
    describeViolation: () => ({
      headline: 'a write or deletion is lost',
      sentence: 'A leader never reads a value older than the latest chosen one.',
    }),
    counterexampleLines: ({ transitions }) => numberLines(transitions.map(({ action }) => action)),
    counterexampleJson: ({ transitions }) => ({ steps: transitions.map(({ action }) => action) }),
  };
}
