/**
 * Makes the final replays of a program after a signal. The signal may have stopped the main thread
 * anywhere, so that thread cannot wait for a node, but it can wait for another process.
 */

import { spawnSync } from 'node:child_process';
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { deserialize, serialize } from 'node:v8';
import type { ClusterFinding } from '../report/finding.js';
import type { CommandSubject } from '../threads/task.js';
import { asUnrecorded } from './final-replay.js';

export interface ReplayTask {
  readonly findings: readonly ClusterFinding[];
  readonly subject: CommandSubject;
}

const SCRIPT = fileURLToPath(new URL(`./child${extname(import.meta.url)}`, import.meta.url));

/** Docker kills a process ten seconds after its signal, and the report must be out by then. */
const MAX_WAIT_MS = 7000;

const TOO_SLOW = 'source lines, states and printed lines, because the test was interrupted';

/** Like `recordFindings`, but says in each finding if its replay has taken too long. */
export function recordInChildProcess(
  findings: readonly ClusterFinding[],
  subject: CommandSubject,
): ClusterFinding[] {
  if (findings.length === 0) return [];
  const { status, stdout } = spawnSync(process.execPath, [...process.execArgv, SCRIPT], {
    input: serialize({ findings, subject } satisfies ReplayTask),
    stdio: ['pipe', 'pipe', 'ignore'],
    timeout: MAX_WAIT_MS,
    maxBuffer: Infinity,
  });
  if (status === 0) return deserialize(stdout) as ClusterFinding[];
  return findings.map((finding) => ({
    ...asUnrecorded(finding, TOO_SLOW),
    ...(finding.shortRun && { shortRun: asUnrecorded(finding.shortRun, TOO_SLOW) }),
  }));
}
