/** Says what a project's copy of a cluster host leaves untested, if a newer one has been shipped. */

import type { HelloAnswer } from '../../trace/wire/wire.js';

const FIRST_HOST_WITH = { syncs: 3, unsynced: 5 };

/**
 * What each version of the hosts made testable, in every language unless it names one. Version 6
 * only added a declaration, which `findClockProblem` refuses from older hosts. Version 9 only
 * made `nodeRoles` easier to use in Java and Rust; older hosts pass that field on too.
 */
const ADDITIONS: readonly { version: number; language?: string; except?: string; tests: string }[] =
  [
    { version: 2, language: 'Java', tests: 'assert statements, unless java runs with -ea' },
    { version: FIRST_HOST_WITH.syncs, tests: 'crashes between the syncs of one step' },
    { version: 4, tests: "stalls that a jump of one node's clock ends" },
    { version: FIRST_HOST_WITH.unsynced, tests: 'crashes that keep unsynced writes' },
    { version: 7, except: 'Go', tests: 'some assertions in background tasks' },
    { version: 8, language: 'JavaScript', tests: 'console.assert under another name' },
  ];

/** The first hosts sent no version, but named these capabilities. Modules also name `restart`. */
function hostVersionOf({ hostVersion, caps = {} }: HelloAnswer): number | undefined {
  const isFirstHost =
    ['cluster', 'crash', 'display'].every((name) => name in caps) && !('restart' in caps);
  return hostVersion ?? (isFirstHost ? 1 : undefined);
}

/** If true, `listUntestedByHost` names what is missing, with the remedy. */
export const isHostTooOldFor = (
  capability: keyof typeof FIRST_HOST_WITH,
  hello: HelloAnswer,
): boolean => (hostVersionOf(hello) ?? Infinity) < FIRST_HOST_WITH[capability];

export function listUntestedByHost(hello: HelloAnswer): string[] {
  const version = hostVersionOf(hello) ?? Infinity;
  // Only the JavaScript host names no language.
  const own = hello.implementation.language ?? 'JavaScript';
  return ADDITIONS.filter(
    ({ version: since, language = own, except = '' }) =>
      since > version && language === own && except !== own,
  ).map((addition) => `${addition.tests} (needs version ${addition.version} of the host)`);
}

/** Only the layers that users copied do not say whether they are confined. */
export const adviseOnCopiedLayer = ({ caps, hostVersion }: HelloAnswer): string[] =>
  caps?.sockets === true && hostVersion !== undefined && caps.confined === undefined
    ? [
        'This copy of the simulated sockets is outdated, and does not keep the program from changing ' +
          'your files. Use "paxcheck drive --program ADAPTER" instead; a Go adapter must first move ' +
          'into the package that it tests.',
      ]
    : [];

export function adviseHostUpdate(hello: HelloAnswer): string[] {
  const version = hostVersionOf(hello) ?? Infinity;
  return listUntestedByHost(hello).length > 0
    ? [
        `${hello.hostVersion === undefined ? 'If the nodes run in a copied host, it' : 'The host'} is version ${version}, and this paxcheck ships a newer one. ` +
          'Run "paxcheck init --template cluster", which says how to replace it.',
      ]
    : [];
}
