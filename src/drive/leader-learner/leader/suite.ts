/**
 * The leader test suite. It plays the generated cases of each cluster size. From the positions that
 * they reach, it then takes random walks and searches all short continuations. It ends at the first
 * counterexample that is no known failure.
 */

import { increment } from '../../../base/counts.js';
import { memoizeByKey } from '../../../base/memoize.js';
import { Sampler } from '../../../vectors/cases/leader/sampler.js';
import { DriverError } from '../../adapter/error.js';
import { counterOf } from '../../adapter/module/token-text.js';
import { type RoleViolation, takeMove } from '../explore.js';
import { type Scenario, inputsOf } from '../scenario/scenario.js';
import type { ValueTable } from '../scenario/values.js';
import type { SuiteRun } from '../suite-run.js';
import {
  MIN_SLOW_BALLOT,
  hasRestart,
  highestSlotOf,
  plainBallot,
  reachOf,
  selectCases,
} from './cases.js';
import { caseOfViolation, harsherCases } from './escalation.js';
import { type FaultBudget, NO_FAULTS } from './moves.js';
import { type LeaderCase, type PlayContext, CasePlayer, isRepeatedPromise } from './player.js';
import { Patience, positionOf } from './positions.js';
import { type LeaderStateSpace, leaderStateSpace } from './space.js';
import { type LeaderSetting, type LeaderState, initialLeaderState } from './state.js';
import { WALK_LENGTH, takeWalk } from './walks.js';

const CLUSTER_SIZES = [3, 4, 5];
/** Larger clusters multiply a search's branches, and add only the size of a quorum. */
const SEARCHED_CLUSTER_SIZE = 3;
/** Among three colocated nodes, one reply completes a quorum, so a miscount needs five to show. */
const COLOCATED_WALK_SIZE = 5;

/** The default number of inputs to explore after the first request, and from other positions. */
const [FIRST_SEARCH_LENGTH, SEARCH_LENGTH] = [3, 2];

/** The number of faults in a search. A longer search may have one fewer than it has inputs. */
export const maxFaultsOf = (length = 0): number => Math.max(2, length - 1);

/** Each round takes one walk from every position, including those that earlier walks reached. */
const WALK_ROUNDS = 15;

/** The slots beyond a case's own, for leaders that place their proposals differently. */
const SPARE_SLOTS = 2;
/** A search from a longer log would have too many branches. */
const MAX_SEARCHED_SLOTS = 4 + SPARE_SLOTS;

/** From this ballot on, an adapter's failure is tolerated, because its ballot type may overflow. */
const MIN_OVERFLOWING_BALLOT = 2 ** 31;

/** The number of violations of one rule, in one stage of the suite, that get harsher cases. */
const MAX_ESCALATIONS = 30;
/** Only this many steps of a case are candidates for shortening its counterexample. */
const MAX_SHORTENED_STEPS = 30;

type Placement = Pick<LeaderSetting, 'node' | 'acceptors' | 'slots' | 'allowsRepeatedPromises'>;

interface Start {
  readonly space: LeaderStateSpace;
  readonly state: LeaderState;
}

const PLAIN_CASE: LeaderCase = { group: 'plain', acceptors: 3, steps: plainBallot([0, 1, 2], 'x') };

export class LeaderSuite {
  private readonly patience: Patience;
  /** For each cluster size, the earliest state of each position that the cases have reached. */
  private readonly startsIn = memoizeByKey((_acceptors: number) => new Map<string, Start>());
  private readonly escalationCounts = new Map<string, number>();
  /** Harsher cases with more acceptors. They come last, because their counterexamples are long. */
  private readonly enlargedCases: LeaderCase[] = [];
  private duplicatesPromises = false;
  /** The reach of the first case with high ballots in which the adapter timed out or failed. */
  private lowestFailedReach = Infinity;
  private readonly spaceByKey = memoizeByKey((key: string) =>
    this.createSpace(JSON.parse(key) as Placement),
  );

  constructor(
    private readonly run: SuiteRun,
    private readonly values: ValueTable,
    private readonly requests: LeaderSetting['requests'],
  ) {
    this.patience = new Patience(run.subject.caps.timers !== false);
  }

  private isOver(): boolean {
    return this.run.findings.newUnsafeViolation !== undefined || this.run.isNondeterministic;
  }

  private get isQuick(): boolean {
    return (this.run.options.length ?? SEARCH_LENGTH) < SEARCH_LENGTH;
  }

