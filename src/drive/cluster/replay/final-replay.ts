/**
 * Replays each finding to add what would slow the search: what its nodes print, their states, and a
 * program's lines. It uses new processes after the verdict is decided, and so cannot change that.
 */

import { findErrorLine } from '../../../base/error-lines.js';
import { isSameJson } from '../../../base/objects.js';
import {
  type Envelope,
  type LivenessCheck,
  type RecordedStep,
  actingNode,
  cutOf,
  idsOf,
  setupOf,
} from '../../../schedule/schedule.js';
import type { NodeAnswer } from '../../../trace/wire/wire.js';
import type { Connection } from '../../adapter/connection.js';
import { AdapterProcess } from '../../adapter/driver.js';
import { DriverError } from '../../adapter/error.js';
import { PrintedLines, capturingConsole } from '../../adapter/printed-lines.js';
import type { Disks } from '../../adapter/temp-folder.js';
import { ClusterHarness } from '../harness/harness.js';
import { runLivenessPhase } from '../liveness/phase.js';
import { CLUSTER_DEFAULTS } from '../options/options.js';
import {
  ASSERTION,
  assertionMessageOf,
  failedCommandOf,
  isAssertion,
} from '../recording/node-failure.js';
import { signatureOfUncaught } from '../recording/uncaught.js';
import type { ClusterFinding } from '../report/finding.js';
import { type ProgramEffects, withProgramLines } from '../report/program-lines.js';
import type { DrivenCluster } from '../run/cluster.js';
import { type NodeHosts, delegateTo, openHosts, withOutcomesOnly } from '../run/hosts.js';
import { withSortedOutput } from '../run/output-order.js';
import { stepsOf } from '../run/steps.js';
import type { CommandSubject } from '../threads/task.js';
import { type CheckStep, withNotes } from './last-actions.js';

/** Connects to a node whose stderr goes to `printed`. */
export type ConnectPrinting = (printed: PrintedLines) => Connection;

export const connectPrintingTo =
  ({ command, limits }: CommandSubject): ConnectPrinting =>
  (printed) =>
    new AdapterProcess(command, { ...limits, answering: 'node', onStderr: printed.push });

/** Only an unshrunk schedule should reach these limits. */
const MAX_RECORDED_CHARS = 4_000_000;
const MAX_REPLAY_MS = 10_000;
/** Enough for a failed liveness check to show what the nodes make of its first request. */
const RECORDED_CHECK_STEPS = 60;
const MAX_CHECK_LINES = 200;
/** Enough for a busy cluster to repeat itself. */
const WATCHED_STALL_STEPS = 500;

const DIFFERENT_RUN = 'states and printed lines, because the nodes did not repeat this run';

/** Returns the findings in their order, each with what its replay has added. */
export async function recordFindings(
  findings: readonly ClusterFinding[],
  connect: ConnectPrinting,
  disks: Disks,
): Promise<ClusterFinding[]> {
  const recorded: ClusterFinding[] = [];
  const setup = { connect, disks, asksForState: true };
  for (const finding of findings)
    recorded.push({
      ...(await withFinalReplay(finding, setup)),
      ...(finding.shortRun && { shortRun: await withFinalReplay(finding.shortRun, setup) }),
    });
  return recorded;
}

interface ReplaySetup {
  readonly connect: ConnectPrinting;
  readonly disks: Disks;
  readonly asksForState: boolean;
}

async function withFinalReplay(
  finding: ClusterFinding,
  setup: ReplaySetup,
): Promise<ClusterFinding> {
  const unrecorded = (): ClusterFinding => asUnrecorded(finding, DIFFERENT_RUN);
  if (finding.differs !== undefined) return unrecorded();
  const printed = new PrintedLines();
  let stateError: DriverError;
  let hosts: NodeHosts | undefined;
  try {
    hosts = await openHosts(idsOf(finding), () => setup.connect(printed));
    const replay = new FinalReplay(
      withOutcomesOnly(hosts, finding.outcomesOnly === true),
      printed,
      setup,
    );
    return (await capturingConsole(printed, () => replay.record(finding))) ?? unrecorded();
  } catch (error) {
    if (!(error instanceof DriverError)) throw error;
    if (!setup.asksForState || failedCommandOf(error).command !== 'state') return unrecorded();
    stateError = error;
  } finally {
    await hosts?.close();
  }
  return withFinalReplay(
    {
      ...finding,
      notRecorded: `states, because the state command failed: ${assertionMessageOf(stateError)}`,
    },
    { ...setup, asksForState: false },
  );
}

