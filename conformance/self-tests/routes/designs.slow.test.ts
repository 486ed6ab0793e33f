/** Measures false alarms: no route may reject a combination of safe design choices. */

import { describe, expect, it } from 'vitest';
import { randomBelow, randomNumbers } from '../../../src/base/random.js';
import { isSafetyRule } from '../../../src/drive/acceptor/review.js';
import {
  createModuleTarget,
  describeAnyReport,
  driveClusterModule,
  driveInputs,
  driveRoleModule,
  parseInputs,
  type NamedInputs,
} from '../../../src/drive/drive.js';
import { checkAll, readTraces } from '../../../src/index.js';
import type { LogDesign } from '../../subjects/log-designs.js';
import { logModule } from '../../subjects/log-node.js';
import { run } from '../../vectors/typescript/runner.js';
import { simulateCluster } from '../erasure/cluster-runs.js';
import { type Order, ORDERS, parseRun } from '../erasure/run.js';
import { abilitiesOf } from '../vectors/module-adapter.js';
import { loadShipped } from '../vectors/shipped-files.js';
import { coveringDesigns } from './testing/covering-designs.js';
import { logRoleModule, startLogVectors } from './testing/log-roles.js';
import { sampleOf } from './testing/samples.js';

const FILES = ['multi-acceptor', 'multi-leader-3', 'colocated/multi-node-3'].map(loadShipped);
const CASES_PER_GROUP = 25;
const INPUT_SEQUENCES = 10;
const SAVED_RUNS = 4;
const ACTIONS_PER_RUN = 300;

function inOrder(text: string, order: Order): string {
  if (order === 'total') return text;
  const { header, events } = parseRun(text);
  const eventsByNode = [...new Set(events.map(({ at }) => at))].flatMap((node) =>
    events.filter(({ at }) => at === node).map((event, i) => ({ ...event, i })),
  );
  return [{ ...header, order, events: events.length }, ...eventsByNode]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('');
}

/** Each slot has one value, so a correct cluster can send these inputs in any order. */
function acceptorInputs(seed: number): string {
  const random = randomNumbers(seed, 0);
  return Array.from({ length: 20 }, (_, step) => {
    const ballot = 1 + Math.floor(step / 5) + randomBelow(random, 2);
    const slot = 1 + randomBelow(random, 2);
    const proposal = `"${slot === 1 ? 'x' : 'y'}" in slot ${slot}`;
    const requests = [`prepare(${ballot}, from slot ${slot})`, `accept(${ballot}, ${proposal})`];
    const inputs = [...requests, ...requests, `decided(${proposal})`, 'restart'];
    return inputs[randomBelow(random, inputs.length)];
  }).join('; ');
}

/** A promise omits trimmed votes only if its prepare covers them, which no pair ensures. */
const DESIGNS = [...coveringDesigns(), ['callsItself', 'boostsBallot', 'trimsCommonDecisions']];

describe.each(DESIGNS.map((switches) => [switches.join(', '), switches] as const))(
  'a node with %s',
  (_name, switches) => {
    const design: LogDesign = Object.fromEntries(switches.map((name) => [name, true]));

    it.each(FILES)('passes the vectors $id', async (file) => {
      const role = String(file.init.role);
      const groups = file.groups.map((group) => ({
        ...group,
        cases: sampleOf(group.cases, CASES_PER_GROUP),
      }));
      const abilities = abilitiesOf(
        logRoleModule(design, role),
        role === 'acceptor' ? role : 'leader',
      );
      const { failures, completed } = await run(
        { ...file, groups },
        (init) => startLogVectors(design, init),
        abilities,
      );
      expect(failures.length, failures[0]?.text).toBe(0);
      expect(completed).toBeGreaterThan(0);
    });

    // The whole acceptor suite takes a minute for one design.
    it('passes drive --inputs as an acceptor', async () => {
      for (let seed = 0; seed < INPUT_SEQUENCES; seed++) {
        const text = acceptorInputs(seed);
        const target = createModuleTarget(logRoleModule(design, 'acceptor'), 'node', {});
        const { steps } = await driveInputs(target, parseInputs(text) as NamedInputs);
        expect(
          steps.flatMap(({ broken }) => broken.map(({ rule }) => rule)).filter(isSafetyRule),
          text,
        ).toEqual([]);
      }
    });

    // The small state limit leaves the verdict inconclusive, so the test looks at the rules.
    it('passes drive as a colocated leader', async () => {
      const bounds = { length: 1, maxStates: 10 };
      const report = await driveRoleModule(
        'leader',
        logRoleModule(design, 'colocated'),
        'node',
        bounds,
      );
      const brokenRules = report.rules.filter(({ result }) => result === 'broken');
      expect(brokenRules, describeAnyReport(report, {}).join('\n')).toEqual([]);
      expect(report.tested).toBe(true);
    });

    it('passes drive as a cluster', async () => {
      const bounds = {
        runs: 8,
        schedules: 5,
        actions: ACTIONS_PER_RUN,
        quietSteps: 0,
        shrinkRuns: 0,
        maxStates: 1000,
      };
      const report = await driveClusterModule(logModule(design), 'node', bounds);
      expect(report.verdict, describeAnyReport(report, {}).join('\n')).toBe('conforms');
    });

    it.each(ORDERS)('passes check in %s order', async (order) => {
      expect.hasAssertions();
      for (let seed = 0; seed < SAVED_RUNS; seed++) {
        const { cluster } = await simulateCluster(logModule(design), seed, ACTIONS_PER_RUN);
        // A run without a vote may exercise no rule, and is then rightly inconclusive.
        if (!cluster.recorder.events.some(({ kind }) => kind === 'accepted')) continue;
        const text = inOrder(cluster.recorder.serialize(), order);
        for await (const trace of readTraces(text, 'saved.ndjson')) {
          const { verdict, findings, evidence } = (await checkAll([trace]))[0]!;
          expect(verdict, `seed ${seed}: ${JSON.stringify(findings[0] ?? evidence?.gaps)}`).toBe(
            'conforms',
          );
        }
      }
    });
  },
);
