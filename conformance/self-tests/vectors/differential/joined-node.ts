/** A colocated node that joins a faulty leader and a faulty acceptor, so that each can be checked. */

import { randomBelow, randomSequence } from '../../../../src/base/random.js';
import { isOwnBallot } from '../../../../src/vectors/table/steps.js';
import type { Message, VectorFile } from '../../../vectors/typescript/runner.js';
import { firstViolationIn } from './checker-oracle.js';
import { FaultyNode, messageOf } from './faulty-node.js';

interface Half {
  readonly init: Message;
  readonly node: FaultyNode;
  /** For each exchange of this half, the number of inputs that the whole node had received. */
  readonly inputCounts: number[];
}

const isRequest = (message: Message | undefined): boolean =>
  message?.kind === 'prepare' || message?.kind === 'accept';

export class JoinedNode {
  inputCount = 0;
  private readonly leader: Half;
  private readonly acceptor: Half;
  private readonly random: () => number;
  private messagesToItself: Message[] = [];

  /** `random` delays and reorders the node's messages to itself, and makes its acceptor faulty too. */
  constructor(
    private readonly file: VectorFile,
    seed: number,
    private readonly delivery: 'immediate' | 'random',
  ) {
    const halfOf = (fields: Message, faultProbability: number): Half => {
      const init = { ...file.init, ...fields };
      return {
        init,
        node: new FaultyNode({ ...file, init }, seed, faultProbability),
        inputCounts: [],
      };
    };
    this.leader = halfOf({ role: 'leader', node: 'p2', leaders: ['p0', 'p1', 'p2'] }, 0.15);
    this.acceptor = halfOf({ role: 'acceptor' }, delivery === 'random' ? 0.05 : 0);
    this.random = randomSequence(~seed);
  }

  readonly give = (input: Message): Message[] => {
    this.inputCount++;
    if (input.command === 'restart') {
      this.messagesToItself = [];
      this.giveTo(this.acceptor, input);
    }
    const outputs = this.route(input);
    while (this.messagesToItself.length > 0 && this.pick(4) < 3) {
      const [message] = this.messagesToItself.splice(this.pick(this.messagesToItself.length), 1);
      outputs.push(...this.route({ command: 'deliver', from: this.file.init.node, message }));
    }
    return outputs;
  };

  /** Returns the number of inputs after which the checker first blames one of the halves. */
  firstViolation(): number {
    const counts = [this.leader, this.acceptor].map(({ init, node, inputCounts }) => {
      const exchange = firstViolationIn(init, node.exchanges);
      return exchange === undefined ? Infinity : inputCounts[exchange]!;
    });
    return Math.min(...counts);
  }

  private pick(count: number): number {
    return this.delivery === 'immediate' ? 0 : randomBelow(this.random, count);
  }

  private giveTo(half: Half, input: Message): Message[] {
    half.inputCounts.push(this.inputCount);
    return half.node.give(input);
  }

  /** Returns the messages for other nodes. */
  private route(input: Message): Message[] {
    const message = messageOf(input);
    if (!isRequest(message)) {
      const outputs = this.giveTo(this.leader, input);
      this.messagesToItself.push(...outputs.filter(isRequest));
      return [...outputs];
    }
    const replies = this.giveTo(this.acceptor, { command: 'deliver', message });
    const isToItself = ({ kind, ballot }: Message): boolean =>
      kind !== 'nack' && isOwnBallot(ballot as number);
    this.messagesToItself.push(...replies.filter(isToItself));
    return replies.filter((reply) => !isToItself(reply));
  }
}