  async test(): Promise<void> {
    const { subject, findings, skippedTestNotes } = this.run;
    if (this.isQuick) skippedTestNotes.push('most generated cases (--length 1 plays a sample)');
    if (subject.restartMode === 'kill')
      skippedTestNotes.push('most generated cases with a restart (declare caps.crash to play all)');
    await this.detectDuplicatePromises();
    // A breadth-first search finds the shortest counterexamples, so it comes first.
    const [lowestLeader, middleLeader] = subject.ballots.leaderIds;
    await this.searchFirstBallot(middleLeader);
    await this.searchFirstBallot(lowestLeader);
    if (this.isOver()) return;
    // The proposal shows whether the leader names slots, which selects the cases.
    await this.play(PLAIN_CASE, this.firstBallotSpace(middleLeader));
    await this.escalate('first ballot');
    await this.playTwoInstances();
    for (const acceptors of CLUSTER_SIZES) if (!this.isOver()) await this.playCases(acceptors);
    await this.takeWalks(SEARCHED_CLUSTER_SIZE);
    if (subject.caps.colocated === true) await this.takeWalks(COLOCATED_WALK_SIZE);
    for (const [position, start] of this.startsIn(SEARCHED_CLUSTER_SIZE)) {
      await this.search(`the leader has ${position}`, start, SEARCH_LENGTH);
      await this.escalate('search');
    }
    for (const testCase of this.enlargedCases)
      if (!this.isOver()) await this.play(testCase, this.spaceFor(testCase));
    if (findings.newUnsafeViolation !== undefined) await this.shorten(findings.newUnsafeViolation);
  }

  /** Plays harsher cases for the latest violations, unless a counterexample is known. */
  private async escalate(stage: string): Promise<void> {
    const { newViolations } = this.run.findings;
    for (const violation of newViolations.splice(0)) {
      const key = `${stage} ${violation.finding.rule}`;
      increment(this.escalationCounts, key);
      if (this.escalationCounts.get(key)! > MAX_ESCALATIONS) continue;
      for (const testCase of harsherCases(violation)) {
        if (this.isOver() || reachOf(testCase.steps) >= MIN_SLOW_BALLOT) break;
        if (testCase.acceptors > violation.config.acceptors) this.enlargedCases.push(testCase);
        else await this.play(testCase, this.spaceFor(testCase));
      }
    }
    newViolations.length = 0;
  }

  private spaceFor({ steps, acceptors, leader = 2, ...testCase }: LeaderCase): LeaderStateSpace {
    const { subject, findings } = this.run;
    const highestSlot = Math.max(highestSlotOf(steps), testCase.contestedSlot ?? 1);
    const placement: Placement = {
      node: subject.ballots.leaderIds[leader]!,
      acceptors,
      slots: findings.hasNamedSlots ? highestSlot + SPARE_SLOTS : undefined,
      allowsRepeatedPromises:
        testCase.allowsRepeatedPromises === true ||
        steps.some((step) => step.kind === 'promise' && isRepeatedPromise(step)),
    };
    return this.spaceByKey(JSON.stringify(placement));
  }

  private createSpace(placement: Placement): LeaderStateSpace {
    const { ballots, noop, caps } = this.run.subject;
    const setting: LeaderSetting = {
      ...placement,
      role: 'leader',
      ballots,
      values: this.values,
      noop,
      requests: this.requests,
      duplicatesPromises: this.duplicatesPromises,
      hasMatchedReplies: caps.matchedReplies === true,
    };
    return leaderStateSpace(setting, NO_FAULTS);
  }

  private budgetFor(length: number): FaultBudget {
    const total = maxFaultsOf(length);
    return {
      total,
      rival: Math.ceil(total / 4) + 1,
      request: Math.ceil(total / 4),
      timeout: this.patience.hasTimer ? total : 0,
      // A restart that needs a new process is too slow to try at every step.
      restart: this.run.subject.restartMode === 'crash' ? 1 : 0,
      duplicate: total,
      // In a shorter search, a reply can overtake too little to be worth the branches.
      delay: length > SEARCH_LENGTH ? 1 : 0,
    };
  }

  /** Returns the space of a leader that has been asked for nothing but its first ballot. */
  private firstBallotSpace(node: string, acceptors = 3): LeaderStateSpace {
    return this.createSpace({ node, acceptors, slots: this.values.isMultiPaxos ? 2 : undefined });
  }

  private async searchFirstBallot(node: string): Promise<void> {
    if (this.isOver()) return;
    const space = this.firstBallotSpace(node);
    const initialState = initialLeaderState(space.config);
    const runner = this.run.runnerFor(space.config);
    const { state } = (await takeMove(space, runner, initialState, { kind: 'propose' }))!;
    this.run.findings.checkLastStep(space, state);
    await this.search(`a client sends a request to ${node}`, { space, state }, FIRST_SEARCH_LENGTH);
  }

