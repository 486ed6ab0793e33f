/**
 * Notices that a promise of the user's will not settle. Node would end the process without a word
 * once nothing else is left to run, or wait forever beside a timer.
 */

interface Wait {
  readonly giveUp: (hasTimedOut: boolean) => void;
  remainingMs: number;
}

/** Leaves time to compile a large project. */
export const LOAD_LIMIT_MS = 60_000;

const TICK_MS = 100;

const waits = new Set<Wait>();
let clock: NodeJS.Timeout | undefined;

/** The latest wait is the one that holds up the others. */
function giveUpLatest(): void {
  const latest = [...waits].at(-1);
  // Only new work makes Node announce its next exit too.
  if (latest !== undefined) setImmediate(() => latest.giveUp(false));
}

/** Counts ticks instead of time, which also passes while the thread is busy or suspended. */
function tick(): void {
  for (const wait of waits) if ((wait.remainingMs -= TICK_MS) < 0) wait.giveUp(true);
  if (waits.size > 0) return;
  clearInterval(clock);
  clock = undefined;
  process.off('beforeExit', giveUpLatest);
}

/** Settles as `promise` does, or rejects with the result of `explain`. */
export function unlessStuck<T>(
  promise: Promise<T>,
  explain: (hasTimedOut: boolean) => Error,
  limitMs = Infinity,
): Promise<T> {
  if (clock === undefined) {
    clock = setInterval(tick, TICK_MS).unref();
    process.on('beforeExit', giveUpLatest);
  }
  return new Promise((resolve, reject) => {
    const fail = (error: Error): void => {
      waits.delete(wait);
      reject(error);
    };
    const wait: Wait = {
      giveUp: (hasTimedOut) => fail(explain(hasTimedOut)),
      remainingMs: limitMs,
    };
    waits.add(wait);
    promise.then((value) => {
      waits.delete(wait);
      resolve(value);
    }, fail);
  });
}
