import { globSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { findCause } from '../../report/check/summary.js';
import { sampleOf } from '../../testing/sample.js';
import { invariantsAt } from '../lessons/invariants.js';
import { buildBallotTable, hasDisagreement } from '../playback/ballot-table.js';
import { violationsUpTo } from '../playback/playback.js';
import { type LoadedTrace, loadLogs } from '../playback/trace-file.js';
import { impactRunOf } from '../run/origin.js';
import { lessonFlowOf } from './flow.js';
import { INITIAL_PAGE_STATE, currentRun, reducePageState } from './page-state.js';
import { shownRunOf } from './shown-run.js';
import { picturedTraceOf, traceInvariantsAt } from './trace-picture.js';

const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const FILES = globSync('{traces,docs/examples}/**/*.ndjson', { cwd: ROOT }).sort();

/** Returns what the page shows in red after the trace's last step. */
function redAtEnd(trace: LoadedTrace): string[] {
  const { playback, eventSteps } = trace;
  if (playback === null)
    return Array.from({ length: eventSteps!.rows.length + 1 }, (_, step) =>
      eventSteps!.describeStep(step).lists.filter(({ title }) => /violate/i.test(title)),
    ).flatMap((lists) => lists.flatMap(({ items }) => items));
  const end = playback.rows.length;
  const pictured = picturedTraceOf(trace);
  if (pictured !== null)
    return traceInvariantsAt(pictured, end).flatMap(({ name, failure }) => (failure ? name : []));
  const table = buildBallotTable(playback.protocol, [playback.clusterAt(end)]);
  return [
    ...violationsUpTo(playback, end).map(({ name }) => name),
    ...(!trace.result.register && hasDisagreement(table) ? ['two values'] : []),
  ];
}

/** Returns the invariants that break in the last step of "Show impact", or null without that button. */
function brokenByImpact({ playback, result: { consequence } }: LoadedTrace): string[] | null {
  const impact = playback && consequence && impactRunOf(consequence, '', playback.labelValue);
  if (!impact) return null;
  const state = reducePageState(INITIAL_PAGE_STATE, { kind: 'goOn', ...impact });
  const { scope } = shownRunOf(state, lessonFlowOf(state));
  const end = impact.actions.length;
  return invariantsAt(currentRun(state), end, scope).flatMap(({ name, failure }) =>
    failure?.step === end ? name : [],
  );
}

it.each(sampleOf(20, FILES))('the views of %s agree with its verdict', async (name) => {
  const loaded = await loadLogs([{ name, bytes: readFileSync(ROOT + name) }]);
  if (loaded.kind === 'error') throw new Error(loaded.message);
  const { trace } = loaded;
  const { result, playback, eventSteps, choices, stepOfLine } = trace;
  expect(playback ?? eventSteps, 'the page is blank').toBeDefined();
  if (result.verdict === 'conforms')
    expect(choices.flatMap(({ loadTrace }) => redAtEnd(loadTrace()))).toEqual([]);
  if (result.verdict !== 'unsafe') return;
  expect(redAtEnd(trace), 'the trace ends all green').not.toEqual([]);
  for (const { title, loadTrace } of choices) {
    if (title.includes('(violation)')) expect(redAtEnd(loadTrace()), title).not.toEqual([]);
    expect(brokenByImpact(loadTrace()), 'its impact ends all green').not.toEqual([]);
  }
  const { line, at } = findCause(result)!;
  if (at !== undefined) expect(stepOfLine(line), 'the cause is not drawn').not.toBeNull();
});
