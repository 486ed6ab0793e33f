/** Tells which lines need version 1.4 of the format, so that writers declare it only if they must. */
import type { TraceHeader } from './wire.js';

/** The version that added commands, and chosen values in promises. */
export const COMMANDS_VERSION = '1.4';

/** Returns true for the event kinds that describe one command of a slot. */
export const isCommandKind = (kind: string): boolean => kind === 'executed' || kind === 'skipped';

export const predatesCommands = (version: string): boolean => /^1\.[0-3]$/.test(version);

/** Returns true if an event, or a map's template for one, has a kind or field of version 1.4. */
export function needsCommandsVersion(event: { readonly kind: string }): boolean {
  const { votes } = event as { readonly votes?: unknown };
  return (
    isCommandKind(event.kind) ||
    'ops' in event ||
    (Array.isArray(votes) && votes.some((vote: object) => Object.hasOwn(vote, 'chosen')))
  );
}

/** Returns the header, with its version raised to 1.4 if it is lower. */
export const withCommandsVersion = (header: TraceHeader): TraceHeader =>
  predatesCommands(header.version) ? { ...header, version: COMMANDS_VERSION } : header;
