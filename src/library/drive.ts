/** An implementation in this process, driven message by message: what `paxcheck drive --module` and `paxcheck learn --module` do. */
import type { Verdict } from '../../model/rules/rules.js';
import type {
  AcceptorModule,
  AcceptorReport,
  ClusterModule,
  ClusterReport,
  DriveClusterOptions,
  DriveOptions,
  Learned,
  LearnReport,
  NodeModule,
  RoleDriveOptions,
  RoleReport,
} from '../drive/drive.js';
import {
  CLUSTER_DEFAULTS,
  describeClusterReport,
  describeLearned,
  describeReport,
  describeRole,
  driveClusterModule,
  driveModule,
  driveRoleModule,
  learnModule,
  SUITE_DEFAULTS,
} from '../drive/drive.js';
import type { Want } from './arguments.js';
import {
  aFunction,
  aText,
  expectArguments,
  given,
  having,
  isObject,
  oneOf,
  optionsOf,
  want,
  wholeNumber,
  withFields,
} from './arguments.js';

/** What a module exports whose leader is tested. */
export type LeaderModule = Omit<NodeModule, 'createLeader'> &
  Required<Pick<NodeModule, 'createLeader'>>;
/** What a module exports whose learner is tested. */
export type LearnerModule = Omit<NodeModule, 'createLearner'> &
  Required<Pick<NodeModule, 'createLearner'>>;

/** What there is about the subject, besides how far to go. */
interface Named {
  /** The name in the report, if the module has no `implementation`. Default: "module". */
  readonly name?: string;
}

/** Processes have time-outs, and modules have none. */
type InProcess<T> = Omit<T, 'startTimeout' | 'timeout' | 'maxBytes' | 'answering' | 'lockStep'> &
  Named;
export type AcceptorOptions = InProcess<DriveOptions>;
export type RoleOptions = InProcess<RoleDriveOptions>;
export type NodeOptions = InProcess<DriveClusterOptions>;

/** Options have the types of their defaults. */
const like = (defaults: object): Record<string, Want> =>
  Object.fromEntries(
    Object.entries(defaults).map(([name, value]) => [
      name,
      typeof value === 'number'
        ? wholeNumber(0)
        : typeof value === 'object'
          ? want('an object', isObject)
          : want(`a ${typeof value}`, (own) => typeof own === typeof value),
    ]),
  );
const everywhere = { name: aText, progress: aFunction, transcript: aFunction };
const acceptorOptions = optionsOf({ ...like(SUITE_DEFAULTS), ...everywhere });
const roleOptions = optionsOf({
  length: wholeNumber(1),
  maxStates: wholeNumber(1),
  seed: wholeNumber(0),
  ...everywhere,
});
const nodeOptions = optionsOf({
  ...like(CLUSTER_DEFAULTS),
  replay: having(
    'a schedule',
    { actions: want('actions', Array.isArray) },
    'paxcheck drive --save writes one',
  ),
  ...everywhere,
});

const moduleWith = (create: string): Want =>
  withFields({
    [create]: aFunction,
    capabilities: (given) => (given === undefined ? null : want('an object', isObject)(given)),
  });

/** Checks the arguments, and splits off the name. */
function prepared<T extends Named>(
  of: string,
  create: string,
  module: object,
  options: T,
  wanted: Want,
): [name: string, options: Omit<T, 'name'>] {
  expectArguments(of, { module: [module, moduleWith(create)], options: [options, wanted] });
  const { name = 'module', ...rest } = given(options);
  return [name, rest];
}

/**
 * Gives an acceptor all sequences of messages up to a length, judges each answer, and says what a cluster of such acceptors can do. Throws DriverError if the module
 * fails.
 *
 * ```ts
 * import type { AcceptorModule } from 'paxcheck/drive';
 * import { driveAcceptor } from 'paxcheck/drive';
 *
 * // It keeps its promises, and never tells how it voted.
 * const silent: AcceptorModule = {
 *   createAcceptor() {
 *     let promised = 0;
 *     return {
 *       deliver(message) {
 *         const ballot = Number(message.ballot);
 *         if (ballot < promised) return { kind: 'nack', ballot, of: message.kind };
 *         promised = ballot;
 *         return message.kind === 'prepare' ? { kind: 'promise', ballot, votes: [] } : { kind: 'accepted', ballot, value: message.value };
 *       },
 *     };
 *   },
 * };
 * const report = await driveAcceptor(silent, { length: 3 });
 * report.verdict; // => 'unsafe'
 * report.proof?.rule ?? report.symptom?.rule; // => 'promise-reports-highest-vote'
 * ```
 */
export async function driveAcceptor(
  module: AcceptorModule,
  options: AcceptorOptions = {},
): Promise<AcceptorReport> {
  const [name, rest] = prepared(
    'driveAcceptor',
    'createAcceptor',
    module,
    options,
    acceptorOptions,
  );
  return driveModule(module, name, rest);
}

