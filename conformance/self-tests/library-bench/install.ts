/** Builds each release at most once in a process. */

import { install } from '../installers.mjs';
import { BUGS } from './bugs.js';
import { type ReleaseName, releaseOf } from './releases.js';

const installErrors = new Map<string, string | null>();

/** Installs the release and those that replay its failures. Returns the reason if that fails. */
export function installWithFixes(release: ReleaseName): string | undefined {
  const fixes = BUGS.filter(({ faulty }) => faulty === release).flatMap(({ fixed }) => fixed ?? []);
  // The published releases come first, because their build may empty the folder.
  for (const name of [...fixes, release]) {
    const { folder, installer } = releaseOf(name);
    const key = [folder, ...installer.command].join(' ');
    if (!installErrors.has(key)) installErrors.set(key, install(folder, installer));
    const reason = installErrors.get(key);
    if (reason !== null) return reason;
  }
  return undefined;
}