/** A program's messages can be decoded without a replay. */
export const asUnrecorded = (finding: ClusterFinding, notRecorded: string): ClusterFinding =>
  withLines({ ...finding, notRecorded }, [], []);

/** `effects` belong to the starts and the first steps. */
function withLines(
  finding: ClusterFinding,
  effects: readonly ProgramEffects[],
  checkSteps: readonly CheckStep[],
  earlier?: readonly Envelope[],
): ClusterFinding {
  const { start = [], steps = [], lastActions } = finding;
  const stepCount = start.length + steps.length;
  const noted = withProgramLines(
    [...start, ...steps, ...checkSteps],
    [...effects, ...checkSteps],
    earlier,
  );
  const notedCheck = noted.slice(stepCount);
  return {
    ...finding,
    start: noted.slice(0, start.length),
    steps: noted.slice(start.length, stepCount),
    ...(lastActions && { lastActions: lastActions.map((action) => withNotes(action, notedCheck)) }),
  };
}

/**
 * The finding may have another reading of a cut step, which also renumbers later events. A fault's
 * text may name a temporary file.
 */
const comparablePart = ({ events = [], met: _, ...step }: RecordedStep): object => ({
  ...withSortedOutput(step),
  events: step.cut ? [] : events.map(({ event }) => event),
});

class FinalReplay {
  /** One for each node's start, then one for each action. */
  private readonly observations: Pick<RecordedStep, 'printed' | 'state'>[] = [];
  private readonly effects: ProgramEffects[] = [];
  /** Those of the latest answer. */
  private latestEffects: ProgramEffects = {};
  /** What the nodes have sent before the schedule's first action. */
  private readonly sent: Envelope[] = [];
  private hasBegun = false;
  private recordedChars = 0;
  private isInCheck = false;
  private readonly checkSteps: CheckStep[] = [];
  /** What a program prints in the check's first steps, and in the first step with an error. */
  private readonly checkLines: string[] = [];
  private keepsAllLines = true;

  constructor(
    private readonly hosts: NodeHosts,
    private readonly printed: PrintedLines,
    private readonly setup: ReplaySetup,
  ) {}

  /** Returns undefined if the nodes answer otherwise than in the finding. Throws DriverError. */
  async record(finding: ClusterFinding): Promise<ClusterFinding | undefined> {
    const { actions, nodes, start = [], steps = [] } = finding;
    const harness = this.createHarness(nodes);
    // Discard the output of launchers and build tools.
    await this.printed.take();
    const cluster = await harness.createCluster({
      ...setupOf(finding),
      ...(finding.output?.[0] !== undefined && {
        endsAtUncaught: signatureOfUncaught(finding.output[0]),
      }),
    });
    this.hasBegun = true;
    // What a calm start prints matters only if the cluster then does nothing.
    if (finding.calmMs && actions[0]?.do !== 'quiet') await this.printed.take();
    const deadlineMs = performance.now() + MAX_REPLAY_MS;
    let notRecorded = finding.notRecorded;
    for (const [index, action] of actions.entries()) {
      if (action.do === 'quiet') break;
      if (this.recordedChars > MAX_RECORDED_CHARS || performance.now() > deadlineMs) {
        notRecorded = `states and printed lines after step ${index}, because the run is too long`;
        break;
      }
      this.latestEffects = {};
      const isLast = index === actions.length - 1;
      try {
        if (!(await cluster.apply(action)) || (isLast && finding.rule === ASSERTION))
          return undefined;
      } catch (error) {
        if (!isLast || !(error instanceof DriverError) || !isAssertion(error)) throw error;
        // The report shows the stack trace already.
        await this.observe(null, error.isUncaught ? finding.output : []);
        break;
      }
      const [node, cut] = [actingNode(action), cutOf(action)];
      if (cut !== undefined) this.latestEffects.files?.splice(cut - 1);
      await this.observe(cluster.crashedNodes.has(node ?? '') ? null : node);
    }
    const repeated = stepsOf(cluster, cluster.performedActions);
    const repeatedSteps = [...repeated.start, ...repeated.steps];
    const foundSteps = [...start, ...steps].slice(0, repeatedSteps.length);
    if (!isSameJson(repeatedSteps.map(comparablePart), foundSteps.map(comparablePart)))
      return undefined;
    const next = actions[this.observations.length - nodes];
    if (next?.do === 'quiet' && finding.rule === 'stuck') {
      this.isInCheck = true;
      const phase = harness.livenessPhaseAt(next.node, cluster, RECORDED_CHECK_STEPS);
      await runLivenessPhase(cluster, { ...phase, ...next });
      this.keepsAllLines = false;
      if (this.isProgram) await this.watchStall(harness, cluster, next);
      this.latestEffects = {};
      await this.observe(null);
    }
    const recorded = [...start, ...steps].map((step, index) => ({
      ...step,
      ...this.observations[index],
    }));
    const replayed = {
      ...finding,
      start: recorded.slice(0, nodes),
      steps: recorded.slice(nodes),
      ...(notRecorded !== undefined && { notRecorded }),
    };
    return this.isProgram
      ? withLines(replayed, this.effects, this.checkSteps, this.sent)
      : replayed;
  }

