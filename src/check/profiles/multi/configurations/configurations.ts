/** Configurations of a log: whose quorums are in force in which slots, and whether the nodes agree about that. */
import { quorumsIntersect } from '../../../../../model/rules/cluster-rules.js';
import { allows } from '../../../../../model/guard.js';
import type { Configuration } from '../../../../../model/configuration.js';
import type { ConfigureContext } from '../../../../../model/rules/log-rules.js';
import { configurationOfSlot, sameConfiguration } from '../../../../../model/rules/log-rules.js';
import type { Quorums } from '../../../../../model/quorum.js';
import { setOf } from '../../../../../model/quorum.js';
import { LimitError } from '../../../../base/base.js';
import type { ConfigureEvent, QuorumRule, TraceHeader } from '../../../../trace/wire/wire.js';
import type { Bench } from '../../../rules/context.js';
import { isComplete, checkRule } from '../../../rules/context.js';
import { acceptorsOf, quorumsOf } from '../../../rules/compile.js';
import type { Dispute, Held, Mixture } from './disputes.js';
import { hold, mixed, mixturesOf, setsRule } from './disputes.js';
import { CUT_HINT, LOG_LIMITS } from '../slots/limits.js';
import type { Use } from './used-slots.js';
import { LogUses } from './used-slots.js';

/** An epoch as it was told first. */
interface Known extends Configuration {
  /** Where it was told; undefined for that of the header. */
  readonly by: { readonly at: string; readonly line: number } | undefined;
  /** Null: the sets can be listed again. */
  readonly rule: QuorumRule | null;
  /** How many epochs were known before. */
  readonly order: number;
  readonly held: Held[];
  readonly adopters: Set<string>;
  /** It was told already that a slot was used without it. */
  isLate: boolean;
}

export class Configurations {
  readonly uses: LogUses;
  /** What was found, and what it may cost. The first 100. */
  readonly disputes: Dispute[] = [];
  /** Findings beyond these. */
  untold = 0;
  /** Some node has adopted a configuration. */
  isChanging = false;
  private readonly acceptors: readonly string[];
  /** By epoch. */
  private readonly epochs: Known[];
  /** Those in force somewhere, by where they begin. */
  private readonly stairs: Known[];
  /** Each once, by its sets. */
  private readonly quorums = new Map<string, Quorums>();
  private listed = 0;
  /** Those of which it was told whether they meet. */
  private readonly judged = new Set<Quorums>();

  constructor(
    private readonly header: TraceHeader,
    initial = quorumsOf(header.quorums, acceptorsOf(header)),
  ) {
    this.acceptors = acceptorsOf(header);
    this.uses = new LogUses(header);
    this.quorums.set(textOf(initial), initial);
    this.judged.add(initial);
    const members = [...initial.phase1, ...initial.phase2].reduce((all, set) => all | set, 0);
    const first: Configuration = { epoch: 0, from: 0, members, quorums: initial };
    this.epochs = [
      {
        ...first,
        by: undefined,
        rule: header.quorums,
        order: 0,
        held: [{ said: first, holders: new Set() }],
        adopters: new Set(),
        isLate: false,
      },
    ];
    this.stairs = [...this.epochs];
  }

  /** How many epochs are known, that of the header included. */
  get size(): number {
    return this.epochs.length;
  }

  /** The configuration in force: as `configurationOf` of model/configuration.ts has it, and quicker; a test says that they agree. */
  inForce(slot: number): Configuration & Pick<Known, 'by' | 'order'> {
    return this.knownAt(slot);
  }

  /** The header as it holds in this slot. */
  headerIn(slot: number): TraceHeader {
    if (!this.isChanging) return this.header;
    const { rule, quorums } = this.knownAt(slot);
    return { ...this.header, quorums: rule ?? setsRule(quorums, this.acceptors) };
  }

