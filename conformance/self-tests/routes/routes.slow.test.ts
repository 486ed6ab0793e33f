/**
 * The routes never judge one behaviour differently. Each test records what one route saw of an
 * implementation and how that route judged it, and gives the same behaviour to the other routes.
 * A route that does not provoke a bug contradicts no other.
 */

import { describe, expect, it, vi } from 'vitest';
import { type Finding, isSafetyFinding } from '../../../src/check/rules/finding.js';
import { isSafetyRule } from '../../../src/drive/acceptor/review.js';
import type { NodeModule } from '../../../src/drive/adapter/module/module.js';
import {
  createModuleTarget,
  driveInputs,
  driveRoleModule,
  parseInputs,
  type NamedInputs,
} from '../../../src/drive/drive.js';
import { RoleFindings } from '../../../src/drive/leader-learner/explore.js';
import {
  checkLastStep,
  toCaseTrace,
} from '../../../src/drive/leader-learner/scenario/check-scenario.js';
import { nodeActionsOf } from '../../../src/drive/leader-learner/scenario/own-replies.js';
import { type Scenario, inputsKeyOf } from '../../../src/drive/leader-learner/scenario/scenario.js';
import type { RoleName } from '../../../src/drive/leader-learner/scenario/subject.js';
import {
  type ScenarioConfig,
  scenarioToTrace,
} from '../../../src/drive/leader-learner/scenario/trace.js';
import type { Trace } from '../../../src/trace/trace.js';
import { declaringRunStart } from '../../../src/trace/wire/versions.js';
import type { TraceEvent, TraceHeader } from '../../../src/trace/wire/wire.js';
import { writeTrace } from '../../../src/trace/write.js';
import { type Message, type VectorFile, run } from '../../vectors/typescript/runner.js';
import { simulateCluster } from '../erasure/cluster-runs.js';
import { traceOfExchanges } from '../vectors/differential/checker-oracle.js';
import { type Exchange, messageOf } from '../vectors/differential/faulty-node.js';
import { abilitiesOf, startModule } from '../vectors/module-adapter.js';
import { loadShipped } from '../vectors/shipped-files.js';
import { hasUnusualProposal, sampleOf } from './testing/samples.js';
import { judgeSavedTrace } from './testing/saved-trace.js';
import {
  type Subject,
  ACCEPTORS,
  CLUSTER_NODES,
  COLOCATED_NODES,
  LEADERS,
  LEARNERS,
} from './testing/subjects.js';

const IS_EXHAUSTIVE = process.env.PAXCHECK_SLOW === 'all';
/** How many behaviours of one implementation are compared, of each kind: rejected, unusual, any. */
const SAMPLE_SIZE = IS_EXHAUSTIVE ? 100 : 2;
const CASES_PER_GROUP = IS_EXHAUSTIVE ? 100 : 2;
const DRIVE_BOUNDS = IS_EXHAUSTIVE ? { maxStates: 300 } : { length: 1, maxStates: 4 };
const SIMULATED_RUNS = IS_EXHAUSTIVE ? 20 : 1;
const ACTIONS_PER_RUN = 150;

/** These correct leaders rely on an exception to the rules of phase 1, which few cases call for. */
const EXCEPTION_USERS = ['proud', 'H13', 'Reminder', 'log-repeats'];
const ONE_PER_PROFILE = ['register-right', 'fast-remembersEarlierVotes', 'fast-majority'];
const LARGE_SAMPLE_SIZE = Math.max(SAMPLE_SIZE, 15);

const eventsOf = ({ events }: Trace): TraceEvent[] => events.map(({ event }) => event);

const saved = (header: TraceHeader, events: readonly TraceEvent[]): string =>
  writeTrace({ ...declaringRunStart(header), events: events.length }, events);

/** The runner stops at a failure, so a failed case ends with the failing exchange. */
interface VectorCase {
  readonly exchanges: readonly Exchange[];
  readonly failedRule: string | undefined;
}

async function runVectors(
  file: VectorFile,
  module: NodeModule,
  casesPerGroup: number,
): Promise<VectorCase[]> {
  const abilities: readonly string[] = abilitiesOf(module, file.init.role);
  const groups = file.groups
    .filter(({ requires }) => requires.every((ability) => abilities.includes(ability)))
    .map((group) => ({ ...group, progress: false, cases: sampleOf(group.cases, casesPerGroup) }));
  const exchangesByCase: Exchange[][] = [];
  const start = async (init: Message) => {
    const [adapter, exchanges] = [await startModule(module, init), [] as Exchange[]];
    exchangesByCase.push(exchanges);
    return async (input: Message) => {
      const outputs = await adapter(input);
      outputs.sort((a, b) => String(a.kind).localeCompare(String(b.kind)));
      exchanges.push({ input, outputs });
      return outputs;
    };
  };
  const { failures } = await run({ ...file, groups }, start, abilities);
  return groups
    .flatMap(({ id, cases }) => cases.map((steps) => `${file.id}/${id}/${steps}`))
    .map((caseId, index) => ({
      exchanges: exchangesByCase[index]!,
      failedRule: failures.find(({ id }) => id === caseId)?.rule,
    }));
}

