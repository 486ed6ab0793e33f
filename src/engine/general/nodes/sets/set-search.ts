/**
 * Decides the properties of a node model on sets of states. Like the ordinary reduced search, it
 * works in passes. conformance/self-tests/reduction/sets.test.ts compares the two.
 */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import { isFifo } from '../../../../../model/nodes/network.js';
import type { Coverage } from '../../coverage/coverage.js';
import type { FieldUse } from '../../fields/missing-fields.js';
import type { OrderFindings } from '../../frontier.js';
import { NodeOrders } from '../orders/node-orders.js';
import type { RecordedCall } from '../orders/recorded-call.js';
import type { ClusterProperty } from '../properties.js';
import { DeadMessages } from '../reduction/dead-messages.js';
import type { Views } from '../views.js';
import { Diagrams, type Diagram } from './diagrams.js';
import type { Guide } from './guide.js';
import { Layout, orderOf, PassOutdated, TooManyRepeats } from './layout.js';
import { ModelUsage } from './model-usage.js';
import type { Pass } from './pass.js';
import { Saturation } from './saturation.js';
import { Scope } from './scope.js';
import { SetProperty } from './set-property.js';
import { WorkMeter } from './work.js';

/** A refuted pass may go on to this multiple of the work so far, because what it learns saves passes. */
const REFUTED_GROWTH = 4;
/** The invariants are checked whenever the work has grown by this factor, to end a lost cause early. */
const CHECK_GROWTH = 1.5;

export interface SetOptions {
  readonly exact?: boolean;
  readonly watchesFields?: boolean;
  readonly comparesOrders?: boolean;
}

/** Every invariant holds. */
export interface Proof {
  readonly kind: 'proof';
  readonly distinct: number;
  readonly bytes: number;
  /** The indices of the possibilities that hold in no state. */
  readonly unreachable: readonly number[];
  readonly keepsInbox: readonly boolean[];
  readonly orders: OrderFindings | undefined;
  readonly coverage: Coverage;
  readonly fieldUses: readonly FieldUse[];
}

export interface Violation {
  readonly kind: 'violation';
  readonly violated: string;
  /** The invariant's position among the properties. */
  readonly index: number;
  readonly call: RecordedCall;
  readonly guide: Guide;
}

/** Undefined if the sets cannot decide. */
export type SetResult =
  | Proof
  | Violation
  | { readonly kind: 'exception'; readonly message: string }
  | undefined;

export class SetSearch {
  readonly meter = new WorkMeter();
  /** An estimate of the most states that a pass has reached. */
  reachedCount = 0;
  /** True once only the checks remain with which the ordinary search would end too. */
  isConcluding = false;
  private diagrams: Diagrams | undefined;
  private readonly keepsInbox: boolean[];
  private readonly links = new Set<string>();
  private readonly scopes: Scope[];

  constructor(
    private readonly cluster: Cluster,
    private readonly properties: readonly ClusterProperty[],
    private readonly views: Views,
    private readonly options: SetOptions,
  ) {
    this.keepsInbox = cluster.nodes.map(() => false);
    this.scopes = properties.map(() => new Scope(cluster));
  }

  get bytes(): number {
    return this.diagrams?.bytes ?? 0;
  }

  /** Until `isConcluding`, it yields at the same points on every machine. */
  *run(): Generator<undefined, SetResult> {
    const { cluster, views, keepsInbox } = this;
    let deadMessages = new DeadMessages(cluster, views, keepsInbox, undefined);
    for (;;) {
      if (deadMessages.hasMisledModel)
        deadMessages = new DeadMessages(cluster, views, keepsInbox, undefined);
      deadMessages.learnFrom(views.deadMessages!);
      if (deadMessages.hasMisledModel) continue;
      deadMessages.startNextPass();
      try {
        return yield* this.runPass(this.newPass(deadMessages));
      } catch (error) {
        if (error instanceof TooManyRepeats) return undefined;
        if (!(error instanceof PassOutdated)) throw error;
      }
    }
  }

  private newPass(deadMessages: DeadMessages): Pass {
    const { cluster, views: memo, meter, options } = this;
    const layout = new Layout(cluster, memo.inboxes, this.links, orderOf(cluster, memo.calls));
    const usage = new ModelUsage(
      cluster,
      memo,
      options.watchesFields ? this.properties : undefined,
    );
    this.diagrams = new Diagrams(meter);
    return { cluster, memo, deadMessages, layout, diagrams: this.diagrams, usage, meter };
  }

