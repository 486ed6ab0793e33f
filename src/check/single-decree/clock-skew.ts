/**
 * Logs of several nodes that were put in order by clocks which disagree. Nobody uses a message before it is sent: where a log says so, its order
 * is not the real one, and what else is wrong in it may be wrong for that only. A node's own lines keep their order whatever its clock says.
 */
import type { PartEvent } from '../../trace/parts.js';
import type { Trace } from '../../trace/trace.js';
import type { Analysis } from '../types/analysis.js';
import { isClean, isExcused } from '../types/analysis.js';
import type { CheckContext } from '../types/profile.js';
import type { ClocksOff } from '../types/result.js';
import { findingsIn } from '../diagnosis/contradiction.js';
import type { Linearized } from '../ordering/linearize.js';
import { linearize } from '../ordering/linearize.js';
import { compile } from '../rules/compile.js';
import type { Finding } from '../rules/finding.js';
import { isSerious } from '../rules/finding.js';
import { analyzeDecision } from './decision.js';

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

/** Reorders a trace whose lines were merged by skewed clocks. A harness records the real order, so its traces stay as they are. */
export function withClockSkew(analysis: Analysis, { spots }: CheckContext): Analysis {
  const mayBeSkewed =
    spots.trust !== 'harness' &&
    analysis.first !== undefined &&
    analysis.unresolved.every(isExcused);
  return (mayBeSkewed ? inOwnOrder(analysis) : undefined) ?? analysis;
}

/**
 * Returns the analysis in an order that keeps each node's own, if the order of the lines contradicts
 * itself and that one explains all of them. Slots without findings keep their order.
 */
function inOwnOrder(result: Analysis): Analysis | undefined {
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
  const doubtful = {
    ...result,
    impact: 'harmless' as const,
    findings: warnings,
    first: undefined,
    consequence: undefined,
    clocks,
  };
  if (!isRightInOrder(result, clocks, ordered))
    return { ...doubtful, gaps: [{ kind: 'clock-skew' }, ...result.gaps] };
  return { ...doubtful, ...(log !== undefined && { log: { ...log, wrongSlots: 0 } }) };
}

/** What is missed stands further down, and no further than clocks are off for certain. */
const isByClocks = (finding: Finding, { lines }: ClocksOff): boolean =>
  !isSerious(finding) || ((finding.later ?? []).at(-1) ?? Infinity) - finding.line <= lines;

/** True if the clocks are off by enough for every finding, and the other order has none. */
function isRightInOrder(
  { findings, log, untold }: Analysis,
  clocks: ClocksOff,
  ordered: readonly Linearized[],
): boolean {
  const isOfNode = ({ severity, slot }: Finding): boolean =>
    severity !== 'warning' && log !== undefined && slot === undefined;
  if (
    untold !== undefined ||
    findings.some((finding) => isOfNode(finding) || !isByClocks(finding, clocks))
  )
    return false;
  return ordered.every(({ trace }) => isClean(analyzeDecision(trace, {})));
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
