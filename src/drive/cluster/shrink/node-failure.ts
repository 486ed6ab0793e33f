/** Shrinks the schedule that makes a node throw, fail an assertion or exit. */
import { DriverError } from '../../adapter/error.js';
import type { DrivenCluster } from '../cluster.js';
import type { ClusterHarness, ClusterRun } from '../harness.js';
import type { Schedule } from '../schedule.js';
import { actingNode } from '../schedule.js';
import type { Shrinking } from './shrink.js';
import { UserShrinkBudget } from './budget.js';
import { shrinkSchedule } from './shrink.js';

/** A failure of a node or its adapter, with the schedule that led to it. */
export class NodeFailure extends DriverError {
  constructor(
    { code, message, command, stderr, hint }: DriverError,
    readonly schedule: Schedule,
    /** Absent if the failure was not shrunk, or did not recur. */
    readonly shrinking?: Shrinking,
  ) {
    super(code, message, { stderr, ...(command !== undefined && { command }) }, hint);
  }
}

/** Timeouts and floods take too long to repeat, and a timeout may depend on the machine's load. */
export const isShrinkable = (error: unknown): error is NodeFailure =>
  error instanceof NodeFailure &&
  error.schedule.actions.length > 0 &&
  !['ADAPTER_TIMEOUT', 'ADAPTER_FLOOD'].includes(error.code);

const RECURRING_FAILURE_HINT =
  'The node fails again on the same schedule. Fix the bug, and keep the schedule as a regression ' +
  'test. If the implementation does not expect this input, answer with "skip".';

/** The line in which a runtime states why it ends the process. Stack frames are indented. */
const PANIC_LINE = /^(?!\s).*(panic|assert|error|exception|fatal)/i;
/** A source location, which is captured, or a value that changes when actions are removed. */
const VARYING_TEXT = /(\.[a-z]+:\d+)|"[^"]*"|\b\w*\d\w*/g;

/** Identifies a failure, so that shrinking does not drift from one assertion to another. */
function signatureOf({ code, message, stderr }: DriverError): string {
  const panic =
    code === 'ADAPTER_EXITED' ? stderr.filter((line) => PANIC_LINE.test(line)).at(-1) : '';
  return [code, message.split('\n')[0], panic].join(' ').replace(VARYING_TEXT, '$1');
}

type RestartAdapter = (node: string) => Promise<unknown>;

/** Runs schedules like the harness, but a node's failure ends only the run. */
class FailureTolerantRunner {
  readonly errors = new WeakMap<ClusterRun, DriverError>();
  private failedNode: string | null = null;

  constructor(
    private readonly harness: ClusterHarness,
    private readonly restartAdapter: RestartAdapter,
  ) {}

  async run(...[actions, ...settings]: Parameters<ClusterHarness['run']>): Promise<ClusterRun> {
    if (this.failedNode !== null) await this.restartAdapter(this.failedNode);
    this.failedNode = null;
    let cluster: DrivenCluster | undefined;
    try {
      return await this.harness.run(
        (newCluster) => {
          cluster = newCluster;
          return typeof actions === 'function' ? actions(cluster) : actions;
        },
        ...settings,
      );
    } catch (error) {
      if (!(error instanceof DriverError) || cluster === undefined) throw error;
      const run = {
        cluster,
        actions: cluster.performedActions,
        stuckNode: null,
        impossibleActionIndex: null,
      };
      this.failedNode = actingNode(run.actions.at(-1)!);
      this.errors.set(run, error);
      return run;
    }
  }
}

/** Returns the same failure with a shorter schedule. The harness must have working hosts. */
export async function shrinkNodeFailure(
  failure: NodeFailure,
  harness: ClusterHarness,
  restartAdapter: RestartAdapter,
  progress: (text: string) => void = () => undefined,
): Promise<NodeFailure> {
  const budget = new UserShrinkBudget(harness.options, progress);
  const runner = new FailureTolerantRunner(harness, restartAdapter);
  const hasSameFailure = (run: ClusterRun): boolean => {
    const error = runner.errors.get(run);
    return error !== undefined && signatureOf(error) === signatureOf(failure);
  };
  const repeatedRun = await runner.run(failure.schedule.actions, 'none');
  if (!hasSameFailure(repeatedRun)) return failure;
  const { run, runCount, stoppedBy } = await shrinkSchedule(
    runner,
    repeatedRun,
    { stopCondition: 'none', hasSameFailure, findingOf: () => undefined, isNodeFailure: true },
    budget,
  );
  const error = runner.errors.get(run)!;
  // The other errors are mistakes in the adapter, for which their own hints are more useful.
  const isAssertion = error.code === 'ADAPTER_ERROR' || error.code === 'ADAPTER_EXITED';
  return new NodeFailure(
    isAssertion ? new DriverError(error.code, error.message, error, RECURRING_FAILURE_HINT) : error,
    { ...failure.schedule, actions: run.actions },
    {
      originalActions: failure.schedule.actions.length,
      runs: runCount,
      ...(stoppedBy && { stoppedBy }),
    },
  );
}
