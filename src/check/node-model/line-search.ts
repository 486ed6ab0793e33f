/** Finds every way in which the model can produce a node's next line, after any unlogged steps. */

import type { NodeEnvelope } from '../../../model/nodes/types.js';
import { isSameJson } from '../../base/objects.js';
import { CandidateSet, NONE, candidateAfter, type Candidate, type Move } from './candidates.js';
import type { Handlers } from './handlers.js';
import type { Line } from './pending-lines.js';
import { afterSend, isAtLateSend, postponeSends, type SendRules } from './sends.js';

/** By how many lines an overtaken step may precede its first send. */
export const MAX_STEP_DELAY = 32;

export interface NodeRules extends SendRules {
  readonly handlers: Handlers;
  readonly maxCandidates: number;
  readonly unloggedSteps: readonly string[];
  readonly hasUnloggedRestarts: boolean;
  /** Also tries the unlogged steps whose sends were all lost in an unlogged restart. */
  readonly hasHiddenSteps?: boolean;
  /** Also tries the unlogged steps whose sends all follow an input. */
  readonly hasOvertakenSteps?: boolean;
}

export class LineSearch {
  readonly before: CandidateSet;
  readonly after = new CandidateSet([]);

  constructor(
    private readonly rules: NodeRules,
    candidates: Candidate[],
    private readonly line: Line,
  ) {
    this.before = new CandidateSet(candidates);
    // The list grows by unlogged steps during the loop.
    for (const candidate of this.before.list) {
      if (this.width > rules.maxCandidates) return;
      this.extend(candidate);
      if (rules.hasUnloggedRestarts) this.restart(candidate, this.before);
    }
  }

  get width(): number {
    return Math.max(this.before.list.length, this.after.list.length);
  }

  private extend(candidate: Candidate): void {
    const { line, rules } = this;
    const { from, step } = line.data;
    // A line that shows a waiting send is that send.
    if (this.match(candidate)) return;
    if (isAtLateSend(candidate, rules)) return;
    const free = postponeSends(candidate, rules);
    if (free === undefined) return;
    if (from !== undefined) this.receive(free);
    if (step !== undefined) this.step(free, step);
    this.takeUnloggedSteps(free);
    if (rules.lines.mayBeRetransmission)
      this.after.add({ ...free, assumptions: free.assumptions + 1 });
  }

  private takeUnloggedSteps(candidate: Candidate): void {
    const { line, rules } = this;
    for (const name of rules.unloggedSteps)
      for (const effect of rules.handlers.step(name, candidate)) {
        if (rules.hasHiddenSteps === true || effect.sent.every(({ to }) => to.length === 0))
          this.before.add(candidateAfter(candidate, 'step', line, effect, name));
        else if (
          rules.hasOvertakenSteps === true &&
          (line.data.from ?? line.data.step) !== undefined
        )
          this.overtake(candidateAfter(candidate, 'step', line, effect, name));
        else if (line.data.from === undefined)
          this.match(candidateAfter(candidate, 'step', line, effect, name));
      }
  }

  private overtake(candidate: Candidate): void {
    const free = postponeSends(candidate, this.rules);
    if (free === undefined) return;
    const first = free.late.find(({ send }) => candidate.owed.includes(send))!;
    if (first.position - this.rules.lines.position <= MAX_STEP_DELAY) this.before.add(free);
  }

  /** Matches the lines that can interrupt a handler's sends. Returns true for one of those sends. */
  private match(candidate: Candidate): boolean {
    const { to, restart, state } = this.line.data;
    if (restart === true) this.restart(candidate, this.after);
    if (state !== undefined && isSameJson(candidate.move.local, state)) this.after.add(candidate);
    const next = to === undefined ? undefined : afterSend(candidate, this.line, this.rules);
    if (next !== undefined) this.after.add(next);
    return next !== undefined;
  }

  private restart(candidate: Candidate, results: CandidateSet): void {
    if (candidate.late.length > 0) return;
    for (const effect of this.rules.handlers.restart(candidate.move.local))
      results.add(candidateAfter(candidate, 'crash', this.line, effect));
  }

  private step(candidate: Candidate, name: string): void {
    for (const effect of this.rules.handlers.step(name, candidate))
      this.after.add(candidateAfter(candidate, 'step', this.line, effect, name));
    if (this.mayCrashNext(candidate)) this.crashBeforeHandler(candidate);
  }

  private receive(candidate: Candidate): void {
    const { line, after } = this;
    if (line.data.queued === true) {
      after.add(this.unchanged(candidate, 'queue'));
      return;
    }
    const effects = this.rules.handlers.receive(candidate, line.data as NodeEnvelope<unknown>);
    for (const effect of effects) after.add(candidateAfter(candidate, 'receive', line, effect));
    if (effects.length === 0) after.add(this.unchanged(candidate, 'ignore'));
    else if (this.mayCrashNext(candidate))
      this.crashBeforeHandler(this.unchanged(candidate, 'lose'));
  }

  private isBeforeRestart({ late }: Candidate): boolean {
    return this.rules.lines.at(1 + late.length)?.data.restart === true;
  }

  private mayCrashNext(candidate: Candidate): boolean {
    return this.isBeforeRestart(candidate) || this.rules.hasUnloggedRestarts;
  }

  /** A node can log an input and crash before it has stored any effect. */
  private crashBeforeHandler(candidate: Candidate): void {
    if (this.isBeforeRestart(candidate)) this.after.add(candidate);
    else this.restart(candidate, this.after);
  }

  private unchanged(candidate: Candidate, kind: Move['kind']): Candidate {
    return candidateAfter(candidate, kind, this.line, { local: candidate.move.local, sent: NONE });
  }
}
