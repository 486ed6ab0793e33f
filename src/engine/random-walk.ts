/**
 * Seeded random runs, for bounds that no exhaustive search can finish: on the tables, with the checks of the search.
 * What is found is replayed in the model and shortened there (`random-walk.test.ts`). They prove nothing.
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
  /** False: broken. True: a possibility that was seen. Null: neither, and nothing is known. */
  readonly holds: boolean | null;
  /** The run that breaks it, shortened: every action left is needed; a shortest run may still be shorter. */
  readonly run?: Run;
  readonly because?: string;
  /** The number of the random run in which this was seen, from 1. */
  readonly walk?: number;
  /** Actions of that run up to there, before it was shortened. */
  readonly foundLength?: number;
}

export interface WalkResult extends Omit<Walked, 'taken' | 'found'> {
  /** `unsafe`, `deviates` (something else was broken) or `inconclusive`: random runs prove nothing. */
  readonly verdict: 'unsafe' | 'inconclusive';
  readonly actions: ActionCounts;
  /** How many different actions there are that can change a state, and those of them that no run took. */
  readonly kinds: number;
  readonly never: readonly Action[];
  readonly properties: readonly WalkProperty[];
}

/** Walks at random, each step equally likely among those that change the state. Throws LimitError if the bounds do not fit into the engine. */
export function walk(protocol: Synod, options: WalkOptions): WalkResult {
  const asked = lookedAt(protocol, asAsked(protocol, options.properties ?? propertiesOf(protocol)));
  const { taken, found, ...counts } = isLongLog(protocol)
    ? walkInModel(protocol, asked, options)
    : new Walker(protocol, asked, options).walkAll();
  const actions: ActionCounts = { prepare: 0, promise: 0, accept: 0, vote: 0, crash: 0, act: 0 };
  for (const [{ kind }, times] of taken) actions[kind] = (actions[kind] ?? 0) + times;
  const properties = asked.map((property) => resultOf(protocol, found, property));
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

/** An acceptor can have voted in so many ways that its table would take many seconds. */
const isLongLog = ({ slots, ballots, values }: Synod): boolean =>
  slots !== undefined && (values / slots + 1) ** (slots * ballots) * 2 ** ballots > 50_000;

/** Steps between two questions whether to go on. */
const PAUSE = 1024;
const MAX_TIDY = 500;
class Walker implements Visitor {
  walks = 0;
  steps = 0;
  longest = 0;
  readonly space: Space;
  readonly found = new Map<
    Property,
    { readonly walk: number; readonly actions: readonly Action[] }
  >();
  /** The states seen in any run, up to a number. */
  readonly seen: StateTable;
  readonly most: number;
  private readonly layout: ReturnType<typeof layoutOf>;
  private readonly key: Uint32Array;
  private readonly fresh = new Int32Array(1);
  /** How often each action was taken, by its code: a bit of "what was sent", then acceptor by acceptor its inputs; and the codes of those that can change a state. */
  readonly counts: Float64Array;
  readonly possible: readonly number[];
  private open: { readonly property: Property; readonly check: Check }[];
  private openSteps: { readonly property: Property; readonly bit: number }[];
  private sent = 0;
  private readonly rows: Int32Array;
  private readonly path: number[] = [];
  /** The steps that change the current state. */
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
    const codes = this.sentBits + tables.length * this.width;
    [this.codes, this.rowsAfter, this.counts] = [
      new Int32Array(codes),
      new Int32Array(codes),
      new Float64Array(codes),
    ];
    this.possible = Array.from({ length: codes }, (_, code) => code).filter((code) =>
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
    this.openSteps = steps.map((property, k) => ({ property, bit: 1 << k }));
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
      if (this.steps % PAUSE === 0 && !this.mayGoOn()) return;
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

  /** Looks at the state, unless it was seen before: what it breaks is known then. */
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

  /** Looks at all steps that could be taken next, those that change nothing included. */
  private lookAtSteps(): void {
    if (this.openSteps.length === 0) return;
    const {
      tables,
      inputs: { spontaneous },
    } = this.space;
    for (let a = 0; a < tables.length; a++) {
      for (
        let inputs = tables[a]!.broken[this.rows[a]!]! & (this.sent | spontaneous);
        inputs !== 0;
        inputs &= inputs - 1
      ) {
        const input = lowestBit(inputs);
        const breaks = tables[a]!.breaks[this.rows[a]! * this.width + input]!;
        for (const { property, bit } of this.openSteps)
          if ((breaks & bit) !== 0)
            this.note(property, [...this.path, this.sentBits + a * this.width + input]);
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
    const local = code - this.sentBits;
    return local < 0
      ? leaderAction(this.space, code)
      : actionOf(this.space, Math.floor(local / this.width), local % this.width);
  }

  private canChange(code: number): boolean {
    const local = code - this.sentBits;
    return (
      local < 0 ||
      this.space.tables[Math.floor(local / this.width)]!.changes.some(
        (mask) => ((mask >>> (local % this.width)) & 1) === 1,
      )
    );
  }
}

function resultOf(protocol: Synod, found: Walked['found'], property: Property): WalkProperty {
  const { name, kind } = property;
  const finding = found.get(property);
  if (finding === undefined) return { name, kind, holds: null };
  const where = { walk: finding.walk, foundLength: finding.actions.length };
  if (property.kind === 'possibility') return { name, kind, holds: true, ...where };
  const start = initialCluster(protocol);
  const short = replay({ protocol }, start, shortened(protocol, start, finding.actions, property));
  // Putting thousands of actions in order would take longer than finding them, and nobody reads them.
  const run = short.transitions.length <= MAX_TIDY ? tidy(protocol, short) : short;
  return { name, kind, holds: false, run, because: becauseOf(protocol, property, run), ...where };
}
