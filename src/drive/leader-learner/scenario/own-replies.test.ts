import { describe, expect, it } from 'vitest';
import type { Action } from '../../../../model/synod.js';
import { sampleOf } from '../../../testing/sample.js';
import type { DriveAnnouncement, DriveReply } from '../../../trace/wire/wire.js';
import { driveProfileNamed } from '../../adapter/profiles.js';
import { encodeAcceptorReply } from '../leader/state.js';
import { BallotNumbering, COLOCATED_LEADER_IDS } from './ballots.js';
import { checkLastStep, findScenarioImpact } from './check-scenario.js';
import { rivalRequestInput } from './colocated.js';
import {
  type SimulatedEnvironment,
  applyAction,
  createEnvironment,
  emptyUpdate,
} from './environment.js';
import { formatScenario } from './format.js';
import { isMatchedReply } from './matched-replies.js';
import type { AcceptorReply, Scenario } from './scenario.js';
import type { RoleInput, RoleOutcome } from './subject.js';
import { type ScenarioConfig, acceptorId } from './trace.js';
import { ValueTable } from './values.js';

const [A1, A2] = [0, 1];

const SINGLE_DECREE: ScenarioConfig = {
  role: 'leader',
  node: 'a3',
  acceptors: 3,
  ballots: new BallotNumbering('integer', Infinity, COLOCATED_LEADER_IDS),
  values: new ValueTable(driveProfileNamed()),
};
const MULTI = { ...SINGLE_DECREE, values: new ValueTable(driveProfileNamed('multi')) };

type Request = Extract<DriveAnnouncement, { kind: 'prepare' | 'accept' }>;

const prepare = (ballot: number): Request => ({ kind: 'prepare', ballot });
const accept = (ballot: number, value: string): Request => ({ kind: 'accept', ballot, value });
const inSlot = <T>(slot: number, message: T): T => ({ ...message, slot });
const chosen = (value: string): DriveAnnouncement => ({ kind: 'chosen', value });
const accepted = (ballot: number, value: string): DriveReply => ({
  kind: 'accepted',
  ballot,
  value,
});
const promise = (ballot: number, ...votes: { ballot: number; value: string }[]): DriveReply => ({
  kind: 'promise',
  ballot,
  votes,
});

/** A scenario with handwritten answers of the node a3, which owns the multiples of 3. */
class Script {
  scenario: Scenario = [];
  readonly violatedRules: string[] = [];
  private environment: SimulatedEnvironment;
  private receivedReplies: readonly AcceptorReply[] = [];

  constructor(readonly config = SINGLE_DECREE) {
    this.environment = createEnvironment(config.acceptors, {
      slots: config.values.isMultiPaxos ? 2 : undefined,
    });
  }

  input(input: RoleInput, outcome: RoleOutcome): this {
    this.scenario = [
      ...this.scenario,
      { kind: 'input', input, receivedReplies: this.receivedReplies, outcome },
    ];
    this.violatedRules.push(
      ...checkLastStep(this.config, this.scenario).findings.map(({ rule }) => rule),
    );
    return this;
  }

  /** A client requests x, and the node prepares this ballot. */
  opens(ballot: number): this {
    return this.input({ kind: 'propose', value: 'x' }, { out: [prepare(ballot)] });
  }

  /** A simulated acceptor handles a request. */
  handle(acceptor: number, request: Request): AcceptorReply {
    const action = this.toAction(request);
    const { replies } = this.take(
      action.kind === 'prepare'
        ? { ...action, kind: 'promise', acceptor }
        : { ...action, kind: 'vote', acceptor },
    );
    return { from: acceptor, replies, priorPromisedBallot: 0 };
  }

  /** The node receives an acceptor's reply to its request, and sends `out`. */
  hears(acceptor: number, request: Request, ...out: DriveAnnouncement[]): this {
    const reply = this.handle(acceptor, request);
    this.receivedReplies = [...this.receivedReplies, reply];
    const message = encodeAcceptorReply(this.config, this.environment, reply);
    return this.input({ kind: 'deliver', from: acceptorId(acceptor), message }, { out });
  }

  /** A rival sends a request, and the node answers it. */
  answers(request: Request, reply: DriveReply): this {
    this.take(this.toAction(request));
    return this.input(rivalRequestInput(this.config, this.toAction(request)), {
      out: [],
      replies: [reply],
    });
  }

  /** A rival sends a proposal, which only a1 receives. */
  afterRivalProposal(proposal: Request): this {
    this.take(this.toAction(proposal));
    this.handle(A1, proposal);
    return this;
  }

