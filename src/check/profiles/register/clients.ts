/** Checks that the operations of a register's clients are linearizable. */
import { CLIENTS_AGREE } from '../../../../model/rules/rules.js';
import { shorten } from '../../../trace/parse/show.js';
import type { Trace, TracedEvent } from '../../../trace/trace.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { Analysis } from '../../types/analysis.js';
import type { BlindSpots } from '../../evidence/blind-spots.js';
import type { Resolution } from '../../evidence/resolution.js';
import { resolve } from '../../evidence/resolution.js';
import { whatClientsSaw } from '../../linearizability/clients.js';
import type { Finding } from '../../rules/finding.js';
import { isSerious } from '../../rules/finding.js';
import { unlabelledEvent } from './labels.js';

const CLIENT_KINDS: ReadonlySet<string> = new Set(['propose', 'returned', 'unknown', 'failed']);

export const isClientEvent = ({ kind }: TraceEvent): boolean => CLIENT_KINDS.has(kind);

/** Operations can be checked only in real order, and only if every request is logged. */
export function withClients(
  analysis: Analysis,
  [trace, ...others]: readonly Trace[],
  spots: BlindSpots,
): Analysis {
  const { header, events } = trace!;
  const isRealOrder = others.length === 0 && header.order === 'total' && header.linearized !== true;
  if (!isRealOrder || !header.complete.includes('propose')) return analysis;
  const { operations, isLinearizable, line, because = [] } = whatClientsSaw(events, header.initial);
  if (operations === 0) return analysis;
  const exercised = { ...analysis.exercised, [CLIENTS_AGREE.id]: operations };
  const checked = { ...analysis, exercised, tested: true, trace: withOperations(analysis.trace) };
  if (isLinearizable === true) return checked;
  if (isLinearizable === null || line === undefined)
    return {
      ...checked,
      spentOnClients: true,
      gaps: [...checked.gaps, { kind: 'linearizability-limit' }],
    };

  const answer = events.find((each) => each.line === line)!;
  const finding: Finding = {
    line,
    rule: CLIENTS_AGREE.id,
    severity: CLIENTS_AGREE.severity,
    at: answer.event.at,
    blocked: [],
    because,
    expected: 'what some order of the operations explains',
    got: describeReturn(answer.event),
  };
  const resolution = missingWrite(answer, trace!, spots);
  if (resolution !== undefined)
    return { ...checked, unresolved: [...checked.unresolved, { finding, resolution, count: 1 }] };
  const findings = [...checked.findings, finding].sort((one, other) => one.line - other.line);
  return { ...checked, impact: 'counterexample', findings, first: findings.find(isSerious) };
}

/** A write in a gap explains any answer. One before the start explains a value that no logged write has. */
function missingWrite(
  answer: TracedEvent,
  { header, events }: Trace,
  spots: BlindSpots,
): Resolution | undefined {
  const found = 'value' in answer.event ? canonicalJson(answer.event.value) : undefined;
  const isWritten = events.some(
    ({ event }) => event.kind === 'propose' && canonicalJson(event.value) === found,
  );
  const candidates = header.nodes
    .filter(
      ({ id, roles }) =>
        (roles.includes('client') || roles.includes('leader')) && !spots.isAbsent(id),
    )
    .map(({ id }) => ({
      node: id,
      fitsBeforeStart: found !== undefined && !isWritten,
      fitsAfterEnd: false,
    }));
  return resolve(
    [{ kind: 'propose', candidates, before: answer, suffices: (nodes) => nodes.length > 0 }],
    spots,
  );
}

const describeReturn = (event: TraceEvent): string =>
  event.kind === 'failed'
    ? 'that it had no effect'
    : event.kind !== 'returned'
      ? event.kind
      : event.applied === false
        ? `not applied${event.value === undefined ? '' : `, for the value is ${shorten(canonicalJson(event.value))}`}`
        : event.value === undefined
          ? 'done'
          : `the value ${shorten(canonicalJson(event.value))}`;

/** Restores the clients' events as they were logged. */
const withOperations = (trace: Trace): Trace => ({
  ...trace,
  events: trace.events.map(({ event, line }) => {
    const logged = unlabelledEvent(event);
    return { event: isClientEvent(logged) ? logged : event, line };
  }),
});
