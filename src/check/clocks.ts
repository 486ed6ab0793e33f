/**
 * Logs of several nodes that were put in order by clocks which disagree. Nobody uses a message before it is sent: where a log says so, its order
 * is not the real one, and what else is wrong in it may be wrong for that only. A node's own lines keep their order whatever its clock says.
 */
import type { PartEvent } from '../trace/parts.js';
import type { Trace } from '../trace/trace.js';
import { compile } from './rules/compile.js';
import type { Finding } from './rules/finding.js';
import { isSerious } from './rules/finding.js';
import { findingsIn } from './diagnosis/contradiction.js';
import { checkDecision } from './decision/decision.js';
import type { Linearized } from './ordering/linearize.js';
import { linearize } from './ordering/linearize.js';
import type { CheckResult, ClocksOff } from './analysis/result.js';
import { isTested, notTestedOf } from './analysis/result.js';
import { explained } from './decision/hidden-events.js';

/** Rules that are broken by a message which is used and was not sent: nobody can guess one. */
const USES_MESSAGE: ReadonlySet<string> = new Set(['vote-has-proposal', 'promise-has-prepare']);

/** In longer logs no other order is looked for. */
const MAX_EVENTS = 20_000;

/** A line that uses a message, and a later one of another node that sends it. */
interface Early {
  readonly finding: Finding;
  readonly user: string;
  readonly sender: string;
  readonly lines: number;
}

/**
 * The result in an order in which each node keeps its own, if the order of the lines contradicts itself and that one explains all of them; with whose
 * clocks disagree. Slots in which nothing is wrong are judged as they are.
 */
export function inOwnOrder(result: CheckResult): CheckResult | undefined {
  const { trace, findings, log, slots } = result;
  if (
    trace.header.order !== 'total' ||
    trace.header.linearized === true ||
    (log?.unexplored ?? 0) > 0
  )
    return undefined;
  const linesOf = ({ slot }: Finding): Trace =>
    (slot === undefined ? undefined : slots?.get(slot)) ?? trace;
  const early = findings.flatMap((finding) => earlyIn(finding, linesOf(finding)));
  if (
    early.length === 0 ||
    findings.some(
      (finding) => isSerious(finding) && log !== undefined && finding.slot === undefined,
    )
  )
    return undefined;
  const wrong = log === undefined ? [trace] : [...(slots?.values() ?? [])];
  if (wrong.reduce((sum, { events }) => sum + events.length, 0) > MAX_EVENTS) return undefined;
  const ordered = wrong.map(inOrder);
  if (!ordered.every(isExplained)) return undefined;
  const most = early.reduce((one, other) => (other.lines > one.lines ? other : one));
  const nodes = [most.user, most.sender].filter((node) =>
    early.every(({ user, sender }) => node === user || node === sender),
  );
  const clocks = {
    line: most.finding.line,
    nodes:
      nodes.length === 0
        ? [...new Set(early.flatMap(({ user, sender }) => [user, sender]))]
        : nodes,
    lines: most.lines,
  };
  const warnings = findings.filter(({ severity }) => severity === 'warning');
  return judgedAnew(
    { ...result, verdict: 'inconclusive', findings: warnings, consequence: undefined, clocks },
    findings,
    ordered,
  );
}

/** What is missed stands further down, and no further than clocks are off for certain. */
const isByClocks = (finding: Finding, { lines }: ClocksOff): boolean =>
  !isSerious(finding) || ((finding.later ?? []).at(-1) ?? Infinity) - finding.line <= lines;

/** Conforms if all that is wrong is right in the other order, and clocks are off by enough for it. */
function judgedAnew(
  doubtful: CheckResult,
  findings: readonly Finding[],
  ordered: readonly Linearized[],
): CheckResult {
  const { apart, log, untold, lacking, clocks } = doubtful;
  if (!findings.every((finding) => isByClocks(finding, clocks!))) return doubtful;
  const isOfNode = ({ severity, slot }: Finding): boolean =>
    severity !== 'warning' && log !== undefined && slot === undefined;
  if (
    untold !== undefined ||
    findings.some(isOfNode) ||
    (log !== undefined && apart?.verdict !== 'conforms')
  )
    return doubtful;
  const judged = ordered.map(({ trace }) => explained(checkDecision(trace, {}), {}));
  const isRight = (result: CheckResult): boolean =>
    result.lost === 0 &&
    result.findings.every(({ severity }) => severity === 'warning') &&
    (result.explanation?.outcome ?? 'found') === 'found';
  const exercised = Object.fromEntries(
    Object.keys(doubtful.exercised).map((rule) => [
      rule,
      judged.reduce((sum, each) => sum + each.exercised[rule]!, apart?.exercised[rule] ?? 0),
    ]),
  );
  if (!judged.every(isRight) || !isTested(exercised)) return doubtful;
  const notTested = notTestedOf(exercised);
  return {
    ...doubtful,
    verdict: 'conforms',
    first: undefined,
    exercised,
    notTested,
    lacking: lacking.filter(({ rule }) => notTested.includes(rule)),
    ...(log !== undefined && { log: { ...log, wrongSlots: 0 } }),
  };
}

function earlyIn(finding: Finding, { events }: Trace): Early[] {
  const { rule, at, line, later = [] } = finding;
  const sent = events.find((each) => each.line === later[0]);
  if (!USES_MESSAGE.has(rule) || sent === undefined || at === undefined || sent.event.at === at)
    return [];
  return [{ finding, user: at, sender: sent.event.at, lines: sent.line - line }];
}

/** In an order that keeps the lines of each node as they are. */
function inOrder(trace: Trace): Linearized {
  const byNode = new Map<string, PartEvent[]>();
  for (const {
    event: { cause: _, ...event },
    line,
  } of trace.events) {
    const own = byNode.get(event.at) ?? [];
    byNode.set(event.at, own);
    own.push({ event: { ...event, i: own.length }, line, file: trace.file });
  }
  const { header, file, headerLine, warnings } = trace;
  return linearize({
    header,
    first: { file, line: headerLine },
    byNode,
    lastOf: new Map([...byNode].map(([node, own]) => [node, String(own.length - 1)])),
    warnings,
  });
}

/** No rule that matters is broken. */
const isExplained = ({ trace, unexplained }: Linearized): boolean =>
  unexplained.size === 0 && !findingsIn(compile(trace), trace.events).some(isSerious);
