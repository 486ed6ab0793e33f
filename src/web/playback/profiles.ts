/**
 * The protocol families whose traces the teaching page can check. The checkers for other families
 * are not bundled into the page.
 */
import { multiProfile } from '../../check/profiles/multi/multi.js';
import { registerProfile } from '../../check/profiles/register/profile.js';
import { synodProfile } from '../../check/profiles/synod/synod.js';
import type { CheckProfile } from '../../check/types/profile.js';
import { traceError } from '../../trace/parse/errors.js';
import type { ProfileId } from '../../trace/wire/profiles.js';
import { traceProfileOf } from '../../trace/wire/profiles.js';
import type { TraceHeader } from '../../trace/wire/wire.js';

/** The maximum number of events per trace that the page keeps in memory. */
export const MAX_PAGE_EVENTS = 300_000;

const PAGE_PROFILES: Readonly<Partial<Record<ProfileId, CheckProfile>>> = {
  synod: synodProfile,
  multi: multiProfile,
  register: registerProfile,
};

/** Returns the profile that checks a trace. Throws a TraceError about `file` if the page cannot. */
export function pageProfileOf(header: TraceHeader, file = ''): CheckProfile {
  const profile = PAGE_PROFILES[header.profile];
  if (profile !== undefined) return profile;
  const unsupportedFeature = traceProfileOf(header).adoptsWholeLogs
    ? 'a whole-log protocol such as Raft'
    : 'Fast Paxos';
  throw traceError(
    'UNSUPPORTED',
    { file, field: 'profile' },
    {
      expected: 'single-decree Paxos, Multi-Paxos or a register',
      got: unsupportedFeature,
      hint: 'this page cannot show that protocol; run "paxcheck check" on the trace instead',
    },
  );
}
