import { describe, expect, it } from 'vitest';
import {
  CORRECT_NODE_DESIGNS,
  colocatedNode,
} from '../../../../conformance/subjects/colocated/node.js';
import { randomSequence } from '../../../base/random.js';
import { checkTrace } from '../../../check/pipeline.js';
import { createModuleTarget, withTarget } from '../../adapter/module/setup.js';
import { toCaseTrace } from './check-scenario.js';
import { formatScenario } from './format.js';
import { nodeActionsOf } from './own-replies.js';
import { openRoleSubject } from './subject.js';
import { RandomScenario } from './testing/random-scenario.js';
import type { ScenarioConfig } from './trace.js';
import { ValueTable } from './values.js';

const RUNS = process.env.PAXCHECK_SLOW === 'all' ? 200 : 10;
const STEPS_PER_RUN = 120;

const designs = Object.entries({ ...CORRECT_NODE_DESIGNS, rpc: { reliesOnRpc: true } });

describe.each([false, true])('correct colocated nodes (Multi-Paxos: %s)', (isMultiPaxos) => {
  it.each(designs)('%s violates no rule in random scenarios (A=3)', async (name, design) => {
    const target = createModuleTarget(colocatedNode({ ...design, isMultiPaxos }), name, {});
    await withTarget(target, async () => {
      const subject = await openRoleSubject(target.connection, target.disks, 'leader', 1);
      const { ballots, profile, noop } = subject;
      const config: ScenarioConfig = {
        role: 'leader',
        node: 'a3',
        acceptors: 3,
        ballots,
        values: new ValueTable(profile),
        noop,
      };
      let ownProposalCount = 0;
      for (let seed = 0; seed < RUNS; seed++) {
        await subject.startFresh({ node: config.node, acceptors: ['a1', 'a2', 'a3'] });
        const run = new RandomScenario(config, subject, randomSequence(seed));
        for (let step = 0; step < STEPS_PER_RUN; step++) await run.takeStep();
        const copy = run.scenario.map((step) => ({ ...step }));
        expect(nodeActionsOf(config, run.scenario)).toEqual(nodeActionsOf(config, copy));
        const trace = toCaseTrace(config, run.scenario, { rule: 'promise-kept' });
        const { findings } = checkTrace(trace, 'harness', { explorations: { left: 0 } });
        expect(findings, formatScenario(config, run.scenario).join('\n')).toEqual([]);
        ownProposalCount += trace.events.filter(
          ({ event }) => event.kind === 'accept' && event.at === config.node,
        ).length;
      }
      expect(ownProposalCount).toBeGreaterThan(0);
    });
  });
});
