/** Records the findings about commands, and which of them unlogged events could explain. */

import { type Guard, allows } from '../../../model/guard.js';
import type { RuleId } from '../../../model/rules/rules.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import type { BlindSpots } from '../evidence/blind-spots.js';
import { type Resolution, resolveAll } from '../evidence/resolution.js';
import {
  type CheckerContext,
  type ViolationDetails,
  checkRule,
  isComplete,
} from '../rules/context.js';
import type { UnresolvedFinding } from '../types/analysis.js';
import type { ChosenLog } from './chosen-log.js';
import type { Site } from './command-store.js';
import type { UnchosenSlot } from './covered-slots.js';

export type EventKind = TraceEvent['kind'];

/** Beyond these numbers, further findings cannot change the verdict, so they are not kept. */
const [MAX_DEFINITE_PER_RULE, MAX_DOUBTFUL_FINDINGS] = [100, 100_000];

export interface CommandViolation extends Omit<ViolationDetails, 'at' | 'needs'> {
  /** The finding is definite only if these kinds are logged completely. */
  readonly assumes?: readonly EventKind[];
  /** Set if votes or a decision in this slot would satisfy the rule. */
  readonly unchosenSlot?: number;
}

interface Doubt {
  readonly unloggedKinds: readonly EventKind[];
  readonly needs: UnchosenSlot['needs'];
  /** Set if the finding holds only if this replica logged nothing before its first line. */
  readonly startOf: string | undefined;
}

/** A line that the checker read on the assumption that the replica logged nothing before it. */
interface FirstLine {
  readonly at: string;
  /** The rules whose findings depend on that assumption if they cite the line. */
  readonly rules: readonly RuleId[];
}

export class CommandFindings {
  /** The doubts by index in the checker's findings. */
  private readonly doubts = new Map<number, Doubt>();
  readonly firstLines = new Map<number, FirstLine>();
  private definiteCounts: Partial<Record<RuleId, number>> = {};

  constructor(
    readonly context: CheckerContext,
    private readonly log: ChosenLog,
  ) {}

  readonly isComplete = (kind: EventKind): boolean => isComplete(this.context, kind);

  /** Checks a rule, and returns true if it is definitely violated. */
  check<C>(
    rule: RuleId,
    guard: Guard<C>,
    guardContext: C,
    { at, line }: Site,
    describe: () => CommandViolation,
  ): boolean {
    const { findings, exercised } = this.context;
    if (allows(guard, guardContext)) {
      exercised[rule] = (exercised[rule] ?? 0) + 1;
      return false;
    }
    const { assumes = [], unchosenSlot, ...details } = describe();
    const unloggedKinds = assumes.filter((kind) => !this.isComplete(kind));
    const isDefinite = unloggedKinds.length === 0 && unchosenSlot === undefined;
    if (isDefinite) this.definiteCounts[rule] = (this.definiteCounts[rule] ?? 0) + 1;
    if (
      isDefinite
        ? this.definiteCounts[rule]! > MAX_DEFINITE_PER_RULE
        : this.doubts.size >= MAX_DOUBTFUL_FINDINGS
    )
      return isDefinite;
    checkRule(this.context, {
      rule,
      guard,
      context: guardContext,
      line,
      describeViolation: () => ({ at, ...details }),
    });
    // A wrong execution has already changed a replica's state, so its impact needs no search.
    findings.push({
      ...findings.pop()!,
      severity: 'consensus',
      ...(unchosenSlot !== undefined && { slot: unchosenSlot }),
    });
    const needs = unchosenSlot === undefined ? [] : this.log.needsOf(unchosenSlot);
    const startOf = [line, ...(details.because ?? [])]
      .map((citedLine) => this.firstLines.get(citedLine ?? 0))
      .find((firstLine) => firstLine?.rules.includes(rule))?.at;
    if (!isDefinite || startOf !== undefined)
      this.doubts.set(findings.length - 1, { unloggedKinds, needs, startOf });
    return isDefinite;
  }

  /** Moves the latest finding to `index`, in place of a finding that it explains better. */
  replaceWithLatest(index: number): void {
    const { findings } = this.context;
    findings[index] = findings.pop()!;
    const doubt = this.doubts.get(findings.length);
    this.doubts.delete(findings.length);
    if (doubt === undefined) this.doubts.delete(index);
    else this.doubts.set(index, doubt);
  }

  /** Returns a function that removes the findings that were added after this call. */
  checkpoint(): () => void {
    const { findings, exercised } = this.context;
    const { length } = findings;
    const [definiteCounts, counts] = [{ ...this.definiteCounts }, { ...exercised }];
    return () => {
      while (findings.length > length) {
        findings.pop();
        this.doubts.delete(findings.length);
      }
      this.definiteCounts = definiteCounts;
      Object.assign(exercised, counts);
    };
  }

  /** Returns the findings that missing events may explain. */
  unresolved(blindSpots: BlindSpots): UnresolvedFinding[] {
    return [...this.doubts].flatMap(([index, { unloggedKinds, needs, startOf }]) => {
      const finding = this.context.findings[index]!;
      const { at = '', line, slot } = finding;
      const before = { event: { at, kind: 'state' as const, i: 2 ** 31 - 1 }, line };
      const missingEvents = needs.map(({ kind, nodes, suffices }) => {
        const candidates = nodes.map((node) => ({
          node,
          fitsBeforeStart: true,
          fitsAfterEnd: true,
        }));
        return { kind, slot, candidates, before, suffices };
      });
      const resolution =
        unloggedKinds.length > 0
          ? {
              needs: unloggedKinds,
              blindSpots: [{ kind: 'inferred-events' as const, eventKinds: unloggedKinds }],
            }
          : resolveAll(missingEvents, blindSpots);
      const explanation = resolution ?? resolveByOpenStart(startOf, blindSpots);
      return explanation === undefined ? [] : [{ finding, resolution: explanation, count: 1 }];
    });
  }
}

/** Only the end of a trace settles whether a replica may have run before its first line. */
function resolveByOpenStart(at: string | undefined, spots: BlindSpots): Resolution | undefined {
  if (at === undefined) return undefined;
  const isOpen = (view: BlindSpots): boolean =>
    view.since === undefined && view.startOf(at).kind !== 'whole';
  // A new leader may propose the first slots again, so another node's late start may be this one's too.
  const mayShareStart =
    spots.since === undefined && spots.latestSlot >= 0 && !spots.start.showsFirstElection;
  if (isOpen(spots) || mayShareStart)
    return {
      needs: ['executed', 'skipped'],
      blindSpots: [spots.describeOpenStart(at)],
      ...(spots.start.ofTrace.kind === 'cut' && { excuse: 'early-slot' }),
    };
  spots.testRunStartAssumption(at, isOpen);
  return undefined;
}
