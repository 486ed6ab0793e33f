/**
 * Walks a node model with memoised handlers. It must list and weigh the steps exactly as
 * `StateWalker` does, so that a seed keeps its runs; node-walker.test.ts compares the two.
 */

import type { Cluster } from '../../../../../model/nodes/cluster.js';
import type { ClusterState } from '../../../../../model/nodes/exchanges.js';
import { crashSteps, localSteps } from '../../../../../model/nodes/local-steps.js';
import type { NodeAction } from '../../../../../model/nodes/types.js';
import type { Protocol } from '../../../../../model/protocol.js';
import type { RandomNumbers } from '../../../../base/random.js';
import { sumCoverage, type Coverage } from '../../coverage/coverage.js';
import { NodeTally } from '../../coverage/node-tally.js';
import { FieldWatch, type FieldOptions } from '../../fields/field-watch.js';
import type { FieldUse } from '../../fields/missing-fields.js';
import { canonicalText, quoteState } from '../../plain-data.js';
import { notDeterministic } from '../../properties.js';
import type { Swarm } from '../../random/swarm.js';
import type { Walker } from '../../random/walker.js';
import { isSampled } from '../../state-frontier.js';
import type { ClusterProperty } from '../properties.js';
import { CachedState } from './cached-state.js';
import { MoveCache, MoveList, type Move } from './move-cache.js';
import { NodesHash } from './nodes-hash.js';
import { WalkedProperty } from './walked-property.js';

/** Local states can be unbounded, so the cache starts afresh once it has about this size. */
const MAX_CACHE_BYTES = 64 * 2 ** 20;
/** Learning a move takes about as long as listing this many without the cache. */
const COST_OF_LEARNING = 8;
/** How often the walker checks the cache's size, and the contents of the local states. */
const STEPS_PER_CHECK = 64;

export class NodeWalker<S, A> implements Walker<S, A> {
  cache: MoveCache;
  private readonly properties: readonly ClusterProperty[];
  private readonly tally: NodeTally;
  private readonly watch: FieldWatch<ClusterState, NodeAction<unknown>> | undefined;
  private readonly nodesHash: NodesHash;
  private initial: CachedState | undefined;
  private source!: CachedState;
  private candidate!: CachedState;
  /** The action that has reached the candidate. */
  private action!: NodeAction<unknown>;
  /** The moves of each node in the source. */
  private readonly lists: readonly MoveList[];
  private readonly allMoves: Move[] = [];
  private readonly hasStepProperty: boolean;
  private readonly walked: readonly WalkedProperty[];
  /** For each node, the envelopes that the coverage already counts as used. */
  private usedEnvelopes: (true | undefined)[][];
  private listedMoves = 0;
  private discardedMoves = 0;
  private stateCount = 0;

  constructor(
    private readonly protocol: Protocol<S, A>,
    private readonly cluster: Cluster,
    { watchesFields = false }: FieldOptions,
    private readonly maxCacheBytes = MAX_CACHE_BYTES,
  ) {
    this.properties = protocol.properties as readonly ClusterProperty[];
    this.walked = this.properties.map((property) => new WalkedProperty(cluster, property));
    this.hasStepProperty = this.properties.some(({ kind }) => kind === 'step');
    this.lists = cluster.nodes.map(() => new MoveList());
    this.cache = new MoveCache(cluster);
    this.tally = new NodeTally(cluster);
    this.watch = watchesFields ? new FieldWatch(this.properties, cluster) : undefined;
    this.nodesHash = new NodesHash(cluster);
    this.usedEnvelopes = cluster.nodes.map(() => []);
  }

  get waste(): number {
    return COST_OF_LEARNING * (this.discardedMoves + this.cache.moveCount) - this.listedMoves;
  }

  selectInitial(): void {
    if (this.initial === undefined) {
      const initial = this.protocol.initial as ClusterState;
      this.initial = CachedState.of(this.cluster, this.cache, initial);
      this.watch?.state.note(initial);
    }
    this.source = this.candidate = this.initial;
  }

  advance(): number {
    const stateNumber = this.stateCount++;
    this.assertStatesIntact(stateNumber);
    if (stateNumber % STEPS_PER_CHECK === 0 && this.cache.bytes > this.maxCacheBytes)
      this.renewCache();
    const { source: previous, candidate: source, lists } = this;
    this.source = source;
    let stepCount = 0;
    for (let node = 0; node < source.locals.length; node++) {
      const isUnchanged =
        source.locals[node] === previous.locals[node] &&
        source.inboxes[node] === previous.inboxes[node] &&
        source.crashes === previous.crashes;
      if (!isUnchanged || source === this.initial) this.expand(node);
      if (isSampled(stateNumber)) this.assertDeterministic(node);
      stepCount += lists[node]!.length;
    }
    this.listedMoves += stepCount;
    return stepCount;
  }

