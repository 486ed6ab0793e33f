import { expect, test } from 'vitest';
import { createThreeNodeHarness } from '../../../../conformance/subjects/nodes/test-cluster.js';
import type { NodeEvent } from '../../../trace/wire/wire.js';
import type { NodeModule } from '../../adapter/module/node.js';
import type { ClusterOptions } from '../options.js';
import { composeClusterReport } from '../report/report.js';
import { FailureTriage } from './triage.js';

const promise = (ballot: number): NodeEvent => ({ kind: 'promise', ballot, votes: [] });
const vote = (ballot: number, value: string): NodeEvent => ({ kind: 'accepted', ballot, value });
const decision = (value: string): NodeEvent => ({ kind: 'decided', value });

const EVENTS_BY_REQUEST: Readonly<Record<string, NodeEvent[]>> = {
  'breaks-promise': [promise(2), vote(1, 'x')],
  'hides-vote': [vote(1, 'x'), promise(2)],
  disagrees: [decision('x'), decision('y')],
};

/** Each request or timer names the events that the node reports. */
const scripted: NodeModule = {
  complete: ['promise', 'accepted'],
  createNode: () => ({
    propose: (value) => ({
      events: EVENTS_BY_REQUEST[value as string] ?? [],
      timers: value === 'x' ? [{ id: 'breaks-promise', after: 1 }] : [],
    }),
    fire: (timer) => ({ events: EVENTS_BY_REQUEST[timer]! }),
    deliver: () => undefined,
  }),
};

const request = (value: string) => ({ do: 'propose', node: 'n1', value }) as const;
const TIMEOUT = { do: 'fire', node: 'n1', timer: 'breaks-promise' } as const;
type Action = ReturnType<typeof request> | typeof TIMEOUT;

/** Finds a broken promise of unknown impact, and then a harmful run that begins with `cause`. */
async function findingsAfter(cause: Action | null, options: Partial<ClusterOptions> = {}) {
  let isLate = true;
  const harness = await createThreeNodeHarness(scripted, {
    shrinkRuns: 0,
    maxStates: 1,
    isLate: () => isLate,
    ...options,
  });
  const runOf = (...actions: Action[]) =>
    harness.run([request('x'), request('y'), ...actions], 'none');
  const triage = new FailureTriage(harness, () => undefined);
  await triage.examine(await runOf(request('breaks-promise')));
  await triage.reportMilderFailures();
  isLate = false;
  await triage.confirmHarm(async () => ({
    harmlessRuns: 7,
    run: cause === null ? undefined : await runOf(cause, request('disagrees')),
  }));
  const coverage = { systematicResult: null, handoverRuns: null, randomRuns: 1 };
  return composeClusterReport({ harness, coverage, failures: triage.reportedFailures }).findings;
}

const UNKNOWN = { rule: 'promise-kept', trigger: 'request', verdict: 'inconclusive' };
const CONFIRMED = { verdict: 'unsafe', harm: { observed: true, rule: 'agreement' } };

test('an unknown impact stays unknown if no harm is found', async () =>
  expect(await findingsAfter(null)).toMatchObject([
    { ...UNKNOWN, harm: { observed: false, searchedRuns: 7 } },
  ]));

test('a harmful run replaces the finding of its own rule', async () =>
  expect(await findingsAfter(TIMEOUT)).toMatchObject([{ rule: 'promise-kept', ...CONFIRMED }]));

test('a harmful run that begins with another rule is listed first', async () =>
  expect(await findingsAfter(request('hides-vote'))).toMatchObject([
    { rule: 'promise-reports-highest-vote', ...CONFIRMED },
    UNKNOWN,
  ]));

test('with keepGoing, a harmful run replaces no finding with another trigger', async () =>
  expect(await findingsAfter(TIMEOUT, { keepGoing: true })).toMatchObject([
    { rule: 'promise-kept', trigger: 'timer', ...CONFIRMED },
    UNKNOWN,
  ]));
