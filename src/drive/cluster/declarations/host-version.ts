/** Refuses the copies of our hosts and layers with which a test could mislead or do harm. */

import type { HelloAnswer } from '../../../trace/wire/wire.js';

/** An older host can pass a faulty node. */
const MIN_HOST_VERSION = 9;

/**
 * An adapter that speaks the protocol itself sends no version. Neither did the first hosts, but
 * such an adapter may send the same `hello` as they do, so only `init` can tell that they are old.
 */
export function findHostProblem({
  hostVersion,
  caps = {},
}: HelloAnswer): [declared: string, advice: string] | undefined {
  if (hostVersion === undefined) return undefined;
  // The shipped layers always say whether they are confined.
  if (caps.sockets === true && caps.confined === undefined)
    return [
      'simulated sockets without "confined", so it runs on an outdated copy of them, which lets the program change your files',
      'Delete the copy and its test. For Python, these are paxos_program/, paxos_host.py and ' +
        'test_paxos_program.py in paxos-program/. For Go, they are layer/, repeatable/, host.go and ' +
        'program_test.go in paxosprogram/, and adapter.go must move into the package that it tests. ' +
        'Then use "paxcheck drive --program ADAPTER". For a new test, run ' +
        '"paxcheck init --template program", and name your adapter in it.',
    ];
  if (hostVersion < MIN_HOST_VERSION)
    return [
      `version ${hostVersion} of its host, but a host older than version ${MIN_HOST_VERSION} can pass a faulty node`,
      'Delete the file of the host, and run "paxcheck init --template cluster". It writes the current ' +
        'host, keeps your other files, and names any further file to replace.',
    ];
  return undefined;
}
