/** The clocks and random numbers of a start, which repeat with the seed. */

import { randomNumbers } from '../../../../src/base/random.js';
import { current, findRunning, perStart } from '../start.js';

export const EPOCH_MS = 1_700_000_000_000;

// Programs make ballots of the time. For real, two machines hardly ever read the same millisecond,
// and a restart takes some.
const SKEW_MS_PER_NODE = 1_000_003;
const RESTART_MS = 2000;
const UPTIME_MS = 86_400_000;
const SKEW_NANOS_PER_NODE = 10_001;

/** So that a loop which waits for the clock ends. */
const MS_PER_READING = 0.001;

export const clockOptions = { hasBoundedDrift: false };

const clock = perStart(({ host }) => ({ firstMs: host.now(), readingCount: 0 }));

/** Returns the milliseconds since the start. */
export function readUptime(): number {
  const start = findRunning();
  if (start === undefined) return 0;
  return start.host.now() - clock().firstMs + MS_PER_READING * ++clock().readingCount;
}

function readOrigin(): number {
  const start = findRunning();
  if (start === undefined) return 0;
  return clock().firstMs + (clockOptions.hasBoundedDrift ? 0 : RESTART_MS * start.number);
}

/** Returns the machine's monotonic clock, as for `process.hrtime`. */
export const readNanos = (): bigint =>
  BigInt(Math.round((UPTIME_MS + readOrigin() + readUptime()) * 1000)) * 1000n +
  BigInt(SKEW_NANOS_PER_NODE * (findRunning()?.index ?? 0));

/** Unless its drift is bounded, the wall clock also gains a millisecond in each step. */
function readTimeOrigin(): number {
  const start = clockOptions.hasBoundedDrift ? undefined : findRunning();
  const skewMs = start ? SKEW_MS_PER_NODE * start.index + start.machine.stepCount : 0;
  return EPOCH_MS + readOrigin() + skewMs;
}

/** Returns how far the wall clock is ahead of the monotonic one. */
export const readWallOffsetMs = (): number =>
  Math.round(readTimeOrigin() - readOrigin() - UPTIME_MS);

/** Reads the wall clock without moving it. */
export function peekTime(): number {
  const { firstMs, readingCount } = clock();
  const uptimeMs = current().host.now() - firstMs + MS_PER_READING * readingCount;
  return Math.floor(readTimeOrigin() + uptimeMs);
}

/** Call it as a node starts, since its uptime counts from then. */
export const startClock = (): void => void clock();

const numbers = perStart(({ host }) => randomNumbers(host.random() * 2 ** 32, 0));
const numbersOutside = randomNumbers(0, 0);

export const randomFraction = (): number =>
  (findRunning() ? numbers() : numbersOutside)() / 2 ** 32;

/** As for `crypto.randomFill`, `offset` and `size` count elements. */
export function fillRandomly<View extends ArrayBufferView | ArrayBuffer>(
  view: View,
  offset = 0,
  size?: number,
): View {
  const bytes = ArrayBuffer.isView(view)
    ? new Uint8Array(view.buffer, view.byteOffset, view.byteLength)
    : new Uint8Array(view);
  const { BYTES_PER_ELEMENT: width = 1 } = view as { BYTES_PER_ELEMENT?: number };
  const end = size === undefined ? bytes.length : (offset + size) * width;
  for (let index = offset * width; index < end; index++) bytes[index] = randomFraction() * 256;
  return view;
}

interface TemporalNamespace {
  readonly Now: { timeZoneId(): string };
  readonly Instant: { fromEpochMilliseconds(ms: number): Instant };
}

interface Instant {
  toZonedDateTimeISO(zone: unknown): ZonedDateTime;
}

type ZonedDateTime = Record<`toPlain${'DateTime' | 'Date' | 'Time'}`, () => unknown>;

/** Node can be built without it. */
const { Temporal } = globalThis as { Temporal?: TemporalNamespace };

export const instantAt = (ms: number): Instant => Temporal!.Instant.fromEpochMilliseconds(ms);

function replaceTemporal({ Now }: TemporalNamespace): void {
  const instant = (): Instant => instantAt(Date.now());
  const inZone = (zone: unknown = Now.timeZoneId()): ZonedDateTime =>
    instant().toZonedDateTimeISO(zone);
  Object.assign(Now, {
    instant,
    zonedDateTimeISO: inZone,
    plainDateTimeISO: (zone?: unknown) => inZone(zone).toPlainDateTime(),
    plainDateISO: (zone?: unknown) => inZone(zone).toPlainDate(),
    plainTimeISO: (zone?: unknown) => inZone(zone).toPlainTime(),
  });
}

/** Without an argument, these format the present. */
function replaceDateFormats(): void {
  const { prototype } = Intl.DateTimeFormat;
  const { format, formatToParts } = Object.getOwnPropertyDescriptors(prototype);
  Object.defineProperty(prototype, 'format', {
    get(this: Intl.DateTimeFormat) {
      const formatDate = format.get!.call(this);
      return (date: Date | number = Date.now()) => formatDate(date);
    },
  });
  prototype.formatToParts = function (date: Date | number = Date.now()) {
    return formatToParts.value!.call(this, date);
  };
}

/** Node would take a `File`'s default time from its private copy of the real clock. */
function replaceFile(): void {
  globalThis.File = new Proxy(File, {
    construct(RealFile, args: unknown[], target) {
      const {
        type,
        endings,
        lastModified = peekTime(),
      } = (args[2] ?? {}) as Record<string, unknown>;
      if (args.length >= 2) args[2] = { type, endings, lastModified };
      return Reflect.construct(RealFile, args, target) as File;
    },
  });
  Object.assign(process.getBuiltinModule('node:buffer'), { File });
}

export function replaceClocks(): void {
  Math.random = randomFraction;
  performance.now = readUptime;
  Object.defineProperty(performance, 'timeOrigin', { get: readTimeOrigin });
  // The host's `Date` asks this function.
  Date.now = () => Math.floor(readTimeOrigin() + readUptime());
  globalThis.Date = new Proxy(Date, { apply: () => new Date().toString() });
  replaceDateFormats();
  replaceFile();
  if (Temporal !== undefined) replaceTemporal(Temporal);
}
