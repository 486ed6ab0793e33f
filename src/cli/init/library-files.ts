/**
 * Compares a project's library files with the shipped ones. These are the hosts, vector runners and
 * trace loggers, which work unchanged, unlike the samples, adapters and tests that users edit.
 */

/** These match a template's path under `conformance`. */
const HOST = /^starters\/cluster\/.*(host|tasks|repeatable\/main)\.\w+$/i;
const TRACE_LOGGER = /^starters\/(?!.*\/tests\/).*trace\.\w+$/i;
const VECTOR_RUNNER = /^vectors\/.*(runner|vector_?file)\.\w+$/i;

export const isLibraryTemplate = (sourcePath: string): boolean =>
  [HOST, TRACE_LOGGER, VECTOR_RUNNER].some((pattern) => pattern.test(sourcePath));

/** Only hosts carry a version, so the reason for any other file's difference is `unknown`. */
type Reason = 'older' | 'newer' | 'edited' | 'unknown';

export interface DifferingFile {
  readonly path: string;
  readonly reason: Reason;
}

/** The first hosts did not state their version. */
const FIRST_HOST_VERSION = 1;

function hostVersionIn(text: string): number | undefined {
  const digits = /\b(?:HOST_VERSION|hostVersion)(?:: *[\w[\]]+)? *= *(\d+)/.exec(text)?.[1];
  return digits === undefined ? undefined : Number(digits);
}

const withUnixLineEnds = (text: string): string => text.replaceAll('\r\n', '\n').trimEnd();

/** Returns why the kept text differs from the shipped one, or undefined if it does not. */
export function differenceOf(kept: string, shipped: string): Reason | undefined {
  if (withUnixLineEnds(kept) === withUnixLineEnds(shipped)) return undefined;
  const shippedVersion = hostVersionIn(shipped);
  if (shippedVersion === undefined) return 'unknown';
  const keptVersion = hostVersionIn(kept) ?? FIRST_HOST_VERSION;
  if (keptVersion === shippedVersion) return 'edited';
  return keptVersion < shippedVersion ? 'older' : 'newer';
}

const DESCRIPTIONS: Readonly<Record<Reason, string>> = {
  older: 'is older than the host that this paxcheck ships.',
  newer: 'is newer than the host that this paxcheck ships. Upgrade paxcheck, or replace the host.',
  edited: 'differs from the shipped host of the same version: it was edited, or lacks a later fix.',
  unknown: 'differs from the shipped file: it was edited, or comes from another release.',
};

export const describeDifference = ({ path, reason }: DifferingFile): string =>
  `${path} ${DESCRIPTIONS[reason]}\n` +
  'To replace it, delete that file and run this command again. Your other files are kept.';
