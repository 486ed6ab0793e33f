/** Finds every way in which the model can produce a node's next line, after any unlogged steps. */
import type { NodeEnvelope } from '../../../model/nodes/types.js';
import { CandidateSet, NONE, candidateAfter } from './candidates.js';
import type { Candidate, Move } from './candidates.js';
import type { Handlers } from './handlers.js';
import type { Line } from './pending-lines.js';
import { isSameJson } from '../../base/objects.js';

export interface NodeRules {
  readonly handlers: Handlers;
  readonly isFifo: boolean;
  readonly maxCandidates: number;
  readonly unloggedSteps: readonly string[];
  readonly hasUnloggedRestarts: boolean;
  /** Also tries the unlogged steps whose sends were all lost in an unlogged restart. */
  readonly hasHiddenSteps?: boolean;
}

/** Returns the candidate without the line's send, if it owes that send. */
export function afterSend(
  { move, owed }: Candidate,
  { data }: Line,
  isFifo: boolean,
): Candidate | undefined {
  for (let index = 0; index < owed.length; index++) {
    const { to, message } = owed[index]!;
    if (to !== data.to) continue;
    if (isSameJson(message, data.message)) return { move, owed: without(owed, index) };
    if (isFifo) break;
  }
  return undefined;
}

function without<T>(items: readonly T[], index: number): readonly T[] {
  const rest = items.slice(1);
  for (let position = 0; position < index; position++) rest[position] = items[position]!;
  return rest;
}

export class LineSearch {
  readonly before: CandidateSet;
  readonly after = new CandidateSet([]);

  constructor(
    private readonly rules: NodeRules,
    candidates: Candidate[],
    private readonly line: Line,
    private readonly isBeforeRestart: boolean,
  ) {
    this.before = new CandidateSet(candidates);
    // The list grows by unlogged steps during the loop.
    for (const candidate of this.before.list) {
      if (this.width > rules.maxCandidates) return;
      this.match(candidate);
      if (candidate.owed.length === 0) this.takeUnloggedSteps(candidate);
      if (rules.hasUnloggedRestarts) this.restart(candidate, this.before);
    }
  }

  get width(): number {
    return Math.max(this.before.list.length, this.after.list.length);
  }

  private takeUnloggedSteps(candidate: Candidate): void {
    const { line, rules } = this;
    for (const name of rules.unloggedSteps)
      for (const effect of rules.handlers.step(name, candidate.move.local)) {
        if (rules.hasHiddenSteps === true || effect.sent.every(({ to }) => to.length === 0))
          this.before.add(candidateAfter(candidate, 'step', line, effect, name));
        else if (line.data.from === undefined)
          this.match(candidateAfter(candidate, 'step', line, effect, name));
      }
  }

  private match(candidate: Candidate): void {
    const { to, from, restart, state, step } = this.line.data;
    if (to !== undefined) {
      const next = afterSend(candidate, this.line, this.rules.isFifo);
      if (next !== undefined) this.after.add(next);
    } else if (restart === true) this.restart(candidate, this.after);
    else if (state !== undefined) {
      if (isSameJson(candidate.move.local, state)) this.after.add(candidate);
    } else if (candidate.owed.length === 0) {
      if (from === undefined) this.step(candidate, step!);
      else this.receive(candidate);
    }
  }

  private restart(candidate: Candidate, results: CandidateSet): void {
    for (const effect of this.rules.handlers.restart(candidate.move.local))
      results.add(candidateAfter(candidate, 'crash', this.line, effect));
  }

  private step(candidate: Candidate, name: string): void {
    for (const effect of this.rules.handlers.step(name, candidate.move.local))
      this.after.add(candidateAfter(candidate, 'step', this.line, effect, name));
    if (this.mayCrashNext) this.crashBeforeHandler(candidate);
  }

  private receive(candidate: Candidate): void {
    const { line, after } = this;
    if (line.data.queued === true) {
      after.add(this.unchanged(candidate, 'queue'));
      return;
    }
    const effects = this.rules.handlers.receive(
      candidate.move.local,
      line.data as NodeEnvelope<unknown>,
    );
    for (const effect of effects) after.add(candidateAfter(candidate, 'receive', line, effect));
    if (effects.length === 0) after.add(this.unchanged(candidate, 'ignore'));
    else if (this.mayCrashNext) this.crashBeforeHandler(this.unchanged(candidate, 'lose'));
  }

  private get mayCrashNext(): boolean {
    return this.isBeforeRestart || this.rules.hasUnloggedRestarts;
  }

  /** A node can log an input and crash before it has stored any effect. */
  private crashBeforeHandler(candidate: Candidate): void {
    if (this.isBeforeRestart) this.after.add(candidate);
    else this.restart(candidate, this.after);
  }

  private unchanged(candidate: Candidate, kind: Move['kind']): Candidate {
    return candidateAfter(candidate, kind, this.line, { local: candidate.move.local, sent: NONE });
  }
}
