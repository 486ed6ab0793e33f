/**
 * Delivers a signal to a busy main thread. Node calls signal listeners from the event loop, so with
 * a listener installed, Ctrl-C would not end a user's module that loops forever. This thread
 * listens too, and breaks into the main thread through an inspector session, which opens no port.
 */
const STATE = { unhandled: 0, acknowledged: 1, finished: 2 };

/** How long the main thread has to react by itself, and then to the inspector. */
const PATIENCE_MS = { eventLoop: 500, inspector: 5000 };

const HANDLER_KEY = 'paxcheck.onSignal';

/** Node has no public way for a worker to listen to signals. */
const SCRIPT = `
const { startListeningIfSignal, stopListeningIfSignal } = require('internal/process/signal');
const { parentPort, workerData } = require('node:worker_threads');
const { state, signals, STATE, PATIENCE_MS, HANDLER_KEY } = workerData;
const staysUnhandled = (ms) => Atomics.wait(state, 0, STATE.unhandled, ms) === 'timed-out';

function onSignal(signal) {
  for (const name of signals) {
    process.off(name, onSignal);
    stopListeningIfSignal(name);
  }
  if (!staysUnhandled(PATIENCE_MS.eventLoop)) return;
  if (process.features.inspector) {
    const session = new (require('node:inspector').Session)();
    session.connectToMainThread();
    const expression = 'globalThis[Symbol.for("' + HANDLER_KEY + '")]("' + signal + '")';
    session.post('Runtime.evaluate', { expression });
  }
  // Not even the inspector reaches a thread in a system call. The watchdog then cleans up.
  if (staysUnhandled(PATIENCE_MS.inspector)) process.kill(process.pid, 'SIGKILL');
  Atomics.wait(state, 0, STATE.acknowledged);
  process.kill(process.pid, signal);
}

for (const name of signals) {
  process.on(name, onSignal);
  startListeningIfSignal(name);
}
parentPort.ref();`;

/**
 * Unless a signal is acknowledged in time, calls `finish` in the midst of the main thread's work,
 * and then raises the signal again. `finish` must acknowledge it and remove its listeners.
 */
export function startSignalThread(
  signals: readonly NodeJS.Signals[],
  finish: (signal: NodeJS.Signals) => void,
): { readonly acknowledge: () => void; readonly stop: () => void } {
  const state = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const advanceTo = (value: number): void => {
    Atomics.store(state, 0, value);
    Atomics.notify(state, 0);
  };
  Reflect.set(globalThis, Symbol.for(HANDLER_KEY), (signal: NodeJS.Signals) => {
    if (state[0] !== STATE.unhandled) return;
    finish(signal);
    // The other thread raises the signal, because here Node would wait for the session to end.
    advanceTo(STATE.finished);
    Atomics.wait(state, 0, STATE.finished, PATIENCE_MS.inspector);
  });
  const { Worker } = process.getBuiltinModule('node:worker_threads');
  const thread = new Worker(SCRIPT, {
    eval: true,
    execArgv: ['--expose-internals'],
    env: {},
    workerData: { state, signals, STATE, PATIENCE_MS, HANDLER_KEY },
  });
  // Without this thread, signals are still handled whenever the event loop runs.
  thread.on('error', () => undefined).unref();
  return {
    acknowledge: () => advanceTo(STATE.acknowledged),
    stop: () => void thread.terminate(),
  };
}
