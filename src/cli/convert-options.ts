/**
 * Parses `--acceptors` and `--quorums`. They describe the cluster when a run imported from TLC or
 * from an ITF (Informal Trace Format) file does not record its acceptors and quorums.
 */

import { UsageError } from '../base/usage-error.js';
import type { ImportOptions } from '../convert/from-states.js';
import type { QuorumRule } from '../trace/wire/wire.js';

const splitNames = (text: string): string[] => text.split(',').map((name) => name.trim());

/**
 * Parses `--acceptors` and `--quorums`. Throws UsageError on bad syntax. The acceptor names and
 * quorum sizes are validated later, as part of the trace header.
 */
export const parseClusterOptions = (
  acceptors: string | undefined,
  quorums: string | undefined,
): ImportOptions => ({
  ...(acceptors !== undefined && { acceptors: parseAcceptors(acceptors) }),
  ...(quorums !== undefined && { quorums: parseQuorums(quorums) }),
});

function parseAcceptors(text: string): string[] {
  const names = splitNames(text);
  if (names.includes('') || new Set(names).size < names.length)
    throw new UsageError(
      `--acceptors expects distinct names separated by commas, but got ${text}.`,
      'for example: --acceptors a1,a2,a3',
    );
  return names;
}

function parseQuorums(text: string): QuorumRule {
  if (text === 'majority') return { kind: 'majority' };
  const sizes = /^(\d{1,2}),(\d{1,2})$/.exec(text);
  if (sizes !== null)
    return { kind: 'flexible', phase1: Number(sizes[1]), phase2: Number(sizes[2]) };
  if (!/^\{[^{}]+\}(,\s*\{[^{}]+\})*$/.test(text))
    throw new UsageError(
      '--quorums expects "majority", two sizes such as 3,2, or ' +
        `sets such as {a1,a2},{a2,a3}, but got ${text}.`,
      'omit --quorums to use the default',
    );
  const sets = [...text.matchAll(/\{([^{}]+)\}/g)].map(([, members]) => splitNames(members!));
  return { kind: 'sets', phase1: sets, phase2: sets };
}
