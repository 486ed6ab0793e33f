/**
 * Follows one node's lines through the model, independently of the other nodes. The moves on which
 * all candidates agree are settled, and wait here for the merge.
 */

import type { Cluster, ClusterNode } from '../../../model/nodes/cluster.js';
import { isFifo, keepsOneCopy } from '../../../model/nodes/network.js';
import { isSameJson } from '../../base/objects.js';
import { ModelError } from '../../engine/general/model-error.js';
import {
  NONE,
  candidateAfter,
  commonMove,
  type Candidate,
  type Move,
  type Stop,
} from './candidates.js';
import {
  ambiguousSends,
  distantChoice,
  unsentMessages,
  endlessChoice,
  lateStart,
  overtakenStep,
  tooManyCandidates,
  unknownInbox,
} from './gaps.js';
import { Handlers } from './handlers.js';
import { LineSearch, type NodeRules } from './line-search.js';
import { explainMismatch } from './mismatch.js';
import { HeapFullError, type Monitor } from './monitor.js';
import { OvertakenSteps } from './overtaken-steps.js';
import { LOOKAHEAD_LINES, PendingLines, type Line } from './pending-lines.js';
import { Queue } from './queue.js';
import { SearchBudget } from './search-budget.js';
import { SendDelays } from './send-delays.js';
import { afterSend } from './sends.js';
import type { ModelDeclarations, ModelGap, ModelSend } from './types.js';

/** Few enough that most moves are merged before the garbage collector has to copy them. */
const LINES_PER_TURN = 64;

/** How many candidates are kept that assume more late or repeated sends than another one. */
const MAX_UNLIKELY_CANDIDATES = 32;

export class Follower {
  readonly lines: PendingLines;
  readonly moves = new Queue<Move>();
  readonly handlers: Handlers;
  firstLine: Line | undefined;
  declarations: ModelDeclarations = {};
  /** True once no file can have another line of this node. */
  hasAllLines = false;
  /** True once a line has shown a send or a new state that the model could have refused. */
  isExercised = false;
  peakCandidates = 0;
  private readonly budget: SearchBudget;
  private rules: NodeRules | undefined;
  /** Empty before the state of a late start, after a stop, and at the end. */
  private candidates: Candidate[] = [];
  private startState: unknown;
  private readonly sendDelays = new SendDelays();
  private readonly overtakenSteps = new OvertakenSteps();
  private hasDroppedCandidates = false;
  private linesPerTurn = LINES_PER_TURN;

  constructor(
    private readonly cluster: Cluster,
    readonly node: ClusterNode,
    private readonly maxCandidates: number,
    monitor: Monitor,
  ) {
    this.lines = new PendingLines(keepsOneCopy(cluster.network));
    this.handlers = new Handlers(cluster, node, this.lines, monitor);
    this.budget = new SearchBudget(maxCandidates);
  }

  private get isFinished(): boolean {
    return this.hasAllLines && this.lines.size + this.candidates.length === 0;
  }

  get startGap(): ModelGap | undefined {
    return this.firstLine !== undefined && this.startState === undefined
      ? lateStart(this.firstLine)
      : undefined;
  }

  add(line: Line): void {
    this.lines.push(line);
    if (this.firstLine !== undefined) return;
    this.firstLine = line;
    if (this.declarations.lateStart !== true) this.start(line, this.node.initial);
  }

  /** Follows lines until enough moves are settled, or all. Returns false if it needs more lines. */
  advance(moveCount = 1): boolean {
    const { lines, moves } = this;
    while (moves.size < moveCount && !this.isFinished) {
      if (!this.hasAllLines && lines.size < LOOKAHEAD_LINES + this.linesPerTurn) return false;
      for (let count = Math.min(lines.size, this.linesPerTurn); count > 0; count--) {
        this.follow(lines.at(0)!);
        this.handlers.noteArrival(lines.take().data);
      }
      if (lines.size === 0) this.settleAll(this.candidates[0]);
      else this.settleCommonMoves();
    }
    return true;
  }

  private start(line: Line, local: unknown): void {
    const { handlers, maxCandidates } = this;
    const { loggedSteps = [], unloggedRestarts = false } = this.declarations;
    this.rules = {
      handlers,
      lines: this.lines,
      maxCandidates,
      isFifo: isFifo(this.cluster.network),
      unloggedSteps: handlers.stepNames.filter((name) => !loggedSteps.includes(name)),
      hasUnloggedRestarts: unloggedRestarts,
    };
    this.startState = local;
    this.candidates = [candidateAfter(undefined, 'skip', line, { local, sent: NONE })];
  }

  private follow(line: Line): void {
    const { state } = line.data;
    if (this.candidates.length === 0) {
      if (this.startState === undefined && state !== undefined) this.start(line, state);
      this.skip(line);
      return;
    }
    this.overtakenSteps.note(this.candidates, this.rules!);
    try {
      this.search(line, this.rules!);
      this.learnFrom(line);
    } catch (cause) {
      if (cause instanceof HeapFullError) throw cause;
      // The merge throws it in its turn, because an earlier mismatch may have caused it.
      const error = new ModelError(
        'HANDLER_FAILED',
        `The model of ${line.node} failed at ${line.file}:${line.line}: ${String(cause)}`,
        'Check that the line has the form that the model expects, and that the handler works beyond the bounds of the search.',
      );
      this.stop(line, this.candidates[0]!, { error: Object.assign(error, { cause }) });
    }
  }

