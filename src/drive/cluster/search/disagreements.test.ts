// Bugs that show only in two decisions, because the nodes report nothing else.

import { expect, test } from 'vitest';
import { modelNode } from '../../../../conformance/subjects/model-node.js';
import { type NodeBug, nodeModule } from '../../../../conformance/subjects/node.js';
import { reportingOnlyDecisions } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeModule } from '../../adapter/module/node.js';
import type { RunKind } from '../simulation/run-id.js';
import { expectPinnedBug } from '../testing/pinned-bugs.js';

const expectDisagreement = (name: string, faulty: NodeModule, correct: NodeModule, kind: RunKind) =>
  expectPinnedBug(
    `disagreements/${name}`,
    {
      faulty: () => reportingOnlyDecisions(faulty),
      correct: () => reportingOnlyDecisions(correct),
      kind,
      maxRuns: 20_000,
      options: { nodes: 3, quietSteps: 0 },
    },
    (report) =>
      expect(report).toMatchObject({ verdict: 'unsafe', findings: [{ rule: 'agreement' }] }),
  );

test.each<[NodeBug, RunKind]>([
  ['keeps-votes', 'ballots'],
  ['keeps-ballot', 'ballots'],
  ['overwrites', 'ballots'],
  ['promise-of-vote', 'leaderships'],
  ['nack-as-promise', 'leaderships'],
])('the %s node decides two values', { tags: 'replays' }, (bug, kind) =>
  expectDisagreement(bug, nodeModule(bug), nodeModule('right'), kind),
);

test(
  'a learner that adds up the votes for a value across ballots decides two values',
  { tags: 'replays' },
  () => expectDisagreement('L2', modelNode('L2'), modelNode('reference'), 'ballots'),
);