  /** Delivers every promise twice from now on, if only that makes the leader propose. */
  private async detectDuplicatePromises(): Promise<void> {
    const { subject } = this.run;
    const proposes = async (): Promise<boolean> => {
      const space = this.firstBallotSpace(subject.ballots.leaderIds[1]);
      const player = this.playerOf(PLAIN_CASE, space, () => false);
      await player.play();
      return player.state.sentMessages.some(({ kind }) => kind === 'accept');
    };
    if (subject.caps.matchedReplies === true || (await proposes())) return;
    this.duplicatesPromises = true;
    this.duplicatesPromises = await proposes();
  }

  private nameOf(situation: string): string {
    return this.duplicatesPromises ? `${situation}; promises arrive twice` : situation;
  }

  private async search(
    name: string,
    { space, state }: Start,
    defaultLength: number,
  ): Promise<void> {
    if (this.isOver()) return;
    const length = this.run.options.length ?? defaultLength;
    const spaceWithFaults = leaderStateSpace(space.config, this.budgetFor(length));
    await this.run.search(this.nameOf(name), spaceWithFaults, { ...state, faults: [] }, length);
  }

  private async playCases(acceptors: number): Promise<void> {
    const resultOf = memoizeByKey((group: string) =>
      this.run.addResult(this.nameOf(`generated cases: ${group}`), acceptors),
    );
    const filter = {
      subject: this.run.subject,
      hasSlots: this.run.findings.hasNamedSlots,
      isRegister: this.requests !== undefined,
      isQuick: this.isQuick,
    };
    for (const testCase of selectCases(filter, acceptors)) {
      const { steps, group } = testCase;
      if (this.isOver() || reachOf(steps) >= this.lowestFailedReach) break;
      const result = resultOf(group);
      result.complete = result.states < this.run.options.maxStates;
      if (!result.complete) continue;
      this.run.highestSlot = Math.max(this.run.highestSlot, highestSlotOf(steps));
      const space = this.spaceFor(testCase);
      const isSearchable = this.isSearchable(testCase, space.config);
      const sequencesBefore = this.run.sequenceCount;
      await this.toleratingHighBallots(reachOf(steps), async (visit) => {
        const { isComplete } = await this.play(testCase, space, undefined, (state) => {
          visit(state);
          result.states++;
          if (isSearchable) keepIfEarliest(this.startsIn(acceptors), { space, state });
        });
        result.reached ||= isComplete;
      });
      result.sequences += this.run.sequenceCount - sequencesBefore;
      await this.escalate(`cases for ${acceptors}`);
    }
  }

  private async takeWalks(acceptors: number): Promise<void> {
    if (this.isQuick || this.isOver()) return;
    const { run } = this;
    const starts = this.startsIn(acceptors);
    const sampler = new Sampler(run.options.seed);
    const result = run.addResult(this.nameOf('random walks'), acceptors);
    result.reached = true;
    for (let round = 0; round < WALK_ROUNDS; round++)
      for (const start of [...starts.values()]) {
        result.complete = result.states < run.options.maxStates;
        if (this.isOver() || !result.complete) return;
        const space = leaderStateSpace(start.space.config, this.budgetFor(WALK_LENGTH));
        const sequencesBefore = run.sequenceCount;
        const states = await takeWalk(run, space, { ...start.state, faults: [] }, sampler);
        for (const state of states) keepIfEarliest(starts, { space, state });
        result.states += states.length;
        result.sequences += run.sequenceCount - sequencesBefore;
        await this.escalate('walks');
      }
  }

  private isSearchable({ steps, leader }: LeaderCase, setting: LeaderSetting): boolean {
    return (
      (setting.acceptors === SEARCHED_CLUSTER_SIZE || this.run.subject.caps.colocated === true) &&
      leader === undefined &&
      setting.allowsRepeatedPromises !== true &&
      (setting.slots ?? 1) <= MAX_SEARCHED_SLOTS &&
      reachOf(steps) < MIN_SLOW_BALLOT &&
      (this.run.subject.restartMode !== 'kill' || !hasRestart(steps))
    );
  }

  private async play(
    testCase: LeaderCase,
    space: LeaderStateSpace,
    start = initialLeaderState(space.config),
    visit?: (state: LeaderState) => void,
  ): Promise<{ readonly state: LeaderState; readonly isComplete: boolean }> {
    const observe = (state: LeaderState, isSilent: boolean): boolean => {
      visit?.(state);
      if (!isSilent) this.run.findings.checkLastStep(space, state);
      return this.isOver();
    };
    const player = this.playerOf(testCase, space, observe, start);
    const isComplete = await player.play();
    return { state: player.state, isComplete };
  }

  private playerOf(
    testCase: LeaderCase,
    space: LeaderStateSpace,
    observe: PlayContext['observe'],
    start = initialLeaderState(space.config),
  ): CasePlayer {
    const runner = this.run.runnerFor(space.config);
    return new CasePlayer({ space, runner, patience: this.patience, observe }, testCase, start);
  }

