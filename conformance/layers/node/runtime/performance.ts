/** The measurements of node:perf_hooks, on a start's own clock. No time passes while it computes. */

import perfHooks, { type PerformanceEntry } from 'node:perf_hooks';
import { perStart } from '../start.js';
import { readUptime } from './clock.js';

/** A string names a mark. */
interface Span {
  readonly start?: string | number | undefined;
  readonly end?: string | number | undefined;
  readonly duration?: number | undefined;
}

const NANOS_PER_MS = 1_000_000;

const { performance } = perfHooks;

const timeline = perStart(() => ({ entries: [] as PerformanceEntry[] }));

const matches = (entry: PerformanceEntry, name?: string, type?: string): boolean =>
  entry.name === (name ?? entry.name) && entry.entryType === (type ?? entry.entryType);

const listEntries = (name?: string, type?: string): PerformanceEntry[] =>
  timeline()
    .entries.filter((entry) => matches(entry, name, type))
    .sort((one, other) => one.startTime - other.startTime);

function clearEntries(type: string, name?: string): void {
  timeline().entries = timeline().entries.filter((entry) => !matches(entry, name, type));
}

function timeOf(mark: string | number | undefined): number | undefined {
  if (typeof mark !== 'string') return mark;
  const found = timeline().entries.findLast((entry) => matches(entry, mark, 'mark'));
  if (found !== undefined) return found.startTime;
  // A name such as `nodeStart` needs no mark.
  if (Object.hasOwn(performance.nodeTiming, mark)) return 0;
  throw new DOMException(`The "${mark}" performance mark has not been set`, 'SyntaxError');
}

/** Node makes each entry and shows it to the observers, but only the start's timeline keeps it. */
function replaceTimeline(): void {
  const real = Object.getPrototypeOf(performance) as typeof performance;
  function keep(entry: PerformanceEntry): PerformanceEntry {
    real.clearMarks.call(performance);
    real.clearMeasures.call(performance);
    timeline().entries.push(entry);
    return entry;
  }
  function measure(name: string, from?: string | Span | null, to?: string): PerformanceEntry {
    const span: Span = typeof from === 'string' ? { start: from } : (from ?? {});
    const [start, end] = [timeOf(span.start), timeOf(to ?? span.end)];
    const times =
      span.duration === undefined
        ? { start: start ?? 0, end: end ?? readUptime() }
        : { start, end };
    const measureWith = Reflect.get(real, 'measure') as (...args: unknown[]) => PerformanceEntry;
    return keep(measureWith.call(performance, name, { ...span, ...times }));
  }
  Object.assign(performance, {
    mark: (name: string, options?: object) =>
      keep(real.mark.call(performance, name, { startTime: readUptime(), ...options })),
    measure,
    getEntries: () => listEntries(),
    getEntriesByName: listEntries,
    getEntriesByType: (type: string) => listEntries(undefined, type),
    clearMarks: (name?: string) => clearEntries('mark', name),
    clearMeasures: (name?: string) => clearEntries('measure', name),
  });
}

/** A server that sheds load must not see how busy the real machine is. */
function replaceLoad(): void {
  const eventLoopUtilization = (): object => ({ idle: readUptime(), active: 0, utilization: 0 });
  function monitorEventLoopDelay({ resolution = 10 } = {}): object {
    const histogram = perfHooks.createHistogram();
    const ignore = (): boolean => true;
    histogram.record(resolution * NANOS_PER_MS);
    const methods = { enable: ignore, disable: ignore, reset: ignore, [Symbol.dispose]: ignore };
    return Object.assign(histogram, methods);
  }
  Object.assign(performance, { eventLoopUtilization });
  Object.assign(perfHooks, { eventLoopUtilization, monitorEventLoopDelay });
}

export function replacePerformance(): void {
  replaceTimeline();
  replaceLoad();
}
