/**
 * Seeded random walks, for bounds too large to explore exhaustively. They use the same tables and
 * property checks as the search. Each violation is replayed and shortened in the model (see
 * random-walk.test.ts). Random walks can find violations but never prove their absence.
 */
import { promisesOf, propertiesOf } from '../../model/properties/invariants.js';
import type { Property, StepInvariant } from '../../model/properties/properties.js';
import type { Action, Synod } from '../../model/synod.js';
import { initialCluster } from '../../model/synod.js';
import { asAsked, lookedAt } from './invariants/asked.js';
import type { Check } from './invariants/invariants.js';
import { ALWAYS, checkOf } from './invariants/invariants.js';
import type { Visitor } from './space/successors.js';
import { expand, leaderAction } from './space/successors.js';
import { lowestBit } from './space/inputs.js';
import { becauseOf } from './engine.js';
import { layoutOf, pack } from './space/layout.js';
import type { Run } from './counterexample/run.js';
import type { RandomNumbers } from '../base/random.js';
import { below, randomNumbers } from '../base/random.js';
import { replay } from './counterexample/run.js';
import type { ActionCounts, Limit } from './bfs/search.js';
import type { Space } from './space/space.js';
import { shortened } from './counterexample/shorten.js';
import { actionOf, spaceOf } from './space/space.js';
import { StateTable } from './bfs/visited.js';
import { tidy } from './counterexample/tidy.js';
import { walkInModel } from './model-walk.js';
import type { WalkOptions, Walked } from './walked.js';

export type { WalkOptions };

export interface WalkProperty {
  readonly name: string;
  readonly kind: Property['kind'];
  /** False if violated, true for a possibility that was reached, and null if unknown. */
  readonly holds: boolean | null;
  /**
   * The shortened counterexample. No action can be removed from it, but a shorter one may exist.
   */
  readonly run?: Run;
  readonly because?: string;
  /** The 1-based number of the walk that produced the finding. */
  readonly walk?: number;
  /** The length of that walk up to the finding, before shortening. */
  readonly foundLength?: number;
}

export interface WalkResult extends Omit<Walked, 'taken' | 'found'> {
  /**
   * `unsafe` if a safety property was violated, else `inconclusive`: random walks prove nothing.
   */
  readonly verdict: 'unsafe' | 'inconclusive';
  readonly actions: ActionCounts;
  /**
   * The number of distinct actions that can change a state. `never` lists those that no walk took.
   */
  readonly kinds: number;
  readonly never: readonly Action[];
  readonly properties: readonly WalkProperty[];
}

/**
 * Runs random walks, choosing uniformly among the state-changing steps. Throws LimitError if the
 * bounds are too large for the engine.
 */
export function walk(protocol: Synod, options: WalkOptions): WalkResult {
  const checkedProperties = lookedAt(
    protocol,
    asAsked(protocol, options.properties ?? propertiesOf(protocol)),
  );
  const { taken, found, ...counts } = isTooLargeToTabulate(protocol)
    ? walkInModel(protocol, checkedProperties, options)
    : new RandomWalker(protocol, checkedProperties, options).walkAll();
  const actions: ActionCounts = { prepare: 0, promise: 0, accept: 0, vote: 0, crash: 0, act: 0 };
  for (const [{ kind }, times] of taken) actions[kind] = (actions[kind] ?? 0) + times;
  const properties = checkedProperties.map((property) =>
    buildPropertyResult(protocol, found, property),
  );
  const isUnsafe = properties.some(
    ({ name, holds }) => holds === false && promisesOf(protocol).includes(name),
  );
  return {
    verdict: isUnsafe ? 'unsafe' : 'inconclusive',
    ...counts,
    actions,
    kinds: taken.size,
    never: [...taken.keys()].filter((action) => taken.get(action) === 0),
    properties,
  };
}

/**
 * Returns whether a replicated log has so many acceptor states that tabulating them takes seconds.
 */
const isTooLargeToTabulate = ({ slots, ballots, values }: Synod): boolean =>
  slots !== undefined && (values / slots + 1) ** (slots * ballots) * 2 ** ballots > 50_000;