  weighSteps(swarm: Swarm<S, A>, random: RandomNumbers): void {
    const { nodesHash, lists, allMoves } = this;
    nodesHash.set(this.source.locals);
    let count = 0;
    for (let node = 0; node < lists.length; node++) {
      const { moves, length } = lists[node]!;
      for (let index = 0; index < length; index++) {
        const move = moves[index]!;
        move.target = nodesHash.wordAfter(node, move);
        move.isIdle = move.target === nodesHash.word && move.isSilent;
        allMoves[count++] = move;
      }
    }
    swarm.weigh(allMoves, count, random);
  }

  select(stepIndex: number): boolean {
    const { source, lists, tally } = this;
    let node = 0;
    let index = stepIndex;
    while (index >= lists[node]!.length) index -= lists[node++]!.length;
    const move = lists[node]!.moves[index]!;
    this.candidate = source.after(move, lists[node]!.positions[index]!);
    this.action = move.action;
    const changesLocal = !this.cache.values[node]!.areEqual(source.locals[node]!.id, move.local.id);
    move.coverageRow ??= this.noteFirstUse(move);
    tally.count(move.coverageRow, changesLocal || move.sends.length > 0, 1);
    return changesLocal || !this.candidate.equals(source);
  }

  holds(propertyIndex: number): boolean {
    const { source, candidate, action, watch } = this;
    const walked = this.walked[propertyIndex]!;
    const known = walked.lookUp(candidate);
    if (known !== undefined) return known;
    const holds = walked.evaluate(source, action, candidate);
    const isOfStep = this.properties[propertyIndex]!.kind === 'step';
    if (isOfStep) watch?.action.note(action);
    if (watch?.takeTurn(propertyIndex) === true) {
      const next = candidate.toPlain();
      watch.watchProperty(propertyIndex, isOfStep ? source.toPlain() : next, { action, next });
    }
    return holds;
  }

  finish(): void {
    this.cache.assertIntact();
  }

  coverage(): Coverage {
    return sumCoverage([this.tally.rows]);
  }

  fieldUses(): FieldUse[] {
    return this.watch === undefined ? [] : [this.watch.use()];
  }

  private get canCrash(): boolean {
    return this.source.crashes < this.cluster.maxCrashes;
  }

  /** Lists a node's moves in the source, and shows its state to the coverage and the watch. */
  private expand(node: number): void {
    const { cache, watch, canCrash } = this;
    const local = this.source.locals[node]!;
    const inbox = this.source.inboxes[node]!;
    const isFirstCrash = canCrash && local.crashes === undefined;
    cache.listMoves(this.lists[node]!, local, inbox, canCrash);
    const used = this.usedEnvelopes[node]!;
    if (
      inbox.some((id) => used[id] !== true) &&
      this.tally.noteInbox(node, local.value, cache.envelopesOf(inbox))
    )
      for (const id of inbox) used[id] = true;
    if (isFirstCrash)
      for (const crash of local.crashes!) watch?.noteRestart(node, local.value, crash.local.value);
    if (watch?.lacksDroppedField(node, local.value) === true)
      watch.watchHandlers(node, local.value, () => cache.envelopesOf(inbox));
  }

  /** Shows the move's fields to the watch, and returns its row of the coverage. */
  private noteFirstUse({ local, sends, action }: Move): number {
    const { watch, source, cache } = this;
    watch?.locals[local.node]!.note(local.value, source.locals[local.node]!.value);
    for (const { envelope } of sends)
      watch?.message.note(cache.inboxes.envelopes.values[envelope]!.message);
    return this.tally.rowIdOf(local.node, action);
  }

  /** A modified local state stays in the cache, so `finish` finds those that the sample misses. */
  private assertStatesIntact(stateNumber: number): void {
    const isDeep = isSampled(stateNumber) || stateNumber % STEPS_PER_CHECK === 0;
    this.candidate.assertIntact(isDeep);
    if (this.hasStepProperty) this.source.assertIntact(isDeep);
  }

  /** The cache would hide a handler that answers differently only after some time. */
  private assertDeterministic(node: number): void {
    const definition = this.cluster.nodes[node]!;
    const { value } = this.source.locals[node]!;
    const inbox = this.cache.envelopesOf(this.source.inboxes[node]!);
    const steps = localSteps(this.cluster, definition, value, inbox);
    if (this.canCrash) steps.push(...crashSteps(definition, value, inbox));
    const actual = steps.map(({ action, local }) => [action.sent, local]);
    const { moves, length } = this.lists[node]!;
    const cached = moves.slice(0, length).map(({ action, local }) => [action.sent, local.value]);
    if (canonicalText(actual) === canonicalText(cached)) return;
    this.cache.assertIntact();
    throw notDeterministic(
      `Two evaluations gave different steps of ${definition.name} from ${quoteState(value)}`,
    );
  }

  private renewCache(): void {
    this.cache.assertIntact();
    this.discardedMoves += this.cache.moveCount;
    this.cache = new MoveCache(this.cluster);
    this.candidate = CachedState.of(this.cluster, this.cache, this.candidate.toPlain());
    this.initial = undefined;
    for (const walked of this.walked) walked.forgetAnswers();
    this.usedEnvelopes = this.cluster.nodes.map(() => []);
  }
}