  /** Goes on with the liveness check, to see the lines of whatever the nodes keep doing. */
  private async watchStall(
    harness: ClusterHarness,
    cluster: DrivenCluster,
    check: LivenessCheck,
  ): Promise<void> {
    const phase = harness.livenessPhaseAt(check.node, cluster, WATCHED_STALL_STEPS);
    await runLivenessPhase(cluster, { ...phase, ...check });
  }

  private createHarness(nodes: number): ClusterHarness {
    const hosts: NodeHosts = {
      ...delegateTo(this.hosts),
      // Nodes that start in parallel would mix their output.
      pipelineInit: () => undefined,
      init: async (body) => {
        const answer = this.takeEffects(
          body.node,
          await this.hosts.init({ ...body, ...(this.isProgram && { explain: true }) }),
        );
        if (this.observations.length < nodes) await this.observe(body.node);
        return answer;
      },
      callNode: async (node, body) => {
        const answer = this.takeEffects(node, await this.hosts.callNode(node, body));
        const { out = [], lines = [] } = this.latestEffects;
        if (this.isInCheck)
          this.checkSteps.push({ node, out, lines, ...('timer' in body && { timer: body.timer }) });
        if (this.isInCheck && this.isProgram) await this.takeCheckLines();
        return answer;
      },
    };
    return new ClusterHarness(hosts, this.setup.disks, CLUSTER_DEFAULTS, { followsSavedRun: true });
  }

  private async takeCheckLines(): Promise<void> {
    const [kept, lines] = [this.checkLines, await this.printed.take()];
    const isFirstError = findErrorLine(lines) >= 0 && findErrorLine(kept) < 0;
    if (isFirstError || (this.keepsAllLines && kept.length < MAX_CHECK_LINES)) kept.push(...lines);
  }

  private get isProgram(): boolean {
    return this.hosts.caps.sockets === true;
  }

  private takeEffects(from: string, answer: NodeAnswer): NodeAnswer {
    if (!('out' in answer || 'ok' in answer)) return answer;
    const { lines = [], ...rest } = answer as NodeAnswer & ProgramEffects;
    this.latestEffects = { lines, out: [...(rest.out ?? [])], files: [...(rest.files ?? [])] };
    if (!this.hasBegun) for (const each of rest.out ?? []) this.sent.push({ from, ...each });
    return rest;
  }

  /** Ends a step. `node` is null unless a node has acted and is still running. */
  private async observe(node: string | null, knownLines: readonly string[] = []): Promise<void> {
    const { caps } = this.hosts;
    const hasState = this.setup.asksForState && (caps.state === true || caps.display === true);
    const answer =
      hasState && node !== null ? await this.hosts.callNode(node, { command: 'state' }) : {};
    const printed = [...this.checkLines, ...(await this.printed.take())].filter(
      (line) => !knownLines.includes(line),
    );
    const observation = {
      ...(printed.length > 0 && { printed }),
      ...('state' in answer && { state: answer.state }),
    };
    this.observations.push(observation);
    this.effects.push(this.latestEffects);
    this.recordedChars += JSON.stringify(observation).length;
  }
}