  /** Leaves out each input that the counterexample does not need. */
  private async shorten(violation: RoleViolation): Promise<void> {
    const { findings } = this.run;
    this.run.options.progress?.('shrinking the counterexample');
    const testCase = caseOfViolation(violation);
    const contested = { ...testCase, contestedSlot: violation.finding.slot ?? 1 };
    const variants = [testCase, contested];
    const hasTwoInstances = inputsOf(violation.scenario).some(({ kind }) => kind === 'another');
    if (hasTwoInstances || reachOf(testCase.steps) >= MIN_SLOW_BALLOT) return;
    const space = this.spaceFor(contested);
    const observe: PlayContext['observe'] = (state, isSilent) =>
      inputsOf(state.scenario).length >= inputsOf(findings.unsafeViolation!.scenario).length ||
      (!isSilent && findings.checkLastStep(space, state));
    let { steps } = testCase;
    for (let index = Math.min(steps.length, MAX_SHORTENED_STEPS) - 1; index >= 0; index--) {
      const shortestSoFar = findings.unsafeViolation;
      const fewerSteps = steps.filter((_, other) => other !== index);
      for (const variant of variants)
        if (findings.unsafeViolation === shortestSoFar)
          await this.playerOf({ ...variant, steps: fewerSteps }, space, observe).play();
      if (findings.unsafeViolation !== shortestSoFar) steps = fewerSteps;
    }
  }

  /**
   * A correct leader that counts up to its next ballot may time out, and a ballot type may overflow.
   * The cases with such ballots and higher ones are then reported as not checked. A leader that has
   * already sent such a ballot has not overflowed.
   */
  private async toleratingHighBallots(
    reach: number,
    play: (visit: (state: LeaderState) => void) => Promise<void>,
    hasTimedOut = false,
  ): Promise<void> {
    let scenario: Scenario = [];
    try {
      await play((state) => ({ scenario } = state));
    } catch (error) {
      if (!(error instanceof DriverError)) throw error;
      const isTimeout = error.code === 'ADAPTER_TIMEOUT';
      if (reach < (isTimeout ? MIN_SLOW_BALLOT : MIN_OVERFLOWING_BALLOT)) throw error;
      const bits = Math.round(Math.log2(reach));
      if (!isTimeout && hasSentBallotFrom(2 ** bits, scenario)) {
        error.hint =
          `The leader had already sent a ballot of 2^${bits} or more. Fix the error, or declare ` +
          'the highest supported ballot in "ballots": {"kind": ..., "max": N}.';
        throw error;
      }
      await this.run.subject.restartAfterFailure();
      // A busy machine causes timeouts too, so only one that recurs excuses these ballots.
      if (isTimeout && !hasTimedOut) return this.toleratingHighBallots(reach, play, true);
      this.lowestFailedReach = reach;
      const reason = isTimeout
        ? 'the leader timed out (if it counts up to its next ballot, compute the ballot directly)'
        : error.message.split('\n')[0]!;
      this.run.skippedTestNotes.push(`competing ballots near ${reach} and above: ${reason}`);
    }
  }

  /**
   * Gives two instances of the leader different halves of the acceptors. Taking half for a majority
   * is harmless among correct rivals, so no case with one instance shows a disagreement.
   */
  private async playTwoInstances(): Promise<void> {
    const { subject } = this.run;
    const acceptors = 4;
    if (this.isOver()) return;
    const [, firstNode, secondNode] = subject.ballots.leaderIds;
    const space = this.firstBallotSpace(firstNode, acceptors);
    // Colocated instances are themselves the two middle acceptors.
    const isColocated = subject.caps.colocated === true;
    const withHalf = (half: readonly number[], value: string): LeaderCase => ({
      group: 'half',
      acceptors,
      steps: plainBallot(half, value),
      ...(isColocated && { reachableAcceptors: half }),
    });
    const { state } = await this.play(withHalf(isColocated ? [0] : [0, 1], 'x'), space);
    const move = { kind: 'another', node: secondNode } as const;
    const takeover = await takeMove(space, this.run.runnerFor(space.config), state, move);
    await this.play(withHalf(isColocated ? [3] : [2, 3], 'z'), space, takeover!.state);
    // No case has two instances, so none can repeat these violations.
    this.run.findings.newViolations.length = 0;
  }
}

const hasSentBallotFrom = (lowest: number, scenario: Scenario): boolean =>
  scenario
    .flatMap((step) => (step.kind === 'input' ? step.outcome.out : []))
    .some((message) => message.kind === 'prepare' && counterOf(message.ballot) >= lowest);

function keepIfEarliest(starts: Map<string, Start>, start: Start): void {
  const position = positionOf(start.state);
  const known = starts.get(position);
  const inputCount = ({ state }: Start): number => inputsOf(state.scenario).length;
  if (known === undefined || inputCount(start) < inputCount(known)) starts.set(position, start);
}