/** Writes an acceptor's input in the notation of `drive --inputs`. */
function driveInputsOf(input: Message, module: NodeModule): string[] {
  const { kind, ballot, from, slot, value, upto } = messageOf(input) ?? input;
  // The vectors' adapter does not deliver a ballot above the module's declared maximum.
  if (Number(ballot) > Number(module.ballots?.max)) return [];
  const proposal = JSON.stringify(value) + (slot === undefined ? '' : ` in slot ${Number(slot)}`);
  const textByKind: Record<string, string> = {
    prepare: `prepare(${Number(ballot)}${from === undefined ? '' : `, from slot ${Number(from)}`})`,
    accept: `accept(${Number(ballot)}, ${proposal})`,
    decided: `decided(${proposal})`,
    trim: `trim(up to slot ${Number(upto)})`,
    install: `install(up to slot ${Number(upto)})`,
    restart: 'restart',
  };
  const persists = module.capabilities?.persist === true && input.hold !== true;
  return [textByKind[String(kind ?? input.command)]!, ...(persists ? ['persist'] : [])];
}

async function expectDriveToAgree(module: NodeModule, { exchanges, failedRule }: VectorCase) {
  const text = exchanges.flatMap(({ input }) => driveInputsOf(input, module)).join('; ');
  if (text === '') return;
  const inputs = parseInputs(text) as NamedInputs;
  const { steps } = await driveInputs(createModuleTarget(module, 'acceptor', {}), inputs);
  const violations = steps.flatMap(({ broken }) => broken).filter(({ rule }) => isSafetyRule(rule));
  expect(violations.length > 0, `drive and the vectors (${failedRule}): ${text}`).toBe(
    failedRule !== undefined,
  );
}

const SUBJECTS = { acceptor: ACCEPTORS, leader: LEADERS, learner: LEARNERS };

describe.each(['acceptor', 'leader', 'learner'] as const)(
  'what the vectors see of the %s',
  (role) => {
    const suffix = role === 'acceptor' ? '' : '-3';
    const files = [loadShipped(role + suffix), loadShipped(`multi-${role}${suffix}`)];
    const pairs = SUBJECTS[role].flatMap(({ id, module }) => {
      const { profiles = ['synod'], ballots } = module();
      // Only the acceptors' adapter translates the vectors' integer ballots into pairs.
      if (role !== 'acceptor' && ballots?.kind === 'pair') return [];
      // The acceptor of a register follows the rules of single-decree Paxos.
      const profile = role === 'acceptor' && profiles[0] === 'register' ? 'synod' : profiles[0];
      const file = files.find(({ init }) => init.profile === profile);
      return file === undefined ? [] : [{ id, module, file }];
    });

    it.each(pairs)('$id is judged alike by the other routes', async ({ id, module, file }) => {
      const usesException = EXCEPTION_USERS.includes(id);
      const cases = await runVectors(file, module(), usesException ? Infinity : CASES_PER_GROUP);
      const unusualCases = cases.filter(
        ({ exchanges }) =>
          usesException &&
          hasUnusualProposal(traceOfExchanges(file.init, exchanges).events, String(file.init.node)),
      );
      expect(usesException ? unusualCases : cases).not.toEqual([]);
      for (const vectorCase of [
        ...sampleOf(
          cases.filter(({ failedRule }) => failedRule !== undefined),
          SAMPLE_SIZE,
        ),
        ...sampleOf(unusualCases, LARGE_SAMPLE_SIZE),
        ...sampleOf(cases, SAMPLE_SIZE),
      ]) {
        const { exchanges, failedRule } = vectorCase;
        const { header, events, exchangeOf, counts } = traceOfExchanges(file.init, exchanges);
        const text = saved(header, events);
        const violation = await judgeSavedTrace(text, counts);
        expect(
          violation && exchangeOf(violation.event),
          `check (${violation?.rule}) and the vectors (${failedRule}):\n${text}`,
        ).toBe(failedRule === undefined ? undefined : exchanges.length - 1);
        if (role === 'acceptor') await expectDriveToAgree(module(), vectorCase);
      }
    });
  },
);

