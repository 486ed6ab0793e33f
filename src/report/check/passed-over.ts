/** Describes the lines that the checker read but did not judge, as text and as JSON. */

import { count } from '../../base/base.js';
import type { PassedOver, PassOverReason } from '../../check/evidence/types.js';
import type { CheckResult } from '../../check/pipeline.js';
import type { SourcePosition } from '../../trace/parse/errors.js';
import { positionInTrace } from '../../trace/trace.js';
import type { EvidenceNote } from './evidence.js';
import { isMapped } from './places.js';
import { changeLogging, raiseLimit } from './remedies.js';

const REASONS: Readonly<Record<PassOverReason, readonly [text: string, remedy?: string]>> = {
  'no-slot': ['no slot is named', 'add "slot"'],
  'no-value': ['no value is named', 'add the decided "value"'],
  'no-claim': ['either outcome is allowed'],
  'no-request': ['no single request matches', 'log "op" on each request and its answer'],
  'no-start': ['the start of the read is not logged', 'log a "read" without "upto" at the start'],
  'repeated-op': [
    'the read is stale unless it is a retry of the earlier one with its "op"',
    'give each new read its own "op"',
  ],
  'no-chosen-value': [
    "the slot's chosen value is not logged",
    'log votes or decisions with values',
  ],
  'possible-batch': ['the chosen value may be a batch', 'list its requests in "ops"'],
  'encoded-batch': [
    'the entry seems to be an encoded batch, so its commands were not compared',
    'log the decoded commands as the "value"',
  ],
  'no-command': [
    'the entry shows no logged request, so it was not compared with any command',
    'list its requests in "ops"',
  ],
  'same-value': ['the value took effect, but may have another source', 'make values distinct'],
  'unknown-entry': [
    'an entry of unknown content may hold the request',
    'list the requests of each entry in "ops"',
  ],
  'not-executed': ['the request is chosen, but its execution is not logged'],
  'no-history': ['linearizability needs total order, and "propose" in "complete"'],
  'too-old': ['the request or slot is no longer in memory'],
  'no-rule': ['no rule of this profile applies'],
  'unknown-kind': ['the kind is unknown'],
};

/** Describes unjudged events of a running implementation, which have no line. */
export function describeUnjudgedEvents(eventKind: string, reason: PassOverReason): string {
  const [text, advice] = REASONS[reason];
  return `"${eventKind}" events for which ${text}${advice === undefined ? '' : ` (${advice})`}`;
}

function placeOf(
  { line, file, loc }: PassedOver,
  { trace }: CheckResult,
): Required<SourcePosition> {
  const match = isMapped(trace) ? /^(.+):(\d+)$/s.exec(loc ?? '') : null;
  if (match !== null) return { file: match[1]!, line: Number(match[2]) };
  return file === undefined ? positionInTrace(trace, line) : { file, line };
}

export function describePassedOver(group: PassedOver, result: CheckResult): EvidenceNote {
  const [reason, advice] = REASONS[group.reason];
  const remedy =
    group.reason === 'too-old'
      ? raiseLimit(result, 'client-window')
      : changeLogging(result, advice);
  const { file, line } = placeOf(group, result);
  const isOnlyFile = result.evidence?.files.length === 1 && file === result.trace.file;
  const place = isOnlyFile ? `line ${line}` : `${file}:${line}`;
  const lines = group.count === 1 ? `line (${place})` : `lines (first: ${place})`;
  return {
    text: `${count(group.count)} "${group.eventKind}" ${lines}: ${reason}`,
    ...(remedy !== undefined && { remedy }),
  };
}

export const passedOverJson = (group: PassedOver, result: CheckResult): object => ({
  ...group,
  ...placeOf(group, result),
  ...describePassedOver(group, result),
});
