/** Tests a subject by the two routes that users have: the vector files and `drive --role leader`. */

import { readdirSync } from 'node:fs';
import type { DriveAnnouncement, LeaderModule } from '../../../../src/drive.js';
import { DriverError } from '../../../../src/drive/adapter/error.js';
import { driveRoleModule } from '../../../../src/drive/drive.js';
import { type VectorFile, run } from '../../../vectors/typescript/runner.js';
import { abilitiesOf, startModule } from '../../vectors/module-adapter.js';
import { loadShipped, shippedVectorPath } from '../../vectors/shipped-files.js';
import { StepLimitError } from './mutants.js';
import type { ClusterSubject } from './random-cluster.js';
import type { Disk, Message, Process } from './subjects/types.js';
import { isWellFormed } from './well-formed.js';

/**
 * What a route reports.
 * - `caught`: a vector case violates a rule, or `drive` says `unsafe`.
 * - `caught-after-error`: the test stops with an error, and is `caught` when run `supervised`.
 * - `error`: the subject throws, runs too long, or sends a malformed message.
 * - `undecided`: only `progress` fails, or `drive` says `inconclusive`.
 * - `passed`: nothing fails, or `drive` says `conforms` or `deviates`.
 */
export const OUTCOMES = ['caught', 'caught-after-error', 'error', 'undecided', 'passed'] as const;

export interface RouteResult {
  readonly outcome: (typeof OUTCOMES)[number];
  /** The violated rule or property, the verdict, or the error. */
  readonly detail: string;
}

/** Single-decree messages have no slot, but a subject's messages name slot 1. */
const withSlot = (message: Message): Message =>
  message.kind === 'promise'
    ? { ...message, votes: message.votes.map((vote) => ({ ...vote, slot: 1 })) }
    : ({ ...message, slot: 1 } as Message);
const withoutSlot = ({ slot: _slot, ...message }: Message & { slot?: number }): object => message;

/** Returns a module with its own, empty disks. The adapter has no logic, and is not mutated. */
function moduleOf({ start, isColocated, isSingleDecree }: ClusterSubject): LeaderModule {
  const disks = new Map<string, Disk>();
  const announce = (messages: Message[]): DriveAnnouncement[] =>
    (isSingleDecree ? messages.map(withoutSlot) : messages) as DriveAnnouncement[];
  const receive = (message: Message): Message => (isSingleDecree ? withSlot(message) : message);
  return {
    ...(!isSingleDecree && { profiles: ['multi'], noop: 'noop' }),
    capabilities: { crash: true, ...(isColocated && { colocated: true }) },
    disks: 'names',
    createLeader({ node, nodes, leaders = [node], dir }) {
      const disk: Disk = disks.get(dir) ?? new Map<string, string>();
      disks.set(dir, disk);
      const process = start({ node, nodes, leaders }, disk);
      return {
        propose: (value) => announce(process.propose(value as string)),
        fire: () => announce(process.timeout()),
        deliver: (message, from) => announce(process.deliver(receive(message as Message), from)),
      };
    },
  };
}

/** Loads the files of the subject's role: either the Multi-Paxos or the single-decree ones. */
export const loadVectorFiles = (isColocated: boolean, isSingleDecree = false): VectorFile[] =>
  readdirSync(shippedVectorPath(''), { recursive: true, encoding: 'utf8' })
    .filter((path) => (isColocated ? /^colocated.+json$/ : /^(multi-)?leader-/).test(path))
    .filter((path) => path.includes('multi-') !== isSingleDecree)
    .sort()
    .map((path) => loadShipped(path.replace(/\.json$/, '')));

const errorResult = (error: unknown): RouteResult => ({
  outcome: 'error',
  detail: String(error).split('\n')[0]!,
});

/**
 * Replays the files group by group, and stops after the first group with a violation or error, or
 * with `stopsAtStall` after the first that fails at all.
 */
export async function replayFiles(
  subject: ClusterSubject,
  files: readonly VectorFile[],
  { stopsAtStall = false } = {},
): Promise<RouteResult> {
  let result: RouteResult = { outcome: 'passed', detail: 'no failure' };
  try {
    for (const file of files)
      for (const group of file.groups) {
        const module = moduleOf(subject);
        const { failures } = await run(
          { ...file, groups: [group] },
          (init) => startModule(module, { ...init, role: 'leader' }),
          abilitiesOf(module, 'leader'),
        );
        const violation = failures.find(({ rule }) => rule !== 'progress');
        if (violation !== undefined) {
          const { rule, id } = violation;
          return {
            outcome: rule === 'message-format' ? 'error' : 'caught',
            detail: `[${rule}] ${id}`,
          };
        }
        if (failures.length > 0)
          result = { outcome: 'undecided', detail: `[progress] ${failures[0]!.id}` };
        if (failures.length > 0 && stopsAtStall) return result;
      }
  } catch (error) {
    return errorResult(error);
  }
  return result;
}

const OUTCOMES_BY_VERDICT = {
  unsafe: 'caught',
  inconclusive: 'undecided',
  deviates: 'passed',
  conforms: 'passed',
} as const;

type DriveOptions = Parameters<typeof driveRoleModule>[3];

async function driveLeader(subject: ClusterSubject, options: DriveOptions): Promise<RouteResult> {
  try {
    const { verdict, consequence } = await driveRoleModule(
      'leader',
      moduleOf(subject),
      'subject',
      options,
    );
    return { outcome: OUTCOMES_BY_VERDICT[verdict], detail: consequence?.property ?? verdict };
  } catch (error) {
    if (!(error instanceof DriverError)) throw error;
    return errorResult(error);
  }
}

/**
 * Treats a subject as the random cluster does: an exception restarts it, and a malformed message is
 * lost. Without this, an error would hide whether the cases can find a mutant's safety violation.
 */
const supervised = ({ start, ...traits }: ClusterSubject): ClusterSubject => ({
  ...traits,
  start(membership, disk) {
    let process: Process | undefined;
    function call(input: (process: Process) => Message[]): Message[] {
      try {
        process ??= start(membership, disk);
        return input(process).filter(isWellFormed);
      } catch (error) {
        if (error instanceof StepLimitError) throw error;
        process = undefined;
        return [];
      }
    }
    return {
      propose: (value) => call((running) => running.propose(value)),
      timeout: () => call((running) => running.timeout()),
      deliver: (message, from) => call((running) => running.deliver(message, from)),
    };
  },
});

async function testPastErrors(
  subject: ClusterSubject,
  route: (subject: ClusterSubject) => Promise<RouteResult>,
): Promise<RouteResult> {
  const result = await route(subject);
  if (result.outcome !== 'error') return result;
  const { outcome, detail } = await route(supervised(subject));
  return outcome === 'caught' ? { outcome: 'caught-after-error', detail } : result;
}

export const replayVectors = (
  subject: ClusterSubject,
  files: readonly VectorFile[],
): Promise<RouteResult> => testPastErrors(subject, (tested) => replayFiles(tested, files));

export const runDrive = (
  subject: ClusterSubject,
  options: DriveOptions = {},
): Promise<RouteResult> => testPastErrors(subject, (tested) => driveLeader(tested, options));

export const showsViolation = ({ outcome }: RouteResult): boolean =>
  outcome === 'caught' || outcome === 'caught-after-error';