  /** A rival gets promises for this ballot from a1 and a2. */
  afterRivalElection(ballot = 1): this {
    this.take(this.toAction(prepare(ballot)));
    for (const acceptor of [A1, A2]) this.handle(acceptor, prepare(ballot));
    return this;
  }

  private toAction(request: Request): Extract<Action, { kind: 'prepare' | 'accept' }> {
    const ballot = this.config.ballots.rankOf(request.ballot);
    return request.kind === 'prepare'
      ? { kind: 'prepare', ballot }
      : { kind: 'accept', ballot, value: this.config.values.decodeProposal(request) };
  }

  private take(action: Action): { readonly replies: AcceptorReply['replies'] } {
    const { environment, steps } = applyAction(emptyUpdate(this.environment), action);
    this.environment = environment;
    this.scenario = [...this.scenario, { kind: 'step', transition: steps[0]! }];
    return steps[0]!;
  }
}

/** The node has proposed x in ballot 3, with a promise from a1 only. */
const afterProposal = (): Script =>
  new Script().afterRivalElection().opens(3).hears(A1, prepare(3), accept(3, 'x'));
const afterDecision = (): Script => afterProposal().hears(A1, accept(3, 'x'), chosen('x'));
/** The node has proposed x in slot 1 of ballot 3, and then voted for y in ballot 1 of this slot. */
const afterLowerVote = (slot: number): Script =>
  new Script(MULTI)
    .afterRivalElection()
    .opens(3)
    .hears(A1, prepare(3), inSlot(1, accept(3, 'x')))
    .answers(inSlot(slot, accept(1, 'y')), inSlot(slot, accepted(1, 'y')));
const proposesInSlot2 = (script: Script, value: string): Script =>
  script.input({ kind: 'propose', value: 'z' }, { out: [inSlot(2, accept(3, value))] });
const OWN_VOTE = { ballot: 3, value: 'x' };

describe('a late proposal of an entry that a promise has reported to the node', () => {
  const entry = { ballot: 1, value: 'y' };
  const proposal = accept(1, 'y');

  it.each([
    ['must not be acknowledged if its own promise denied it', promise(4), ['promise-kept']],
    ['may be acknowledged if its own promise reported it', promise(4, entry), []],
  ])('%s [promise-kept]', (_, ownPromise, rules) => {
    const script = new Script()
      .afterRivalElection()
      .afterRivalProposal(proposal)
      .opens(3)
      .hears(A1, prepare(3))
      .answers(prepare(4), ownPromise)
      .input(
        { kind: 'deliver', from: 'a1', message: { kind: 'accept', ...entry } },
        { out: [], replies: [accepted(1, 'y')] },
      );
    expect(script.violatedRules).toEqual(rules);
  });
});

