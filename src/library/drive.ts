/**
 * The public API for testing an in-process implementation, equivalent to `paxcheck drive --module`
 * and `paxcheck learn --module`.
 */

import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Verdict } from '../../model/rules/rules.js';
import { isObject, omitUndefined } from '../base/objects.js';
import {
  type AcceptorModule,
  type AcceptorReport,
  type ClusterModule,
  type ClusterReport,
  type DriveClusterOptions,
  type DriveOptions,
  type FactoryName,
  type Learned,
  type NodeModule,
  type RoleDriveOptions,
  type RoleReport,
  type AnyReport,
  CLUSTER_DEFAULTS,
  adviseOnRunNumber,
  exportsFactory,
  readModule,
  driveClusterModule,
  driveModule,
  driveRoleModule,
  learnModule,
  loadNodeModule,
  SUITE_DEFAULTS,
  describeAnyReport,
} from '../drive/drive.js';
import {
  type Validator,
  functionValidator,
  stringValidator,
  validateArguments,
  describedObject,
  oneOf,
  strictOptions,
  booleanValidator,
  createValidator,
  integerInRange,
  limitValidator,
  objectWithFields,
  objectValidator,
} from './arguments.js';

/** The exports of a module whose leader is tested. */
export type LeaderModule = Omit<NodeModule, 'createLeader'> &
  Required<Pick<NodeModule, 'createLeader'>>;
/** The exports of a module whose learner is tested. */
export type LearnerModule = Omit<NodeModule, 'createLearner'> &
  Required<Pick<NodeModule, 'createLearner'>>;

/** Lets each handler that may return undefined also return null. */
type WithNullReplies<Instance> = {
  [Name in keyof Instance]: NonNullable<Instance[Name]> extends (
    ...inputs: infer Inputs
  ) => infer Result
    ? undefined extends Result
      ? (...inputs: Inputs) => Result | null | Promise<Awaited<Result> | null>
      : Instance[Name]
    : Instance[Name];
};

type WithLenientFactories<Module> = {
  [Name in keyof Module]: NonNullable<Module[Name]> extends (init: infer Init) => infer Instance
    ? (
        init: Init,
      ) => WithNullReplies<Awaited<Instance>> | Promise<WithNullReplies<Awaited<Instance>>>
    : Module[Name];
};

/** A module as its author may write it. The module types stay narrower, for code that calls them. */
type Exports<Module> =
  | WithLenientFactories<Module>
  | { readonly default: WithLenientFactories<Module> };

/** A `URL` object. These types must compile without the types of Node or the DOM. */
interface FileUrl {
  readonly href: string;
}

/** Options that describe the implementation under test. */
interface NameOption {
  /** The name in the report, if the module has no `implementation`. Default: "module". */
  readonly name?: string;
}

/** Removes the options that apply only to child processes, such as timeouts, and adds `name`. */
type InProcess<T> = Omit<T, 'startTimeout' | 'timeout' | 'maxBytes' | 'answering' | 'lockStep'> &
  NameOption;
export type AcceptorOptions = InProcess<DriveOptions>;
export type RoleOptions = InProcess<RoleDriveOptions>;
export type NodeOptions = InProcess<DriveClusterOptions>;

/** Derives a validator for each option from the type of its default value. */
const validatorsFromDefaults = (defaults: object): Record<string, Validator> =>
  Object.fromEntries(
    Object.entries(defaults).map(([name, value]) => [
      name,
      typeof value === 'number'
        ? integerInRange(0)
        : typeof value === 'object'
          ? objectValidator
          : createValidator(
              `a ${typeof value}`,
              (actualValue) => typeof actualValue === typeof value,
            ),
    ]),
  );
const commonOptions = {
  name: stringValidator,
  progress: functionValidator,
  transcript: functionValidator,
  knownFailures: createValidator(
    'a list of rule ids',
    (ids) => Array.isArray(ids) && ids.every((id) => typeof id === 'string'),
  ),
};
const acceptorOptions = strictOptions({
  ...validatorsFromDefaults(SUITE_DEFAULTS),
  ...commonOptions,
});
const roleOptions = strictOptions({
  length: integerInRange(1),
  maxStates: integerInRange(1),
  seed: integerInRange(0),
  ...commonOptions,
});
const isValidShard = ({ number, shardCount }: Readonly<Record<string, unknown>>): boolean =>
  integerInRange(1)(shardCount) === null && integerInRange(1, Number(shardCount))(number) === null;
const runNumberValidator: Validator = (run) => {
  const problem = integerInRange(0)(run);
  if (problem !== null) return problem;
  const hint = adviseOnRunNumber(run as number);
  return hint === undefined
    ? null
    : { path: '', expected: 'a run id of this release', got: String(run), hint };
};
const nodeOptions = strictOptions({
  ...validatorsFromDefaults(CLUSTER_DEFAULTS),
  maxSeconds: limitValidator,
  shrinkSeconds: limitValidator,
  maxStates: integerInRange(1),
  run: runNumberValidator,
  notify: functionValidator,
  threads: integerInRange(1),
  shard: createValidator(
    'a shard such as { number: 2, shardCount: 4 }',
    (shard) => isObject(shard) && isValidShard(shard),
  ),
  replay: describedObject(
    'a schedule',
    { actions: createValidator('actions', Array.isArray) },
    'create one with paxcheck drive --save',
  ),
  ...commonOptions,
});

const moduleValidator =
  (factoryName: FactoryName): Validator =>
  (module) =>
    exportsFactory(module, factoryName)
      ? null
      : objectWithFields({ [factoryName]: functionValidator })(module);

