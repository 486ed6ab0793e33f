/** What `main.ts` needs to know about a real system. */

export interface Scenario {
  readonly name: string;
  /**
   * Runs the system in an empty folder and checks its log files. Throws if the test fails. Returns
   * a description of what was confirmed. The caller kills the processes that are still running.
   */
  readonly run: (folder: string) => Promise<string>;
}

export interface System {
  /** Installs what is missing. Returns the reason if the system cannot run on this machine. */
  readonly install: () => string | undefined;
  readonly scenarios: readonly Scenario[];
}

/**
 * The system under test did not start or answer in time, which says nothing about paxcheck. The
 * scenario is tried once more, and then skipped.
 */
export class SystemUnavailable extends Error {}