  private search(line: Line, rules: NodeRules): void {
    if (this.followOwedSend(line, rules)) return;
    const { before, after, width } = new LineSearch(rules, this.candidates, line);
    this.handlers.blindChoices.noteCandidates(before.list);
    this.handlers.blindChoices.noteCandidates(after.list);
    this.peakCandidates = Math.max(this.peakCandidates, width);
    if (!this.budget.spend(width, before.list[0]!.move.local)) {
      const silentSteps = rules.unloggedSteps.filter((name) =>
        before.list.some((candidate) =>
          this.handlers
            .step(name, candidate)
            .some(({ sent }) => sent.every(({ to }) => to.length === 0)),
        ),
      );
      const gap = tooManyCandidates(
        line,
        width,
        this.maxCandidates,
        silentSteps,
        rules.hasUnloggedRestarts,
      );
      this.stop(line, before.list[0]!, { gap });
    } else if (
      after.list.length === 0 &&
      rules.hasUnloggedRestarts &&
      rules.hasHiddenSteps !== true
    ) {
      // These are a last resort, because a step that counts gives endlessly many candidates.
      this.search(line, { ...rules, hasHiddenSteps: true });
    } else if (after.list.length === 0) {
      const { candidate, mismatch } = explainMismatch(rules, before.list, line);
      const gap =
        this.doubtAbout(line, mismatch.expected) ??
        (mismatch.kind === 'missing-send' ? this.doubtAboutQueue(line, candidate) : undefined) ??
        (this.overtakenSteps.canExplainLine(rules)
          ? overtakenStep(line, rules.unloggedSteps)
          : undefined);
      this.stop(line, candidate, gap === undefined ? { mismatch } : { gap });
    } else {
      const { to, state = this.startState } = line.data;
      this.isExercised ||= to !== undefined || !isSameJson(state, this.startState);
      this.candidates = this.likeliestOf(after.list);
    }
  }

  /** Equal sends can be explained in ever more ways, which must not crowd out the plain one. */
  private likeliestOf(candidates: Candidate[]): Candidate[] {
    if (candidates.length === 1) return candidates;
    candidates.sort((left, right) => left.assumptions - right.assumptions);
    const fewest = candidates[0]!.assumptions;
    const firstUnlikely = candidates.findIndex(({ assumptions }) => assumptions > fewest);
    const limit = firstUnlikely + MAX_UNLIKELY_CANDIDATES;
    if (firstUnlikely < 0 || candidates.length <= limit) return candidates;
    this.hasDroppedCandidates = true;
    return candidates.slice(0, limit);
  }

  private learnFrom({ data }: Line): void {
    if (data.to !== undefined) this.handlers.blindChoices.noteSend(data as ModelSend);
    if (this.candidates.length > 0) this.sendDelays.note(this.candidates[0]!, this.lines.position);
  }

  /** A single candidate in the middle of a handler needs no search. */
  private followOwedSend(line: Line, rules: NodeRules): boolean {
    if (this.candidates.length > 1 || rules.hasUnloggedRestarts) return false;
    const next = afterSend(this.candidates[0]!, line, rules);
    if (next === undefined) return false;
    this.candidates[0] = next;
    this.isExercised = true;
    return true;
  }

  /** Returns the reason why the candidates may lack the one that explains the line. */
  private doubtAbout(line: Line, expected: readonly ModelSend[]): ModelGap | undefined {
    const { cutHandler, hasReadInbox, hasQueued } = this.handlers;
    if (cutHandler !== undefined) return endlessChoice(line, cutHandler);
    if (this.hasDroppedCandidates) return ambiguousSends(line);
    const missed = this.handlers.blindChoices.missedChoice(this.lines, expected);
    if (missed !== undefined) return distantChoice(line, missed.value);
    const receivesShowInbox =
      this.cluster.network === 'persistent' && this.declarations.lateStart !== true;
    return hasReadInbox && !hasQueued && !receivesShowInbox ? unknownInbox(line) : undefined;
  }

  private doubtAboutQueue(line: Line, candidate: Candidate): ModelGap | undefined {
    const isComplete = this.declarations.complete === true;
    const send = this.sendDelays.possiblyQueued(candidate, this.rules!, isComplete);
    return send && unsentMessages(line, send);
  }

  private stop(line: Line, candidate: Candidate, stop: Stop): void {
    this.settleAll(candidate);
    this.skip(line).stop = stop;
  }

  private skip(line: Line): Move {
    const { to, message, state } = line.data;
    const sent = to === undefined ? NONE : [{ to: [to], message }];
    const { move } = candidateAfter(undefined, 'skip', line, { local: state, sent });
    this.moves.push(move);
    return move;
  }

  private settleCommonMoves(): void {
    const common = commonMove(this.candidates);
    if (common !== undefined) {
      this.settle(common.previous);
      common.previous = undefined;
    }
    // Candidates can disagree for a long time. Longer turns keep the cost of comparing them linear.
    const unsettledMoves = (this.candidates[0]?.move.depth ?? 0) - (common?.depth ?? 0);
    this.linesPerTurn = Math.max(LINES_PER_TURN, unsettledMoves);
  }

  private settleAll(candidate: Candidate | undefined): void {
    this.settle(candidate);
    this.candidates = [];
  }

  /** Settles the candidate's moves. The first, a `skip`, only holds the state at the start. */
  private settle(last: Candidate | undefined): void {
    const history: Candidate[] = [];
    for (
      let next = last;
      next !== undefined && next.move.kind !== 'skip';
      next = next.move.previous
    )
      history.push(next);
    for (const { move, owed, postponed } of history.reverse()) {
      if (move.kind !== 'send') move.unsent = owed.length > 0 ? owed : postponed;
      move.previous = undefined;
      this.moves.push(move);
    }
  }
}
