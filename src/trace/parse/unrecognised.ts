/** Distinguishes a file in an unknown format from a damaged trace, by the file's first line. */
import type { SourcePosition, TraceError, TraceErrorCode } from './errors.js';
import { EXPECTED_KNOWN_FORMAT, traceError } from './errors.js';
import { showArgument, showText } from './show.js';

/** The built-in maps. load-runs.test.ts compares this list with src/map/maps. */
const BUILT_IN_MAPS =
  'cassandra, cassandra-log, cassandra-text, ceph, corfu, etcd, etcd-raft, hashicorp-raft, phxpaxos, sanlock, scylla';

/** Matches a field that suggests a header or an event, even in a damaged line. */
const TRACE_FRAGMENT =
  /paxos-trace|"(?:quorums|ballots|nodes)"\s*:|"at"\s*:.*"kind"|"kind"\s*:.*"(?:at|ballot)"/;

export const resemblesTraceLine = (text: string): boolean => TRACE_FRAGMENT.test(text);

/** Creates the error for a file whose first line, `text`, belongs to no known format. */
export function unrecognisedFormatError(
  code: TraceErrorCode,
  position: SourcePosition,
  text: string,
): TraceError {
  const isStandardInput = position.file === '-';
  return traceError(code, position, {
    expected: EXPECTED_KNOWN_FORMAT,
    got: showText(text),
    hint: [
      'paxcheck reads traces that start with a header (spec/trace-format.md), Jepsen histories,',
      `and log files that match a built-in map: ${BUILT_IN_MAPS}.`,
      ...(isStandardInput ? ['Maps are not detected on standard input; use --map NAME.'] : []),
      'To draft a map for another format, run:',
      `paxcheck map new ${isStandardInput ? 'FILE' : showArgument(position.file)}`,
    ].join(' '),
  });
}