describe("a colocated node's own promises and votes", () => {
  it.each(
    Object.entries({
      'counts itself in both phases and reports its vote': () =>
        afterDecision().answers(prepare(4), promise(4, OWN_VOTE)),
      'reports a vote that it has not counted': () =>
        afterProposal().answers(prepare(4), promise(4, OWN_VOTE)),
      'has not voted for its proposal yet': () => afterProposal().answers(prepare(4), promise(4)),
      'counts a promise that it made before a higher one': () =>
        new Script().opens(3).answers(prepare(4), promise(4)).hears(A1, prepare(3), accept(3, 'x')),
      'counts a vote that it cast before a higher promise': () =>
        afterProposal()
          .answers(prepare(4), promise(4, OWN_VOTE))
          .hears(A1, accept(3, 'x'), chosen('x')),
      'votes in a lower ballot before it promises its own': () =>
        new Script()
          .afterRivalElection()
          .opens(3)
          .answers(accept(1, 'y'), accepted(1, 'y'))
          .hears(A1, prepare(3), accept(3, 'y')),
      'never promises its own ballot': () =>
        new Script()
          .afterRivalElection()
          .opens(3)
          .hears(A1, prepare(3))
          .hears(A2, prepare(3), accept(3, 'x'))
          .answers(accept(1, 'y'), accepted(1, 'y')),
      'reports a proposal that it has only heard of': () =>
        new Script()
          .afterRivalElection()
          .answers(prepare(2), promise(2))
          .answers(accept(1, 'y'), { kind: 'nack', ballot: 1, of: 'accept' })
          .answers(prepare(4), promise(4, { ballot: 1, value: 'y' })),
      'reports the vote that chose a value instead of a later vote for it': () =>
        afterDecision()
          .afterRivalElection(4)
          .answers(accept(4, 'x'), accepted(4, 'x'))
          .answers(prepare(5), promise(5, OWN_VOTE)),
      'promises its own ballot slot by slot': () => proposesInSlot2(afterLowerVote(2), 'y'),
      'refuses with a promise of its current ballot': () =>
        afterDecision().answers(prepare(2), promise(3)),
    }),
  )('passes a node that %s', (_, script) => {
    expect(script().violatedRules).toEqual([]);
  });

  it.each(
    sampleOf(3, [
      [
        'ignores its own vote in phase 1',
        'accept-takes-highest-vote',
        () =>
          new Script()
            .afterRivalElection()
            .answers(accept(1, 'y'), accepted(1, 'y'))
            .opens(3)
            .hears(A1, prepare(3), accept(3, 'x')),
      ],
      [
        'breaks the promise that it counted',
        'promise-kept',
        () => afterProposal().answers(accept(1, 'y'), accepted(1, 'y')),
      ],
      ['breaks its promise in the slot of its proposal', 'promise-kept', () => afterLowerVote(1)],
      [
        'ignores a vote that it cast in another slot after its election',
        'accept-takes-highest-vote',
        () => proposesInSlot2(afterLowerVote(2), 'z'),
      ],
      [
        'counts a vote that its higher promise denied',
        'promise-kept',
        () =>
          afterProposal().answers(prepare(4), promise(4)).hears(A1, accept(3, 'x'), chosen('x')),
      ],
      [
        'hides the vote that it counted',
        'promise-reports-highest-vote',
        () => afterDecision().answers(prepare(4), promise(4)),
      ],
      [
        'reports a known proposal below its vote',
        'promise-reports-highest-vote',
        () =>
          afterDecision()
            .answers(accept(1, 'y'), { kind: 'nack', ballot: 1, of: 'accept' })
            .answers(prepare(4), promise(4, { ballot: 1, value: 'y' })),
      ],
      [
        'counts its promise twice',
        'accept-has-quorum',
        () =>
          new Script().input(
            { kind: 'propose', value: 'x' },
            { out: [prepare(3), accept(3, 'x')] },
          ),
      ],
      [
        'counts its vote twice',
        'decision-has-quorum',
        () => new Script().opens(3).hears(A1, prepare(3), accept(3, 'x'), chosen('x')),
      ],
    ]),
  )('finds a counterexample for a node that %s [%s]', (_, rule, script) => {
    const { violatedRules, scenario, config } = script();
    expect(violatedRules[0]).toBe(rule);
    const [finding] = checkLastStep(config, scenario).findings;
    expect(findScenarioImpact(config, scenario, finding!).verdict).toBe('unsafe');
  });

  it('shows each inferred reply in the step where the trace has it', () => {
    const { scenario } = afterProposal().answers(prepare(4), promise(4, OWN_VOTE));
    expect(
      formatScenario(SINGLE_DECREE, scenario).filter((line) => line.includes('inferred')),
    ).toEqual([
      'a1: promise(3) that reports no vote -> a3: sends accept(3, x) (inferred: its own promise of ballot 3)',
      'a1: prepare(4) -> a3: answers promise(4) that reports x in ballot 3 (inferred: its own vote for x in ballot 3)',
    ]);
  });
});

describe('isMatchedReply', () => {
  const resend = (script: Script, ballot: number): Script =>
    script.input({ kind: 'fire' }, { out: [prepare(ballot)] });

  it.each([
    ['the first reply to a call', true, (script: Script) => script],
    [
      'a reply after phase 2 has begun',
      true,
      (script: Script) => script.hears(A2, prepare(3), accept(3, 'x')),
    ],
    ['a second reply to one call', false, (script: Script) => script.hears(A1, prepare(3))],
    [
      'the reply to a repeated call',
      true,
      (script: Script) => resend(script.hears(A1, prepare(3)), 3),
    ],
    ['a reply in a later ballot', false, (script: Script) => resend(script, 6)],
    [
      'a reply after a restart',
      false,
      (script: Script) => script.input({ kind: 'restart' }, { out: [] }),
    ],
  ])('%s: %s', (_, isMatched, continueScript) => {
    const script = new Script().opens(3);
    const reply = new Script().handle(A1, prepare(3));
    expect(isMatchedReply(SINGLE_DECREE, continueScript(script).scenario, reply)).toBe(isMatched);
  });
});
