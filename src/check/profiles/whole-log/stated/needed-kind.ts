/** Decides when only the stated fields of a trace can show a violation. */

import {
  type Source,
  wholeLogAttributesOf,
} from '../../../../../model/rules/whole-log-attributes.js';
import { provenanceOf } from '../../../../trace/provenance.js';
import type { TraceHeader } from '../../../../trace/wire/wire.js';

/**
 * Returns the event kind without which an unproven finding is dropped. If a system logs neither
 * appends nor votes, the reconstructed logs are guesses, and a conflict between them is no reason for
 * suspicion. statements.ts still compares the positions that its lines state.
 */
export function kindNeededBy(
  rule: string,
  findingSources: readonly Source[] | undefined,
  header: TraceHeader,
): string | null {
  const { needs, sources } = wholeLogAttributesOf(rule);
  const omitsReplication =
    provenanceOf(header)?.mappedKinds?.every((kind) => kind !== 'accept' && kind !== 'accepted') ===
    true;
  return (
    needs ?? (omitsReplication && (findingSources ?? sources).includes('logs') ? 'accepted' : null)
  );
}