  private knownAt(slot: number): Known {
    let [low, high] = [0, this.stairs.length - 1];
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if (this.stairs[middle]!.from <= slot) low = middle;
      else high = middle - 1;
    }
    return this.stairs[low]!;
  }

  /** What is in force, for those who do not judge. Throws LimitError. */
  learn(event: ConfigureEvent): void {
    const said = this.saidBy(event);
    const place = placeIn(this.epochs, said.epoch);
    if (this.epochs[place]?.epoch !== said.epoch) this.add(place, said, event, 0);
  }

  /** A node adopts a configuration; true if nobody did before. Throws LimitError if there is too much to keep. */
  adopt(bench: Bench, event: ConfigureEvent, line: number): boolean {
    const said = this.saidBy(event);
    const place = placeIn(this.epochs, said.epoch);
    const first = this.epochs[place]?.epoch === said.epoch ? this.epochs[place] : undefined;
    const known = first ?? this.add(place, said, event, line);
    const others =
      first === undefined
        ? [this.epochs[place - 1], this.epochs[place + 1]].filter((each) => each !== undefined)
        : [];
    const isOther =
      hold(known.held, said, event.at, this.disputes.length < MAX_DISPUTES) &&
      first !== undefined &&
      !sameConfiguration(first, said);
    const used = this.usedBefore(bench, known, event.at, first === undefined);
    this.judge(
      bench,
      { said, first: isOther ? first : undefined, others, used: used?.slot },
      event.at,
      line,
      [isOther ? first.by?.line : undefined, used?.line],
      () => [
        ...(isOther ? mixturesOf(known.held, this.before(known), this.header) : []),
        ...others
          .filter(
            (each) => each.epoch < said.epoch === each.from > said.from && each.from !== said.from,
          )
          .map((each) => mixed(each.quorums, said.quorums)),
        ...(used === undefined ? [] : [mixed(this.before(known), known.quorums)]),
      ],
    );
    if (first === undefined) this.judgeQuorums(bench, known, event.at, line);
    return first === undefined;
  }

  /** A slot that was used as long as another configuration was in force there. */
  late(bench: Bench, slot: number): void {
    const known = this.knownAt(slot);
    if (
      known.by === undefined ||
      known.isLate ||
      !bench.compiled.isInOrder ||
      !isComplete(bench, 'configure')
    )
      return;
    known.isLate = true;
    this.judge(
      bench,
      { said: known, first: undefined, others: [], used: slot },
      known.by.at,
      known.by.line,
      [],
      () => [mixed(this.before(known), known.quorums)],
    );
  }

  /** Where everybody says which configuration is in force: what was used before this node said so. */
  private usedBefore(bench: Bench, known: Known, at: string, isNew: boolean): Use | undefined {
    const isFirst = !known.adopters.has(at);
    known.adopters.add(at);
    if (!isFirst || known.epoch === 0 || !isComplete(bench, 'configure')) return undefined;
    // By others, in the order of time; by itself, in its own order.
    const uses = [
      isNew && bench.compiled.isInOrder ? this.uses.last : undefined,
      this.uses.proposedBy(at),
    ];
    const used = uses.find((use) => use !== undefined && this.knownAt(use.slot) === known);
    known.isLate ||= used !== undefined;
    return used;
  }

  private judge(
    bench: Bench,
    context: ConfigureContext,
    at: string,
    line: number,
    because: readonly (number | undefined)[],
    mixtures: () => readonly Mixture[],
  ): void {
    const { said, first, used } = context;
    if (this.disputes.length >= MAX_DISPUTES) {
      if (!allows(configurationOfSlot, context)) this.untold += 1;
      return;
    }
    const before = bench.findings.length;
    checkRule(bench, 'configuration-of-slot', configurationOfSlot, context, true, line, () => ({
      at,
      got: `configure: epoch ${said.epoch} from slot ${said.from}`,
      because,
      expected:
        first !== undefined
          ? 'what was said of this epoch before'
          : used !== undefined
            ? `this line before any use of slot ${used}`
            : 'epochs that begin in their order',
    }));
    for (const finding of bench.findings.slice(before)) this.disputes.push({ finding, mixtures });
  }

  private judgeQuorums(bench: Bench, { quorums }: Known, at: string, line: number): void {
    if (this.judged.has(quorums) || this.disputes.length >= MAX_DISPUTES) return;
    this.judged.add(quorums);
    const before = bench.findings.length;
    checkRule(bench, 'quorums-intersect', quorumsIntersect, quorums, true, line, () => ({
      at,
      got: quorums.name,
      expected: 'quorums of phase 1 and phase 2 that have an acceptor in common',
    }));
    for (const finding of bench.findings.slice(before))
      this.disputes.push({ finding, mixtures: () => [quorums] });
  }

  /** The quorums in force where this epoch begins, but for itself. */
  private before({ from, epoch, quorums }: Known): Quorums {
    return (
      this.epochs.filter((other) => other.from <= from && other.epoch < epoch).at(-1)?.quorums ??
      quorums
    );
  }

  private saidBy(event: ConfigureEvent): Configuration {
    const epoch = Number(event.epoch);
    // That of the header begins where the log does.
    return {
      epoch,
      from: epoch === 0 ? 0 : Number(event.from),
      members: setOf(event.members.map((id) => this.acceptors.indexOf(id))),
      quorums: this.quorumsOf(event),
    };
  }

  private quorumsOf(event: ConfigureEvent): Quorums {
    const made = quorumsOf(ruleOf(event, this.acceptors), this.acceptors);
    const text = textOf(made);
    const known = this.quorums.get(text);
    if (known !== undefined) return known;
    this.listed += made.phase1.length + made.phase2.length;
    if (this.listed > LOG_LIMITS.quorums)
      throw new LimitError(
        'TOO_MANY_QUORUMS',
        `configurations with more than ${LOG_LIMITS.quorums} different quorums`,
        CUT_HINT,
      );
    this.quorums.set(text, made);
    return made;
  }

  private add(place: number, said: Configuration, event: ConfigureEvent, line: number): Known {
    if (this.epochs.length > LOG_LIMITS.epochs)
      throw new LimitError(
        'TOO_MANY_EPOCHS',
        `more than ${LOG_LIMITS.epochs} configurations`,
        CUT_HINT,
      );
    const rule = event.quorums.kind === 'sets' ? null : ruleOf(event, this.acceptors);
    const known: Known = {
      ...said,
      by: { at: event.at, line },
      rule,
      order: this.epochs.length,
      held: [],
      adopters: new Set(),
      isLate: false,
    };
    this.epochs.splice(place, 0, known);
    this.isChanging = true;
    this.enforce(known);
    return known;
  }

  /** An epoch that begins no earlier than a higher one is in force nowhere. */
  private enforce(known: Known): void {
    const { stairs } = this;
    const place = placeIn(stairs, known.epoch);
    if (place < stairs.length && stairs[place]!.from <= known.from) return;
    let first = place;
    while (first > 0 && stairs[first - 1]!.from >= known.from) first -= 1;
    stairs.splice(first, place - first, known);
  }
}

