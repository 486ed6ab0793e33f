import type { SnapshotEvent, TraceHeader } from '../../../../trace/wire/wire.js';

/**
 * Returns undefined if the event may mean either kind of snapshot, as in `multi`, because the
 * trace's version has no `installed`.
 */
export const isInstalled = (event: SnapshotEvent, { version }: TraceHeader): boolean | undefined =>
  event.installed ?? (/^1\.[0-4]$/.test(version) ? undefined : false);
