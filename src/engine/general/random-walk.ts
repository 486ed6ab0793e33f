/** Seeded random runs of any protocol, for models that are too large to search. */
import type { Protocol } from '../../../model/protocol.js';
import type { Verdict } from '../../../model/rules/rules.js';
import type { RandomNumbers } from '../../base/random.js';
import { randomBelow, randomNumbers } from '../../base/random.js';
import type { StopReason } from '../bfs/search.js';
import { HashFingerprinter } from './fingerprint.js';
import { Pacer } from './pacer.js';
import { Findings } from './properties.js';
import { StateFrontier } from './state-frontier.js';
import type { ProtocolPropertyResult } from './types.js';

export interface ProtocolWalkOptions {
  readonly runs: number;
  /** The maximum number of steps in a run. */
  readonly depth: number;
  readonly seed: number;
  /** Whether to continue after the first violation. */
  readonly exhaust?: boolean;
  readonly interrupted?: () => StopReason | null;
  readonly progress?: (progress: { readonly walks: number; readonly steps: number }) => void;
}

export interface ProtocolWalkResult<S, A> {
  /** `unsafe` or `inconclusive`, because random runs cannot show that an invariant holds. */
  readonly verdict: Verdict;
  readonly walks: number;
  readonly steps: number;
  readonly longest: number;
  readonly limit: StopReason | null;
  /** A counterexample from a random run need not be a shortest one. */
  readonly properties: readonly ProtocolPropertyResult<S, A>[];
}

/** Yields every few milliseconds, so that the caller can handle signals. */
export function* walkProtocol<S, A>(
  protocol: Protocol<S, A>,
  options: ProtocolWalkOptions,
): Generator<undefined, ProtocolWalkResult<S, A>> {
  const walker = new Walker(protocol, options);
  const pacer = new Pacer();
  let limit: StopReason | null = null;
  while (limit === null && !walker.isFinished()) {
    for (let steps = pacer.startBatch(); steps > 0 && !walker.isFinished(); steps--)
      walker.advance();
    pacer.endBatch();
    options.progress?.(walker.counts);
    limit = options.interrupted?.() ?? null;
    yield;
  }
  return { ...walker.findings.results(false), ...walker.counts, limit };
}

/** Uses a frontier that never holds more than one state. */
class Walker<S, A> {
  readonly counts = { walks: 0, steps: 0, longest: 0 };
  readonly findings: Findings<S, A>;
  private readonly frontier: StateFrontier<S, A>;
  /** The current run's generator, or null between runs. */
  private random: RandomNumbers | null = null;
  private stepIndices: number[] = [];

  constructor(
    protocol: Protocol<S, A>,
    private readonly options: ProtocolWalkOptions,
  ) {
    this.frontier = new StateFrontier(protocol, new HashFingerprinter());
    this.findings = new Findings(protocol, this.frontier);
  }

  isFinished(): boolean {
    if (this.findings.hasViolation && this.options.exhaust !== true) return true;
    return this.random === null && this.counts.walks >= this.options.runs;
  }

  /** Starts a run, takes one step, or ends the run. */
  advance(): void {
    const { frontier, findings, counts } = this;
    if (this.random === null) {
      this.random = randomNumbers(this.options.seed, ++counts.walks);
      this.stepIndices = [];
      frontier.selectInitial();
    } else if (!this.selectRandomStep(this.random)) {
      this.random = null;
      return;
    }
    frontier.enqueue();
    findings.check(findings.stateProperties, () => [...this.stepIndices]);
  }

  /** Selects a state-changing step uniformly at random. Returns false if the run has ended. */
  private selectRandomStep(random: RandomNumbers): boolean {
    const { frontier, findings, counts, stepIndices } = this;
    const untried = Array.from({ length: frontier.dequeue() }, (_, index) => index);
    while (untried.length > 0 && stepIndices.length < this.options.depth) {
      const stepIndex = untried.splice(randomBelow(random, untried.length), 1)[0]!;
      const changesState = frontier.select(stepIndex);
      findings.check(findings.stepProperties, () => [...stepIndices, stepIndex]);
      if (!changesState) continue;
      stepIndices.push(stepIndex);
      counts.steps++;
      counts.longest = Math.max(counts.longest, stepIndices.length);
      return true;
    }
    return false;
  }
}
