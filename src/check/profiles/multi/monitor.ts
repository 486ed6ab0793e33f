/** The monitor of a replicated log in total order. It keeps a state for each slot, and the events only of a short log. */
import type { Trace, TracedEvent } from '../../../trace/trace.js';
import type { TraceEvent } from '../../../trace/wire/wire.js';
import type { CheckContext, Monitor, MonitorOptions } from '../../types/profile.js';
import { withClockSkew } from '../../single-decree/clock-skew.js';
import { findingsIn } from '../../diagnosis/contradiction.js';
import { compile } from '../../rules/compile.js';
import type { Finding } from '../../rules/finding.js';
import type { LogOptions } from './slots/limits.js';
import { LogProjector } from './slots/slot-traces.js';
import { AlikeEvents } from './stream/alike-events.js';
import { analyzeLog, distinct } from './stream/log-check.js';
import { LogChecker } from './stream/log.js';
import type { LogPass } from './stream/selection.js';
import { endPass } from './stream/selection.js';
import { isOfSlot, placed } from './stream/slot-analyses.js';

/** A file may hold many short, valid logs, and is not read again to search each for hidden events. */
const MAX_HELD_EVENTS = 20_000;

/** The fast path for similar lines does not pay in shorter logs. */
const FEW_EVENTS = 500;

const projectorFor = ({ log, looked }: LogPass): LogProjector =>
  new LogProjector(log.terms.header, looked, (slot) => log.configurations.headerIn(slot));

/** `logOptions` turn off optimisations, for the tests that compare them with the plain algorithm. */
export function createLogMonitor(
  context: CheckContext,
  { isLive = false }: MonitorOptions,
  logOptions: LogOptions = {},
): Monitor {
  const { header, spots } = context;
  const log = new LogChecker(header, { eager: isLive, spots, ...logOptions });
  let held: TracedEvent[] | null = [];
  let alike: AlikeEvents | null = null;
  const hold = (event: TraceEvent, line: number): void => {
    if (held !== null && held.length < MAX_HELD_EVENTS) held.push({ event, line });
    else held = null;
    if (held === null && alike !== null) alike.tell = null;
  };
  return {
    push(event, line) {
      const isSuspect = log.feed(event, line);
      if (log.events === FEW_EVENTS && !isLive) alike = new AlikeEvents(log, hold);
      alike?.learn(event, line);
      hold(event, line);
      return isSuspect;
    },
    skip: (bytes, start, line) => alike?.skip(bytes, start, line) ?? null,
    diagnose(about) {
      const pass = endPass(log, spots);
      const projector = projectorFor(pass);
      const replay = (event: TraceEvent, line: number): void => projector.feed(event, line);
      const known =
        pass.looked.length === 0 ? [] : (about.events ?? (pass.wrong.length === 0 ? held : null));
      for (const { event, line } of known ?? []) replay(event, line);
      return {
        ...(known === null && { replay }),
        finish: () =>
          withClockSkew(
            analyzeLog(pass, about, { slots: projector.traces(about, spots) }, context),
            context,
          ),
      };
    },
  };
}

/** Returns every finding of a log that is taken to have no blind spots. Impacts are not searched for. */
export function findingsOfLog(trace: Trace): Finding[] {
  const log = new LogChecker(trace.header);
  for (const { event, line } of trace.events) log.feed(event, line);
  const pass = endPass(log);
  const projector = projectorFor(pass);
  if (pass.looked.length > 0)
    for (const { event, line } of trace.events) projector.feed(event, line);
  const ofSlots = projector.traces(trace).flatMap(({ slot, trace: single, unnamed }) =>
    findingsIn(compile(single), single.events)
      .filter(isOfSlot)
      .map((finding) => placed(finding, slot, unnamed)),
  );
  return distinct([...log.findings, ...ofSlots]);
}