/** Validates the arguments, reads the module's exports as `--module` does, and runs `suite`. */
async function runOnModule<Options extends NameOption, Report>(
  functionName: string,
  factoryName: FactoryName,
  module: object,
  options: Options,
  validator: Validator,
  suite: (
    module: AcceptorModule & ClusterModule,
    name: string,
    options: Omit<Options, 'name'>,
  ) => Promise<Report>,
): Promise<Report> {
  validateArguments(functionName, {
    module: [module, moduleValidator(factoryName)],
    options: [options, validator],
  });
  const { name = 'module', ...driveOptions } = omitUndefined(options);
  return await suite(
    readModule(module, factoryName) as AcceptorModule & ClusterModule,
    name,
    driveOptions,
  );
}

/**
 * Sends an acceptor every message sequence up to a given length, checks each reply, and reports
 * whether a cluster of such acceptors is safe. Throws DriverError if the module fails.
 *
 * ```ts
 * import type { AcceptorModule } from 'paxcheck/drive';
 * import { driveAcceptor } from 'paxcheck/drive';
 *
 * // This acceptor keeps its promises but never reports its votes.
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
  module: Exports<AcceptorModule>,
  options: AcceptorOptions = {},
): Promise<AcceptorReport> {
  return runOnModule(
    'driveAcceptor',
    'createAcceptor',
    module,
    options,
    acceptorOptions,
    driveModule,
  );
}

/**
 * Tests an acceptor like `driveAcceptor` and also returns its learned state machine
 * (`report.machine`), its differences from the reference, and a Graphviz diagram.
 *
 * ```ts
 * import { learnAcceptor } from 'paxcheck/drive';
 *
 * // This acceptor promises but never votes.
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
  module: Exports<AcceptorModule>,
  options: AcceptorOptions = {},
): Promise<Learned> {
  return runOnModule(
    'learnAcceptor',
    'createAcceptor',
    module,
    options,
    acceptorOptions,
    learnModule,
  );
}

/**
 * Runs a leader through scenarios with competing leaders and checks its proposals. Throws
 * DriverError if the module fails.
 *
 * ```ts
 * import { driveLeader } from 'paxcheck/drive';
 *
 * // This leader proposes its client's value and ignores reported votes.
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
  module: Exports<LeaderModule>,
  options: RoleOptions = {},
): Promise<RoleReport> {
  return runOnModule('driveLeader', 'createLeader', module, options, roleOptions, (...subject) =>
    driveRoleModule('leader', ...subject),
  );
}

/**
 * Delivers votes to a learner in every order and checks its decisions. Throws DriverError if the
 * module fails.
 *
 * ```ts
 * import { driveLearner } from 'paxcheck/drive';
 *
 * // This learner decides after a single vote.
 * const report = await driveLearner({
 *   createLearner: () => ({ deliver: (message) => (message.kind === 'accepted' ? { kind: 'decided', value: message.value } : undefined) }),
 * });
 * report.verdict; // => 'unsafe'
 * ```
 */
export async function driveLearner(
  module: Exports<LearnerModule>,
  options: RoleOptions = {},
): Promise<RoleReport> {
  return runOnModule('driveLearner', 'createLearner', module, options, roleOptions, (...subject) =>
    driveRoleModule('learner', ...subject),
  );
}

/**
 * Runs complete nodes as a cluster with fault injection (delayed, dropped and duplicated messages,
 * and crashes) and checks the events that they report. Throws DriverError if the module fails.
 * To use several threads, pass the module's `file:` URL, so that each thread can import it.
 *
 * ```ts
 * import { driveCluster } from 'paxcheck/drive';
 *
 * // Each node decides its own client's value.
 * const report = await driveCluster({
 *   createNode: () => ({ propose: (value) => ({ events: [{ kind: 'decided', value }] }), deliver: () => undefined }),
 * }, { runs: 10 });
 * report.verdict; // => 'unsafe'
 * ```
 */
export async function driveCluster(
  module: Exports<ClusterModule> | FileUrl,
  options: NodeOptions = {},
): Promise<ClusterReport> {
  const file = module instanceof URL ? { path: fileURLToPath(module) } : undefined;
  const loadedModule = file === undefined ? module : await loadNodeModule(file.path);
  return runOnModule(
    'driveCluster',
    'createNode',
    loadedModule,
    options,
    nodeOptions,
    (nodeModule, name, driveOptions) => {
      const reportedName = file === undefined ? name : (options.name ?? basename(file.path));
      return driveClusterModule(nodeModule, reportedName, driveOptions, file);
    },
  );
}

/**
 * Formats a report from any of the drive functions as lines of text. The report object itself is
 * what `--json` prints. `verbose` adds the rule table and statistics.
 *
 * ```ts
 * import { describeDrive, driveLearner } from 'paxcheck/drive';
 *
 * const report = await driveLearner({
 *   createLearner: () => ({ deliver: (message) => (message.kind === 'accepted' ? { kind: 'decided', value: message.value } : undefined) }),
 * }, { name: 'hasty' });
 * describeDrive(report)[0]!.startsWith('UNSAFE  hasty'); // => true
 * ```
 */
export function describeDrive(
  report: AnyReport,
  options: { readonly paint?: (verdict: Verdict) => string; readonly verbose?: boolean } = {},
): string[] {
  const reportValidator = describedObject(
    'a report',
    { format: oneOf(['paxcheck-drive', 'paxcheck-learn']), role: stringValidator },
    'use the value returned by a drive function, such as driveAcceptor',
  );
  validateArguments('describeDrive', {
    report: [report, reportValidator],
    options: [options, strictOptions({ paint: functionValidator, verbose: booleanValidator })],
  });
  return describeAnyReport(report, omitUndefined(options));
}
