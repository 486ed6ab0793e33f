/** A run in one order: the given one, or one that explains the logs of its nodes. All of it is in memory. */
import type { Place } from '../trace/parse/errors.js';
import { isWhole } from '../trace/wire/whole.js';
import { joinParts } from '../trace/parts.js';
import type { Trace, TracedEvent } from '../trace/trace.js';
import { asDecisions, asRegisterAgain, isRegister } from './profiles/register/register.js';
import { asLogged, linearizeWhole } from './decision/whole.js';
import { isLog } from './profiles/multi/stream/log-check.js';
import { lossyIn } from './profiles/multi/nodes/order.js';
import { checkLogParts } from './profiles/multi/nodes/nodes.js';
import { inOrder } from './profiles/whole-log/order.js';

export interface Ordered {
  readonly trace: Trace;
  /** False: no order explains all lines. */
  readonly isExplained: boolean;
}

/** All traces of a run. Throws TraceError if they do not fit together. */
export async function inOneOrder(run: readonly [Trace, ...Trace[]]): Promise<Ordered> {
  const [first] = run;
  if (first.header.order === 'total') return { trace: first, isExplained: true };
  if (isWhole(first.header)) return { trace: inOrder(joinParts(run)), isExplained: true };
  if (isLog(first.header)) return logInOrder(run);
  if (isRegister(first.header)) {
    const { trace, unexplained } = linearizeWhole(joinParts(asDecisions(run)));
    return { trace: asRegisterAgain(trace), isExplained: unexplained.size === 0 };
  }
  const { trace, unexplained } = linearizeWhole(joinParts(run));
  return { trace: asLogged(trace), isExplained: unexplained.size === 0 };
}

async function logInOrder(run: readonly [Trace, ...Trace[]]): Promise<Ordered> {
  const [{ file, headerLine }] = run;
  const parts = run.map((trace) => ({ trace, open: null, lossy: lossyIn(trace) }));
  let events: TracedEvent[] = [];
  let places: Required<Place>[] = [];
  const begin = (): void => {
    events = [];
    places = [{ file, line: headerLine }];
  };
  const { trace, unexplained } = await checkLogParts(
    parts,
    { explorations: { left: 0 } },
    { begin, event: (event, place) => events.push({ event, line: places.push(place) - 1 }) },
  );
  return { trace: { ...trace, events, places }, isExplained: unexplained.size === 0 };
}
