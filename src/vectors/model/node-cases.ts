/**
 * Chooses the cases for one node by the W-method: a run to a local transition, the transition, and
 * then each suffix that identifies the resulting local state.
 */

import { type RandomNumbers, randomBelow, randomSequence } from '../../base/random.js';
import {
  type TransitionClass,
  localTransitionsOf,
} from '../../engine/general/nodes/projection/local-transitions.js';
import type { NodeMachine } from '../../engine/general/nodes/projection/node-machine.js';
import { type Position, Positions } from '../../engine/general/nodes/projection/positions.js';
import type { RecordedRuns } from '../../engine/general/nodes/projection/run-recorder.js';
import { LOCAL } from '../../engine/general/nodes/views.js';
import { visitPaced } from '../../engine/general/pacer.js';
import { type Word, removePrefixes } from '../cases/separating-words.js';
import { Identifiers } from './identifiers.js';
import { type CasePrefix, type CaseSet, type StepTable, BYTES_PER_STEP } from './step-table.js';

/** The work for a transition grows with the number of rivals, so more local states are sampled. */
export const MAX_RIVALS = 500;

export interface NodeCoverage {
  readonly localStates: number;
  readonly transitions: number;
  readonly coveredTransitions: number;
  /** The share of pairs of a resulting state and a rival that some suffix separates. */
  readonly separatedShare: number;
}

export interface NodeCases extends CaseSet {
  readonly coverage: NodeCoverage;
}

function takeRandom<T>(items: T[], random: RandomNumbers): T {
  const index = randomBelow(random, items.length);
  const item = items[index]!;
  items[index] = items.at(-1)!;
  items.pop();
  return item;
}

/**
 * Takes one transition of each class in turn, so that a sample has the rare results too. The first of a
 * class is the one with the shortest run. Empties the classes.
 */
function* inSampleOrder(
  classes: readonly TransitionClass[],
  random: RandomNumbers,
): Generator<{ readonly cause: number; readonly state: number }> {
  for (let round = 0, open = [...classes]; open.length > 0; round++) {
    for (const waiting = [...open]; waiting.length > 0;) {
      const { cause, states } = takeRandom(waiting, random);
      yield { cause, state: round === 0 ? states.shift()! : takeRandom(states, random) };
    }
    open = open.filter(({ states }) => states.length > 0);
  }
}

export class NodeCaseBuilder {
  private readonly machine: NodeMachine;
  private readonly positions: Positions;
  private readonly random: RandomNumbers;
  private readonly words: Word[] = [];
  private caseBytes = 0;
  private separatedCount = 0;
  private rivalCount = 0;

  constructor(
    private readonly runs: RecordedRuns,
    private readonly table: StepTable,
    seed: number,
  ) {
    this.random = randomSequence(seed);
    this.machine = table.machine;
    this.positions = new Positions(runs, this.machine, this.random);
  }

  /** Adds transitions until the file has about `maxBytes`. Yields every few milliseconds. */
  *build(maxBytes: number): Generator<undefined, NodeCases> {
    const { table, random } = this;
    const { first: classes, repeated } = localTransitionsOf(
      this.runs,
      this.machine,
      this.positions,
    );
    let transitions = classes.reduce((sum, { states }) => sum + states.length, 0);
    const locals = [...new Set(classes.map(({ local }) => local))];
    const localStates = locals.length;
    const rivals = Array.from({ length: Math.min(localStates, MAX_RIVALS) }, () =>
      takeRandom(locals, random),
    );
    const identifiers = new Identifiers(this.machine, this.positions, rivals);
    let coveredTransitions = 0;
    const hasRoom = (): boolean => table.bytes + this.caseBytes < maxBytes;
    yield* visitPaced(takeWhile(inSampleOrder(classes, random), hasRoom), ({ state, cause }) => {
      if (this.addTransition(state, cause, identifiers)) coveredTransitions++;
      else transitions--;
    });
    const separatedShare = this.rivalCount === 0 ? 1 : this.separatedCount / this.rivalCount;
    yield* visitPaced(takeWhile(inSampleOrder(repeated, random), hasRoom), ({ state, cause }) =>
      this.addTransition(state, cause, identifiers),
    );
    return {
      table,
      cases: removePrefixes(this.words),
      coverage: { localStates, transitions, coveredTransitions, separatedShare },
    };
  }

  /** Returns false if a choice that no message reveals may have led the node to a search bound. */
  private addTransition(state: number, cause: number, identifiers: Identifiers): boolean {
    const { machine, positions, table } = this;
    const { views } = this.runs;
    const localOf = (view: number): number => views.table.items[view + LOCAL]!;
    const { row, exchanges } = positions.runTo(state);
    const start: CasePrefix = { steps: [], locals: [localOf(views.initialView(machine.node))] };
    const before = exchanges.reduce((prefix, exchange) => table.extend(prefix, exchange), start);
    const view = row[machine.node]!;
    const input = machine.inputAt(view, cause);
    const seenOutcomes = new Set<string>();
    for (const [index, outcome] of machine.respond(localOf(view), input)!.outcomes.entries()) {
      const key = `${outcome.local} ${outcome.answer}`;
      if (seenOutcomes.has(key)) continue;
      seenOutcomes.add(key);
      const after = table.extend(before, { input, answer: outcome.answer });
      if (after.locals.length === 0) return false;
      this.addCases(after, positions.after(row, input, index), identifiers);
    }
    return true;
  }

  private addCases(prefix: CasePrefix, position: Position, identifiers: Identifiers): void {
    const { suffixes, separatedCount, rivalCount } = identifiers.at(position);
    this.separatedCount += separatedCount;
    this.rivalCount += rivalCount;
    for (const suffix of suffixes.length === 0 ? [[]] : suffixes) {
      let { local } = position;
      let extended = prefix;
      for (const input of suffix) {
        const [outcome] = this.machine.respond(local, input)!.outcomes;
        extended = this.table.extend(extended, { input, answer: outcome!.answer });
        local = outcome!.local;
      }
      this.words.push(extended.steps);
      this.caseBytes += BYTES_PER_STEP * extended.steps.length;
    }
  }
}

function* takeWhile<T>(items: Iterable<T>, canContinue: () => boolean): Generator<T> {
  for (const item of items) {
    if (!canContinue()) return;
    yield item;
  }
}