/** The number of steps between two checks for interruption. */
const INTERRUPT_CHECK_STEPS = 1024;
const MAX_REORDERED_ACTIONS = 500;
class RandomWalker implements Visitor {
  walks = 0;
  steps = 0;
  longest = 0;
  readonly space: Space;
  readonly found = new Map<
    Property,
    { readonly walk: number; readonly actions: readonly Action[] }
  >();
  /** The states visited by any walk, up to `maxDistinct`. */
  readonly seen: StateTable;
  readonly most: number;
  private readonly layout: ReturnType<typeof layoutOf>;
  private readonly key: Uint32Array;
  private readonly fresh = new Int32Array(1);
  /**
   * How often each action was taken, indexed by action code. The codes are the leader message bits,
   * followed by the inputs of each acceptor in turn.
   */
  readonly counts: Float64Array;
  /** The codes of the actions that can change a state. */
  readonly possible: readonly number[];
  private open: { readonly property: Property; readonly check: Check }[];
  private openSteps: { readonly property: Property; readonly bit: number }[];
  private sent = 0;
  private readonly rows: Int32Array;
  private readonly path: number[] = [];
  /** The number of state-changing steps that are enabled in the current state. */
  private choices = 0;
  private readonly codes: Int32Array;
  private readonly rowsAfter: Int32Array;
  private readonly sentBits: number;
  private readonly width: number;
  private ended = false;
  limit: Limit | null = null;

  constructor(
    protocol: Synod,
    private readonly properties: readonly Property[],
    private readonly options: WalkOptions,
  ) {
    const steps = this.properties.filter(
      (property): property is StepInvariant => property.kind === 'step',
    );
    this.space = spaceOf(protocol, 'none', steps);
    const { inputs, tables, start } = this.space;
    this.rows = start.rows.slice();
    this.sentBits = inputs.ballots + inputs.proposals.length;
    this.width = inputs.actions.length;
    const codeCount = this.sentBits + tables.length * this.width;
    [this.codes, this.rowsAfter, this.counts] = [
      new Int32Array(codeCount),
      new Int32Array(codeCount),
      new Float64Array(codeCount),
    ];
    this.possible = Array.from({ length: codeCount }, (_, code) => code).filter((code) =>
      this.canChange(code),
    );
    this.layout = layoutOf(
      this.sentBits,
      tables.map(({ rows }) => rows.length),
    );
    this.most = options.maxDistinct ?? 2_000_000;
    this.seen = new StateTable(this.layout.words, false);
    this.key = new Uint32Array(this.layout.words);
    this.open = this.properties
      .flatMap((property) =>
        property.kind === 'step' ? [] : [{ property, check: checkOf(this.space, property) }],
      )
      .filter(({ check }) => check !== ALWAYS);
    this.openSteps = steps.map((property, index) => ({ property, bit: 1 << index }));
  }

  walkAll(): Walked {
    while (this.mayGoOn() && !this.ended && this.walks < this.options.runs)
      this.walkOnce(randomNumbers(this.options.seed, ++this.walks));
    const { walks, steps, longest, limit, found, seen, most } = this;
    return {
      walks,
      steps,
      longest,
      limit,
      found,
      distinct: { count: seen.size, exact: seen.size < most },
      taken: new Map(this.possible.map((code) => [this.actionFor(code), this.counts[code]!])),
    };
  }

  private walkOnce(random: RandomNumbers): void {
    this.sent = this.space.start.sent;
    this.rows.set(this.space.start.rows);
    this.path.length = 0;
    this.look();
    while (!this.ended && this.path.length < this.options.depth) {
      this.lookAtSteps();
      this.choices = 0;
      expand(this.space, this.sent, this.rows, this);
      if (this.choices === 0) return;
      this.step(below(random, this.choices));
      this.look();
      if (this.steps % INTERRUPT_CHECK_STEPS === 0 && !this.mayGoOn()) return;
    }
  }

  leader(bit: number): void {
    this.codes[this.choices++] = bit;
  }

