/** Seeded random runs of any protocol, for models that are too large to search. */
import type { Protocol } from '../../../model/protocol.js';
import type { Verdict } from '../../../model/rules/rules.js';
import type { RandomNumbers } from '../../base/random.js';
import { randomBelow } from '../../base/random.js';
import type { Stepper, WalkCounts, WalkOptions } from './walk-loop.js';
import { runWalks } from './walk-loop.js';
import { HashFingerprinter } from './fingerprint.js';
import { Findings } from './properties.js';
import { StateFrontier } from './state-frontier.js';
import type { ProtocolPropertyResult } from './types.js';

export interface ProtocolWalkResult<S, A> extends Readonly<WalkCounts> {
  /** `unsafe` or `inconclusive`, because random runs cannot show that an invariant holds. */
  readonly verdict: Verdict;
  /** A counterexample from a random run need not be a shortest one. */
  readonly properties: readonly ProtocolPropertyResult<S, A>[];
}

export function* walkProtocol<S, A>(
  protocol: Protocol<S, A>,
  options: WalkOptions,
): Generator<undefined, ProtocolWalkResult<S, A>> {
  const stepper = new ProtocolStepper(protocol);
  const counts = yield* runWalks(stepper, options);
  return { ...stepper.findings.results(false), ...counts };
}

/** The current state is the candidate of a frontier that never holds more than one state. */
class ProtocolStepper<S, A> implements Stepper {
  readonly findings: Findings<S, A>;
  private readonly frontier: StateFrontier<S, A>;
  private stepIndices: number[] = [];

  constructor(protocol: Protocol<S, A>) {
    this.frontier = new StateFrontier(protocol, new HashFingerprinter());
    this.findings = new Findings(protocol, this.frontier);
  }

  get isUnsafe(): boolean {
    return this.findings.hasViolation;
  }

  start(): void {
    this.stepIndices = [];
    this.frontier.selectInitial();
    this.checkState();
  }

  step(random: RandomNumbers): boolean {
    const { frontier, findings, stepIndices } = this;
    frontier.enqueue();
    const untried = Array.from({ length: frontier.dequeue() }, (_, index) => index);
    while (untried.length > 0) {
      const stepIndex = untried.splice(randomBelow(random, untried.length), 1)[0]!;
      const changesState = frontier.select(stepIndex);
      findings.check(findings.stepProperties, () => [...stepIndices, stepIndex]);
      if (!changesState) continue;
      stepIndices.push(stepIndex);
      this.checkState();
      return true;
    }
    return false;
  }

  private checkState(): void {
    this.findings.check(this.findings.stateProperties, () => [...this.stepIndices]);
  }
}