  private *runPass(pass: Pass): Generator<undefined, SetResult> {
    const { meter, deadMessages } = pass;
    const checks = this.properties.map(
      (property, index) => new SetProperty(pass, property, index, this.scopes[index]!),
    );
    const saturation = new Saturation(pass);
    const slices = saturation.run();
    let checkedAt = meter.work;
    let refutedAt: number | undefined;
    let slice = slices.next();
    for (; slice.done !== true; slice = slices.next()) {
      this.reachedCount = Math.max(this.reachedCount, saturation.roughStateCount());
      if (deadMessages.isRefuted) {
        refutedAt ??= meter.work;
        if (meter.work > REFUTED_GROWTH * refutedAt) throw new PassOutdated();
      }
      if (meter.work > CHECK_GROWTH * checkedAt && hasOnlyRealStates(pass)) {
        const violation = yield* findViolation(checks, saturation.reachedSoFar());
        if (violation !== undefined) return violation;
        checkedAt = meter.work;
      }
      yield;
    }
    const states = slice.value;
    this.reachedCount = Math.max(this.reachedCount, pass.diagrams.roughSizeOf(states));
    const violation = hasOnlyRealStates(pass) ? yield* findViolation(checks, states) : undefined;
    if (violation !== undefined) return violation;
    if (deadMessages.isRefuted) throw new PassOutdated();
    for (const check of checks) yield* check.search(states);
    return yield* this.conclude(pass, checks, states);
  }

  private *conclude(
    pass: Pass,
    checks: readonly SetProperty[],
    states: Diagram,
  ): Generator<undefined, Proof | undefined> {
    this.isConcluding = true;
    const orders = this.options.comparesOrders
      ? yield* this.compareOrders(checks, states)
      : undefined;
    if (checks.some((check) => check.hasLeftScope || isViolated(check))) return undefined;
    return {
      kind: 'proof',
      distinct: pass.diagrams.sizeOf(states),
      bytes: this.bytes,
      unreachable: checks
        .filter(({ property, isFound }) => property.kind === 'possibility' && !isFound)
        .map(({ index }) => index),
      keepsInbox: this.keepsInbox,
      orders,
      coverage: yield* pass.usage.coverage(),
      fieldUses: pass.usage.fieldUses(pass.deadMessages),
    };
  }

  /** Comparing the handlers can yield key orders that the properties must then be compared on. */
  private *compareOrders(
    checks: readonly SetProperty[],
    states: Diagram,
  ): Generator<undefined, OrderFindings | undefined> {
    const { cluster, views, options } = this;
    let findings: OrderFindings | undefined;
    for (;;) {
      let hasNewCalls = findings === undefined;
      for (const check of checks) if (yield* check.coverKeyOrders(states)) hasNewCalls = true;
      if (!hasNewCalls) return findings;
      const logs = [views.calls, ...checks];
      try {
        findings = yield* new NodeOrders(
          cluster.network,
          views,
          logs,
          options.exact === true,
        ).compare();
      } catch (error) {
        // In another order, a property may read more and still give the same answer.
        if (!checks.some((check) => check.hasLeftScope)) throw error;
      }
      if (checks.some((check) => check.hasLeftScope) || findings?.keyOrder === 'matters')
        return findings;
    }
  }
}

/** A live message that was dropped might just be slow, unless those behind it must wait for it. */
const hasOnlyRealStates = ({ deadMessages, cluster }: Pass): boolean =>
  !deadMessages.isRefuted || !isFifo(cluster.network);

const isViolated = ({ property, isFound }: SetProperty): boolean =>
  property.kind === 'state' && isFound;

function* findViolation(
  checks: readonly SetProperty[],
  states: Diagram,
): Generator<undefined, Violation | undefined> {
  for (const check of checks) {
    if (check.property.kind === 'state') yield* check.search(states);
    if (isViolated(check))
      return {
        kind: 'violation',
        violated: check.property.name,
        index: check.index,
        call: check.violation(),
        guide: check.guideWithin(states),
      };
  }
  return undefined;
}
