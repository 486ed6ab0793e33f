/** Turns one node's part of each random run into a case. */

import { type RandomNumbers, randomBelow } from '../../base/random.js';
import { type Exchange, Positions } from '../../engine/general/nodes/projection/positions.js';
import type { LargerRuns } from '../../engine/general/nodes/projection/random-runs.js';
import { LOCAL } from '../../engine/general/nodes/views.js';
import { visitPaced } from '../../engine/general/pacer.js';
import { type Word, removePrefixes } from '../cases/separating-words.js';
import { type CasePrefix, type CaseSet, type StepTable, BYTES_PER_STEP } from './step-table.js';

/** Adds runs until the cases take about `maxBytes`. Yields every few milliseconds. */
export function* casesOfRuns(
  runs: LargerRuns,
  table: StepTable,
  random: RandomNumbers,
  maxBytes: number,
): Generator<undefined, CaseSet> {
  const { views } = runs;
  const { machine } = table;
  const positions = new Positions(runs, machine, random);
  const localOf = (view: number): number => views.table.items[view + LOCAL]!;

  /** A run has no input that changes nothing, such as a stale reply, but a faulty node acts on one. */
  function drawIdleExchanges(row: Int32Array): Exchange[] {
    const view = row[machine.node]!;
    const causes = positions.causesIn(view, false);
    if (causes.length === 0) return [];
    const input = machine.inputAt(view, causes[randomBelow(random, causes.length)]!);
    const outcomes = machine.respond(localOf(view), input)?.outcomes;
    if (outcomes?.length !== 1) return [];
    const isIdle = positions.rowAfter(row, input, 0).every((cell, column) => cell === row[column]);
    return isIdle ? [{ input, answer: outcomes[0]!.answer }] : [];
  }

  const start: CasePrefix = { steps: [], locals: [localOf(views.initialView(machine.node))] };
  const words: Word[] = [];
  let caseBytes = 0;
  yield* visitPaced(runs.lastStates, (state) => {
    if (table.bytes + caseBytes >= maxBytes) return;
    const { exchanges } = positions.runTo(state, drawIdleExchanges);
    const { steps } = exchanges.reduce((prefix, exchange) => table.extend(prefix, exchange), start);
    words.push(steps);
    caseBytes += BYTES_PER_STEP * steps.length;
  });
  return { table, cases: removePrefixes(words) };
}
