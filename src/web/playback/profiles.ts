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

const PAGE_PROFILES: Readonly<Partial<Record<ProfileId, CheckProfile>>> = {
  synod: synodProfile,
  multi: multiProfile,
  register: registerProfile,
};

/** Returns the profile that checks a trace. Throws TraceError if the page does not support it. */
export function pageProfileOf(header: TraceHeader): CheckProfile {
  const profile = PAGE_PROFILES[header.profile];
  if (profile !== undefined) return profile;
  const unsupportedFeature = traceProfileOf(header).adoptsWholeLogs
    ? 'logs that are adopted as a whole'
    : 'ballots in which clients propose';
  throw traceError(
    'UNSUPPORTED',
    { file: '', field: 'profile' },
    {
      expected: 'decisions, slot by slot',
      got: unsupportedFeature,
      hint: '"paxcheck check" judges them',
    },
  );
}
