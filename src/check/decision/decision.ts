/** Checks the trace of one decision: which rules its events exercise, the first that breaks one, and what that can cost. */
import { quorumsIntersect } from '../../../model/rules/cluster-rules.js';
import { blockedBy } from '../../../model/guard.js';
import type { Verdict } from '../../../model/rules/rules.js';
import type { Trace } from '../../trace/trace.js';
import type { Bench } from '../rules/context.js';
import { benchFor } from '../rules/context.js';
import type { Compiled } from '../rules/compile.js';
import { compile } from '../rules/compile.js';
import type { Consequence } from '../diagnosis/cost.js';
import { consequenceOf, GRAVITY } from '../diagnosis/cost.js';
import { comingLater } from '../diagnosis/comes-later.js';
import { coreOf } from '../diagnosis/contradiction.js';
import type { Finding } from '../rules/finding.js';
import { isSerious } from '../rules/finding.js';
import { judge } from '../rules/judge.js';
import { madeUpValues } from '../rules/learner.js';
import type { CheckOptions, CheckResult, Explorations } from '../analysis/result.js';
import { judgeMadeUp } from '../diagnosis/made-up.js';
import { lackingIn, unloggedOf } from '../rules/unlogged.js';
import {
  isTested,
  MAX_CONSEQUENCES,
  MAX_ERRORS,
  newExplorations,
  notTestedOf,
} from '../analysis/result.js';

/** The consequences of serious findings, until one of them is a disagreement. */
class Consequences {
  /** What the report tells: a disagreement if there is one, otherwise the first. */
  told: { readonly finding: Finding; readonly consequence: Consequence } | undefined;
  private followed = 0;

  constructor(
    private readonly bench: Bench<Compiled>,
    private readonly explorations: Explorations,
  ) {}

  /** Looks at serious findings that are new: one search for those of the same line, from the state after it. */
  follow(): void {
    const { compiled, findings } = this.bench;
    const fresh = findings.slice(this.followed).filter(isSerious);
    this.followed = findings.length;
    if (fresh.length === 0 || this.told?.consequence.kind === 'disagreement') return;
    if (fresh.some(({ severity }) => severity === 'consensus') && this.told !== undefined) return;
    const tooMany: Consequence = {
      kind: 'unknown',
      reason:
        this.told === undefined
          ? 'it was not explored, as other wrong lines go first'
          : `only the first ${MAX_CONSEQUENCES} wrong lines are explored`,
    };
    const consequence =
      this.explorations.left-- > 0
        ? consequenceOf(compiled, { ...momentOf(this.bench), limits: this.explorations })
        : tooMany;
    if (this.told === undefined || GRAVITY[consequence.kind] > GRAVITY[this.told.consequence.kind])
      this.told = { finding: fresh[0]!, consequence };
  }
}

/** What a run from here on depends on. What is settled already breaks validity by itself. */
function momentOf(bench: Bench<Compiled>): Parameters<typeof consequenceOf>[1] {
  const { state } = bench;
  const settled = [...state.chosen, ...state.decided];
  return {
    cluster: state.cluster,
    decided: settled,
    begunAgain: state.begunAgain,
    madeUp: madeUpValues(bench).filter((value) => !settled.includes(value)),
  };
}

/** Checks the lines of one decision, in their order. A broken rule is a finding, never an exception. */
export function checkDecision(
  trace: Trace,
  { maxErrors = MAX_ERRORS, explorations = newExplorations() }: CheckOptions,
): CheckResult {
  const compiled = compile(trace);
  const bench = benchFor(compiled);
  const consequences = new Consequences(bench, explorations);
  checkHeader(bench);
  consequences.follow();
  for (const { event, line } of trace.events) {
    judge(bench, event, line);
    consequences.follow();
  }
  judgeMadeUp(bench);
  consequences.follow();
  return result(bench, consequences.told, maxErrors);
}

function checkHeader({ compiled, exercised, findings }: Bench<Compiled>): void {
  exercised['quorums-intersect'] = 1;
  const blocked = blockedBy(quorumsIntersect, compiled.quorums, compiled.names);
  if (blocked.length === 0) return;
  findings.push({
    line: compiled.trace.headerLine,
    rule: 'quorums-intersect',
    severity: 'safety',
    at: undefined,
    blocked,
    because: [],
    expected: 'quorums of phase 1 and phase 2 that have an acceptor in common',
    got: compiled.quorums.name,
  });
}

function result(
  { compiled, state, findings, exercised }: Bench<Compiled>,
  told: Consequences['told'],
  maxErrors: number,
): CheckResult {
  const consensus = findings.find(({ severity }) => severity === 'consensus');
  const first =
    findings.find(isSerious) ?? findings.find(({ severity }) => severity === 'deviation');
  const cored = independent(compiled, findings, maxErrors);
  const isTold = (finding: Finding): boolean =>
    finding === first || finding === consensus || finding === told?.finding;
  const isBefore = (finding: Finding): boolean =>
    !isSerious(finding) &&
    (first === undefined || finding.line <= first.line || first.severity === 'deviation');
  for (const finding of findings)
    if (!cored.has(finding) && (isTold(finding) || isBefore(finding)))
      cored.set(finding, isTold(finding) ? withCore(compiled, finding) : finding);
  const tested = isTested(exercised);
  const notTested = notTestedOf(exercised);
  const kinds = new Set(compiled.trace.events.map(({ event }) => event.kind));
  return {
    trace: compiled.trace,
    events: compiled.trace.events.length,
    verdict: verdictOf(first, consensus, told?.consequence, state.nodes.lost > 0 || !tested),
    findings: findings.flatMap((finding) => cored.get(finding) ?? []),
    first: first && cored.get(first),
    consequence: told && { ...told, finding: cored.get(told.finding) ?? told.finding },
    tested,
    exercised,
    notTested,
    lacking: lackingIn(compiled.header, kinds, notTested),
    lost: state.nodes.lost,
    unlogged: unloggedOf(compiled.header, kinds),
    unexplained: new Map(),
  };
}

function withCore(compiled: Compiled, finding: Finding): Finding {
  const later = comingLater(compiled, finding);
  return { ...finding, because: coreOf(compiled, finding), ...(later.length > 0 && { later }) };
}

/** So many findings are looked at for independent ones. */
const MAX_CORES = 50;

/** The serious findings that need no line that is wrong itself: what follows from an error is not told. Each with its core. */
function independent(
  compiled: Compiled,
  findings: readonly Finding[],
  most: number,
): Map<Finding, Finding> {
  const told = new Map<Finding, Finding>();
  const wrong = new Set<number>();
  for (const finding of findings.filter(isSerious).slice(0, MAX_CORES)) {
    if (told.size >= most || wrong.has(finding.line)) continue;
    const cored = withCore(compiled, finding);
    if (!cored.because.some((line) => wrong.has(line))) told.set(finding, cored);
    wrong.add(finding.line);
  }
  return told;
}

function verdictOf(
  first: Finding | undefined,
  consensus: Finding | undefined,
  consequence: Consequence | undefined,
  saysTooLittle: boolean,
): Verdict {
  if (consensus !== undefined || consequence?.kind === 'disagreement') return 'unsafe';
  if (consequence?.kind === 'unknown') return 'inconclusive';
  if (first !== undefined) return 'deviates';
  return saysTooLittle ? 'inconclusive' : 'conforms';
}
