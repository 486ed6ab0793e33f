/** Seeded random runs of any protocol, for models that are too large to search. */

import { clusterBehind } from '../../../../model/nodes/node-protocol.js';
import type { Protocol } from '../../../../model/protocol.js';
import type { Verdict } from '../../../../model/rules/rules.js';
import { type RandomNumbers, randomBelow } from '../../../base/random.js';
import { type Coverage, sumCoverage } from '../coverage/coverage.js';
import type { FieldOptions } from '../fields/field-watch.js';
import { type MissingField, missingFieldsOf } from '../fields/missing-fields.js';
import type { FailureListener } from '../model-error.js';
import { NodeWalker } from '../nodes/random/node-walker.js';
import { Findings } from '../properties.js';
import type { ProtocolPropertyResult } from '../types.js';
import { Swarm } from './swarm.js';
import { type Stepper, type WalkCounts, type WalkOptions, runWalks } from './walk-loop.js';
import { type Walker, StateWalker } from './walker.js';

export interface ProtocolWalkResult<S, A> extends Readonly<WalkCounts> {
  /** `unsafe` or `inconclusive`, because random runs cannot show that an invariant holds. */
  readonly verdict: Verdict;
  /** A counterexample from a random run need not be a shortest one. */
  readonly properties: readonly ProtocolPropertyResult<S, A>[];
  readonly coverage: Coverage;
  readonly missingFields?: readonly MissingField[];
}

/** A cache pays only once it has filled, so it may waste this much, plus a share of all the work. */
const FREE_WASTE = 10_000;
const WASTE_SHARE = 0.05;

function walkerFor<S, A>(protocol: Protocol<S, A>, options: FieldOptions): Walker<S, A> {
  const cluster = clusterBehind(protocol);
  return cluster === undefined
    ? new StateWalker(protocol, options)
    : new NodeWalker(protocol, cluster, options);
}

/** The built-in models choose `uniform` steps, because their seeds must keep giving the same runs. */
export function* walkProtocol<S, A>(
  protocol: Protocol<S, A>,
  options: WalkOptions & FailureListener & FieldOptions,
  choice: 'swarm' | 'uniform' = 'swarm',
  walker: Walker<S, A> = walkerFor(protocol, options),
): Generator<undefined, ProtocolWalkResult<S, A>> {
  const stepper = new ProtocolStepper(
    protocol,
    choice === 'swarm' ? new Swarm(protocol) : undefined,
    walker,
    options,
  );
  try {
    const counts = yield* runWalks(stepper, options);
    walker.finish?.();
    const walkers = stepper.plainWalker === undefined ? [walker] : [walker, stepper.plainWalker];
    return {
      ...stepper.findings.results(false),
      ...counts,
      coverage: sumCoverage(walkers.map((each) => each.coverage())),
      ...(options.watchesFields === true && {
        missingFields: missingFieldsOf(walkers.flatMap((each) => each.fieldUses())),
      }),
    };
  } catch (error) {
    options.onFailure?.(stepper.stepIndices);
    throw error;
  }
}

class ProtocolStepper<S, A> implements Stepper {
  readonly findings: Findings<S, A>;
  stepIndices: number[] = [];
  plainWalker: Walker<S, A> | undefined;
  private walker: Walker<S, A>;
  private listedSteps = 0;

  constructor(
    private readonly protocol: Protocol<S, A>,
    private readonly swarm: Swarm<S, A> | undefined,
    private readonly preferred: Walker<S, A>,
    private readonly options: FieldOptions,
  ) {
    this.walker = preferred;
    this.findings = new Findings(protocol, { holds: (index) => this.walker.holds(index) });
  }

  get isUnsafe(): boolean {
    return this.findings.hasViolation;
  }

  start(): void {
    const isWasteful = (this.preferred.waste ?? 0) > FREE_WASTE + WASTE_SHARE * this.listedSteps;
    this.walker = isWasteful
      ? (this.plainWalker ??= new StateWalker(this.protocol, this.options))
      : this.preferred;
    this.stepIndices = [];
    this.swarm?.startRun();
    this.walker.selectInitial();
    this.checkState();
  }

  step(random: RandomNumbers): boolean {
    const { walker, findings, stepIndices, swarm } = this;
    const untried = new Array<number>(walker.advance());
    for (let index = 0; index < untried.length; index++) untried[index] = index;
    this.listedSteps += untried.length;
    if (swarm !== undefined) walker.weighSteps(swarm, random);
    while (untried.length > 0) {
      const position = swarm?.draw(untried, random) ?? randomBelow(random, untried.length);
      const stepIndex = untried[position]!;
      const changesState = walker.select(stepIndex);
      findings.check(findings.stepProperties, () => [...stepIndices, stepIndex]);
      if (!changesState) {
        untried.splice(position, 1);
        continue;
      }
      swarm?.recordStep(stepIndex);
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