  acceptor(acceptor: number, input: number, row: number): void {
    this.rowsAfter[this.choices] = row;
    this.codes[this.choices++] = this.sentBits + acceptor * this.width + input;
  }

  private step(choice: number): void {
    const code = this.codes[choice]!;
    if (code < this.sentBits) this.sent |= 1 << code;
    else this.rows[Math.floor((code - this.sentBits) / this.width)] = this.rowsAfter[choice]!;
    this.counts[code]!++;
    this.path.push(code);
    this.steps++;
    this.longest = Math.max(this.longest, this.path.length);
  }

  /** Checks the properties in the current state, unless it was visited before. */
  private look(): void {
    pack(this.layout, this.sent, this.rows, this.key);
    if (
      this.seen.size >= this.most
        ? this.seen.tagOf(this.key) !== 0
        : this.seen.addAll(this.key, 1, 1, this.fresh) === 0
    )
      return;
    for (const { property, check } of this.open)
      if (check(this.sent, this.rows) === (property.kind === 'possibility'))
        this.note(property, this.path);
    this.open = this.open.filter(({ property }) => !this.found.has(property));
  }

  /**
   * Checks the step invariants on all enabled steps, including those that do not change the state.
   */
  private lookAtSteps(): void {
    if (this.openSteps.length === 0) return;
    const {
      tables,
      inputs: { spontaneous },
    } = this.space;
    for (let acceptor = 0; acceptor < tables.length; acceptor++) {
      for (
        let inputs = tables[acceptor]!.broken[this.rows[acceptor]!]! & (this.sent | spontaneous);
        inputs !== 0;
        inputs &= inputs - 1
      ) {
        const input = lowestBit(inputs);
        const violatedMask = tables[acceptor]!.breaks[this.rows[acceptor]! * this.width + input]!;
        for (const { property, bit } of this.openSteps)
          if ((violatedMask & bit) !== 0)
            this.note(property, [...this.path, this.sentBits + acceptor * this.width + input]);
        this.openSteps = this.openSteps.filter(({ property }) => !this.found.has(property));
      }
    }
  }

  private note(property: Property, path: readonly number[]): void {
    this.found.set(property, {
      walk: this.walks,
      actions: path.map((code) => this.actionFor(code)),
    });
    if (promisesOf(this.space.protocol).includes(property.name) && this.options.exhaust !== true)
      this.ended = true;
  }

  private mayGoOn(): boolean {
    this.limit ??= this.options.interrupted?.() ?? null;
    this.options.progress?.({ walks: this.walks, steps: this.steps, distinct: this.seen.size });
    return this.limit === null;
  }

  actionFor(code: number): Action {
    const acceptorCode = code - this.sentBits;
    return acceptorCode < 0
      ? leaderAction(this.space, code)
      : actionOf(this.space, Math.floor(acceptorCode / this.width), acceptorCode % this.width);
  }

  private canChange(code: number): boolean {
    const acceptorCode = code - this.sentBits;
    return (
      acceptorCode < 0 ||
      this.space.tables[Math.floor(acceptorCode / this.width)]!.changes.some(
        (mask) => ((mask >>> (acceptorCode % this.width)) & 1) === 1,
      )
    );
  }
}

function buildPropertyResult(
  protocol: Synod,
  found: Walked['found'],
  property: Property,
): WalkProperty {
  const { name, kind } = property;
  const finding = found.get(property);
  if (finding === undefined) return { name, kind, holds: null };
  const location = { walk: finding.walk, foundLength: finding.actions.length };
  if (property.kind === 'possibility') return { name, kind, holds: true, ...location };
  const start = initialCluster(protocol);
  const shortenedRun = replay(
    { protocol },
    start,
    shortened(protocol, start, finding.actions, property),
  );
  // Reordering thousands of actions would take longer than finding them, and nobody reads such a
  // run.
  const run =
    shortenedRun.transitions.length <= MAX_REORDERED_ACTIONS
      ? tidy(protocol, shortenedRun)
      : shortenedRun;
  return {
    name,
    kind,
    holds: false,
    run,
    because: becauseOf(protocol, property, run),
    ...location,
  };
}
