// Finds the languages that have a host, each described by the `language.json` of its folder.

import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const FAULTS = ['reply before sync', 'no sync', 'lowest vote', 'half quorum'] as const;

/** Replaces every occurrence of a text in a generated file. */
export interface Edit {
  file: string;
  from: string;
  to: string;
}

/** The commands are for Bash. If a `requires` command fails, its part is skipped. */
interface Description {
  requires: string;
  /** Whether handlers can sleep and wait for replies. */
  canWait: boolean;
  /** Whether `caps.cluster: false` gives each start of a node new globals. */
  resetsGlobals?: boolean;
  /** Runs in a temporary copy of the starter, with the probe's folder copied over it. */
  probe: { build?: string; start: string };
  /** The command that starts a probe, for each kind of timer that the host cannot see. */
  hiddenTimers?: Record<string, string>;
  /** The commands that start the lease nodes, by title. The probe's `build` builds them too. */
  leases?: Record<string, string>;
  /** Runs in such a copy too. Here `requires` may install the tools. `npm run lint` covers JavaScript. */
  lint?: { requires?: string; run: string };
  /** Runs in an empty folder after `paxcheck init`. Here `requires` may install the test runner. */
  test: { requires?: string; run: string };
  /** The generated test must fail with each of these. */
  faults: Record<(typeof FAULTS)[number], Edit[]>;
}

export interface Language extends Description {
  name: string;
  probeFolder: string;
  starterFolder: string;
}

const here = fileURLToPath(new URL('.', import.meta.url));
const descriptionFile = (name: string) => join(here, name, 'language.json');

/** The named languages, or all if there are no names. */
export function findLanguages(names: string[]): Language[] {
  const known = readdirSync(here).filter((name) => existsSync(descriptionFile(name)));
  return (names.length > 0 ? names : known).map((name) => {
    assert(known.includes(name), `Unknown language ${name}. Choose from: ${known.join(', ')}`);
    return {
      ...(JSON.parse(readFileSync(descriptionFile(name), 'utf8')) as Description),
      name,
      probeFolder: join(here, name),
      starterFolder: join(here, '../../starters/cluster', name),
    };
  });
}