const MAX_DISPUTES = 100;

const textOf = ({ phase1, phase2 }: Quorums): string =>
  [phase1, phase2].map((sets) => [...sets].sort((one, other) => one - other).join()).join(' ');

/** Where the epoch is among these, or would be. */
function placeIn(epochs: readonly Known[], epoch: number): number {
  let [low, high] = [0, epochs.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (epochs[middle]!.epoch < epoch) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The quorums of one configuration as quorums of all acceptors that a header declares: those that are no members are in none. */
export function ruleOf(
  { members, quorums }: Pick<ConfigureEvent, 'members' | 'quorums'>,
  acceptors: readonly string[],
): QuorumRule {
  const weights = (of: (id: string) => number): Record<string, number> =>
    Object.fromEntries(acceptors.map((id) => [id, members.includes(id) ? of(id) : 0]));
  const isWhole = members.length === acceptors.length;
  switch (quorums.kind) {
    case 'majority': {
      const most = Math.floor(members.length / 2) + 1;
      return isWhole
        ? quorums
        : { kind: 'weighted', weights: weights(() => 1), phase1: most, phase2: most };
    }
    case 'flexible':
      return isWhole
        ? quorums
        : {
            kind: 'weighted',
            weights: weights(() => 1),
            phase1: quorums.phase1,
            phase2: quorums.phase2,
          };
    case 'weighted':
      return isWhole ? quorums : { ...quorums, weights: weights((id) => quorums.weights[id] ?? 0) };
    case 'sets':
      return quorums;
  }
}