/**
 * The same, and the acceptor as a state machine: `report.machine`, how it differs from the reference, and a picture for Graphviz.
 *
 * ```ts
 * import { learnAcceptor } from 'paxcheck/drive';
 *
 * // It promises, and never votes.
 * const { report, dot } = await learnAcceptor({
 *   createAcceptor() {
 *     let promised = 0;
 *     return {
 *       deliver({ kind, ballot }) {
 *         if (kind === 'accept' || Number(ballot) <= promised) return { kind: 'nack', ballot, of: kind };
 *         promised = Number(ballot);
 *         return { kind: 'promise', ballot, votes: [] };
 *       },
 *     };
 *   },
 * }, { length: 2 });
 * report.machine?.states.length; // => 4
 * dot?.startsWith('digraph'); // => true
 * ```
 */
export async function learnAcceptor(
  module: AcceptorModule,
  options: AcceptorOptions = {},
): Promise<Learned> {
  const [name, rest] = prepared(
    'learnAcceptor',
    'createAcceptor',
    module,
    options,
    acceptorOptions,
  );
  return learnModule(module, name, rest);
}

/**
 * Puts a leader into situations in which others lead, too, and judges what it proposes. Throws DriverError if the module fails.
 *
 * ```ts
 * import { driveLeader } from 'paxcheck/drive';
 *
 * // It proposes what its client asked for, whatever was voted for before.
 * const report = await driveLeader({
 *   createLeader({ node, nodes, leaders = [node] }) {
 *     let [ballot, wanted, promises] = [leaders.indexOf(node) + 1 - leaders.length, null as unknown, new Set<string>()];
 *     return {
 *       propose(value) {
 *         [ballot, wanted, promises] = [ballot + leaders.length, value, new Set()];
 *         return { kind: 'prepare', ballot };
 *       },
 *       deliver(message, from) {
 *         if (message.kind !== 'promise' || message.ballot !== ballot || promises.has(from)) return undefined;
 *         promises.add(from);
 *         return promises.size === Math.floor(nodes.length / 2) + 1 ? { kind: 'accept', ballot, value: wanted } : undefined;
 *       },
 *     };
 *   },
 * });
 * report.verdict; // => 'unsafe'
 * ```
 */
export async function driveLeader(
  module: LeaderModule,
  options: RoleOptions = {},
): Promise<RoleReport> {
  const [name, rest] = prepared('driveLeader', 'createLeader', module, options, roleOptions);
  return driveRoleModule('leader', module, name, rest);
}

/**
 * Tells a learner of votes, in every order, and judges what it takes for decided. Throws DriverError if the module fails.
 *
 * ```ts
 * import { driveLearner } from 'paxcheck/drive';
 *
 * // One vote is enough for it.
 * const report = await driveLearner({
 *   createLearner: () => ({ deliver: (message) => (message.kind === 'accepted' ? { kind: 'decided', value: message.value } : undefined) }),
 * });
 * report.verdict; // => 'unsafe'
 * ```
 */
export async function driveLearner(
  module: LearnerModule,
  options: RoleOptions = {},
): Promise<RoleReport> {
  const [name, rest] = prepared('driveLearner', 'createLearner', module, options, roleOptions);
  return driveRoleModule('learner', module, name, rest);
}

/**
 * Runs whole nodes as a cluster: delivers their messages, delays, drops and repeats them, crashes nodes, and judges what they say they did. Throws DriverError if the
 * module fails.
 *
 * ```ts
 * import { driveCluster } from 'paxcheck/drive';
 *
 * // Everybody decides what the own client asked for.
 * const report = await driveCluster({
 *   createNode: () => ({ propose: (value) => ({ events: [{ kind: 'decided', value }] }), deliver: () => undefined }),
 * }, { runs: 10 });
 * report.verdict; // => 'unsafe'
 * ```
 */
export async function driveCluster(
  module: ClusterModule,
  options: NodeOptions = {},
): Promise<ClusterReport> {
  const [name, rest] = prepared('driveCluster', 'createNode', module, options, nodeOptions);
  return driveClusterModule(module, name, rest);
}

export type AnyReport = AcceptorReport | LearnReport | RoleReport | ClusterReport;

/**
 * Any of these reports as lines for people. The report itself is what `--json` prints.
 *
 * ```ts
 * import { describeDrive, driveLearner } from 'paxcheck/drive';
 *
 * const report = await driveLearner({
 *   createLearner: () => ({ deliver: (message) => (message.kind === 'accepted' ? { kind: 'decided', value: message.value } : undefined) }),
 * }, { name: 'hasty' });
 * describeDrive(report)[0]!.startsWith('unsafe: hasty'); // => true
 * ```
 */
export function describeDrive(
  report: AnyReport,
  options: { readonly paint?: (verdict: Verdict) => string } = {},
): string[] {
  const aReport = having(
    'a report',
    { format: oneOf(['paxcheck-drive', 'paxcheck-learn']), role: aText },
    'the functions that drive something give one',
  );
  expectArguments('describeDrive', {
    report: [report, aReport],
    options: [options, optionsOf({ paint: aFunction })],
  });
  if (report.format === 'paxcheck-learn') return describeLearned(report, given(options));
  if (report.role === 'acceptor') return describeReport(report, given(options));
  return report.role === 'cluster'
    ? describeClusterReport(report, given(options))
    : describeRole(report, given(options));
}
