/** Takes a leader or colocated node through random steps of a correct cluster. */

import { type Action, isEnabled } from '../../../../../model/synod.js';
import { type RandomNumbers, randomBelow } from '../../../../base/random.js';
import { encodeAcceptorReply } from '../../leader/state.js';
import { rivalRequestInput, withOwnAcceptor } from '../colocated.js';
import {
  type SimulatedEnvironment,
  applyAction,
  createEnvironment,
  emptyUpdate,
  promisedBy,
} from '../environment.js';
import { isMatchedReply } from '../matched-replies.js';
import type { AcceptorReply, Scenario } from '../scenario.js';
import type { RoleInput, RoleSubject } from '../subject.js';
import { type ScenarioConfig, acceptorId, ownAcceptorOf } from '../trace.js';
import { VALUES_IN_SLOT, X, Y, Z } from '../values.js';

type Request = Extract<Action, { kind: 'prepare' | 'accept' }>;

const SLOTS = 2;

export class RandomScenario {
  scenario: Scenario = [];
  private environment: SimulatedEnvironment;
  private readonly requests: Request[] = [];
  private readonly sentReplies: AcceptorReply[] = [];
  private receivedReplies: readonly AcceptorReply[] = [];

  constructor(
    private readonly config: ScenarioConfig,
    private readonly subject: RoleSubject,
    private readonly random: RandomNumbers,
  ) {
    this.environment = createEnvironment(config.acceptors, {
      slots: config.values.isMultiPaxos ? SLOTS : undefined,
    });
  }

  /** Takes one step. Returns true if the implementation received an input. */
  async takeStep(): Promise<boolean> {
    const input = this.pick(this.moves)!();
    if (input === undefined) return false;
    const { ballots, values } = this.config;
    const outcome = await this.subject.sendInput(input);
    this.scenario = [
      ...this.scenario,
      { kind: 'input', input, receivedReplies: this.receivedReplies, outcome },
    ];
    for (const message of outcome.out) {
      if (message.kind === 'prepare')
        this.send({ kind: 'prepare', ballot: ballots.rankOf(message.ballot) });
      if (message.kind === 'accept' && (message.slot ?? 1) <= SLOTS)
        this.send({
          kind: 'accept',
          ballot: ballots.rankOf(message.ballot),
          value: values.decodeProposal(message),
        });
    }
    this.environment = withOwnAcceptor(this.config, this.environment, this.scenario);
    return true;
  }

  /** A move that is listed several times is more likely. */
  private readonly moves: readonly (() => RoleInput | undefined)[] = [
    () => ({ kind: 'propose', value: this.config.values.toWireValue(this.pick([X, Z])!) }),
    () => ({ kind: this.pick(['fire', 'restart'] as const)! }),
    () => this.openRivalBallot(),
    ...Array.from({ length: 2 }, () => () => this.proposeAsRival()),
    ...Array.from({ length: 9 }, () => () => this.deliverRequest()),
    ...Array.from({ length: 4 }, () => () => this.deliverReply()),
  ];

  private pick<T>(items: readonly T[]): T | undefined {
    return items[randomBelow(this.random, items.length)];
  }

  private pickMostlyRecent<T>(items: readonly T[]): T | undefined {
    return this.pick(this.random() < 0.7 ? items.slice(-2) : items);
  }

  private isRivalBallot(ballot: number): boolean {
    return this.config.ballots.ownerOf(ballot) !== this.config.node;
  }

  private send(request: Request): void {
    this.requests.push(request);
    const { environment, steps } = applyAction(emptyUpdate(this.environment), request);
    this.environment = environment;
    if (this.isRivalBallot(request.ballot))
      this.scenario = [...this.scenario, { kind: 'step', transition: steps[0]! }];
  }

  private openRivalBallot(): undefined {
    const { prepares } = this.environment.cluster;
    const ballot = (prepares.at(-1) ?? 0) + this.pick([-2, -1, 1, 2, 4, 5])!;
    if (ballot >= this.config.ballots.firstRivalRank && this.isRivalBallot(ballot))
      this.send({ kind: 'prepare', ballot });
  }

  private proposeAsRival(): undefined {
    const { protocol, cluster } = this.environment;
    const ballot = this.pickMostlyRecent(
      cluster.prepares.filter((candidate) => this.isRivalBallot(candidate)),
    );
    if (ballot === undefined) return;
    const firstValue = randomBelow(this.random, protocol.slots ?? 1) * VALUES_IN_SLOT;
    const request = [firstValue + Y, ...cluster.accepts.map(({ value }) => value)]
      .map((value): Request => ({ kind: 'accept', ballot, value }))
      .find((candidate) => isEnabled(protocol, cluster, candidate));
    if (request !== undefined) this.send(request);
  }

  private deliverRequest(): RoleInput | undefined {
    const request = this.pickMostlyRecent(this.requests);
    if (request === undefined) return undefined;
    const acceptor = randomBelow(this.random, this.config.acceptors);
    if (acceptor === ownAcceptorOf(this.config))
      return this.isRivalBallot(request.ballot)
        ? rivalRequestInput(this.config, request)
        : undefined;
    const priorPromisedBallot = promisedBy(this.environment, acceptor);
    const { environment, steps } = applyAction(
      emptyUpdate(this.environment),
      request.kind === 'prepare'
        ? { ...request, kind: 'promise', acceptor }
        : { ...request, kind: 'vote', acceptor },
    );
    const transition = steps[0]!;
    this.environment = environment;
    this.scenario = [...this.scenario, { kind: 'step', transition }];
    if (!this.isRivalBallot(request.ballot))
      this.sentReplies.push({ from: acceptor, replies: transition.replies, priorPromisedBallot });
    return undefined;
  }

  private deliverReply(): RoleInput | undefined {
    const reply = this.pickMostlyRecent(this.sentReplies);
    if (reply === undefined) return undefined;
    if (
      this.subject.caps.matchedReplies === true &&
      !isMatchedReply(this.config, this.scenario, reply)
    )
      return undefined;
    this.receivedReplies = [...this.receivedReplies, reply];
    return {
      kind: 'deliver',
      from: acceptorId(reply.from),
      message: encodeAcceptorReply(this.config, this.environment, reply),
    };
  }
}