interface DrivenScenario {
  readonly config: ScenarioConfig;
  readonly scenario: Scenario;
}

/** A report holds only violations, so the scenarios are collected while `drive` judges them. */
async function drivenScenarios(role: RoleName, { id, module }: Subject): Promise<DrivenScenario[]> {
  const spy = vi.spyOn(RoleFindings.prototype, 'checkLastStep');
  try {
    await driveRoleModule(role, module(), id, id === 'proud' ? {} : DRIVE_BOUNDS);
    const scenarios = spy.mock.calls
      .map(([{ config, scenarioOf }, state]) => ({ config, scenario: scenarioOf(state) }))
      .filter(({ scenario }) => {
        const step = scenario.at(-1);
        return step?.kind === 'input' && step.outcome.out.some(({ kind }) => kind !== 'prepare');
      });
    const distinctScenarios = [
      ...new Map(scenarios.map((item) => [inputsKeyOf(item.scenario), item])).values(),
    ];
    const unusualScenarios = distinctScenarios.filter((item) =>
      hasUnusualProposal(
        eventsOf(
          scenarioToTrace(item.config, item.scenario, nodeActionsOf(item.config, item.scenario), id)
            .trace,
        ),
        item.config.node,
      ),
    );
    const violations = [...new Set(spy.mock.contexts as RoleFindings[])].flatMap((findings) => [
      ...findings.shortestViolations.values(),
    ]);
    return [
      ...violations,
      ...sampleOf(unusualScenarios, LARGE_SAMPLE_SIZE),
      ...sampleOf(distinctScenarios, LARGE_SAMPLE_SIZE),
    ];
  } finally {
    spy.mockRestore();
  }
}

const rulesViolatedIn = ({ config, scenario }: DrivenScenario): Finding['rule'][] =>
  checkLastStep(config, scenario)
    .findings.filter(isSafetyFinding)
    .map(({ rule }) => rule);

const DRIVEN_SUBJECTS = { leader: [...LEADERS, ...COLOCATED_NODES], learner: LEARNERS };

describe.each(['leader', 'learner'] as const)('what drive sees of the %s', (role) => {
  // Driving takes long, so the slow suite takes a sample, with a subject of each profile.
  const subjects = DRIVEN_SUBJECTS[role].filter(
    ({ id }, index) =>
      IS_EXHAUSTIVE || index % 12 === 0 || [...EXCEPTION_USERS, ...ONE_PER_PROFILE].includes(id),
  );

  it.each(subjects)('$id is judged alike in its saved trace', async (subject) => {
    const scenarios = await drivenScenarios(role, subject);
    // Only this leader is driven far enough to adopt a proposal that it remembers.
    if (subject.id === 'proud')
      expect(
        scenarios.map(({ config, scenario }) => checkLastStep(config, scenario)),
      ).toContainEqual(expect.objectContaining({ findings: [], dependsOnCluster: true }));
    for (const { config, scenario } of scenarios) {
      // The rule selects the form of a register's trace. This one keeps the profile `register`.
      const [rule = 'accept-has-quorum'] = rulesViolatedIn({ config, scenario });
      const trace = toCaseTrace(config, scenario, { rule });
      const text = saved(trace.header, eventsOf(trace));
      const { eventCountAfterStep } = scenarioToTrace(
        config,
        scenario,
        nodeActionsOf(config, scenario),
        config.node,
      );
      const violation = await judgeSavedTrace(text);
      // drive judges one step at a time, and may go on after a violation.
      const stepCount =
        eventCountAfterStep.findIndex((count) => count > (violation?.event ?? Infinity)) + 1;
      const rules = rulesViolatedIn({
        config,
        scenario: violation ? scenario.slice(0, stepCount) : scenario,
      });
      expect(rules[0], `drive and check:\n${text}`).toBe(violation?.rule);
    }
  });
});

describe('what the simulator sees of the cluster node', () => {
  it.each(CLUSTER_NODES)('$id is judged alike in its saved trace', async ({ module }) => {
    for (let seed = 0; seed < SIMULATED_RUNS; seed++) {
      const { recorder } = (await simulateCluster(module(), seed, ACTIONS_PER_RUN)).cluster;
      // The summary comes from the precheck, if the precheck passes the run.
      const finding = recorder.summary().findings.find(isSafetyFinding);
      const text = recorder.serialize();
      expect(await judgeSavedTrace(text), `the simulator and check:\n${text}`).toEqual(
        finding && { rule: finding.rule, event: finding.line - 1 },
      );
    }
  });
});
