/**
 * Turns the death of the `npx` that started paxcheck into a SIGTERM. npm cannot forward SIGKILL,
 * and the signals that it does forward reach only its shell. A thread watches, because the main
 * thread may be busy.
 */

import { isUnderNohup } from '../../base/signals.js';
import type { NpmLauncher } from './npm-launcher.js';

const POLL_MS = 200;

/** How long the main thread has to react to SIGTERM. A model that loops never does. */
const PATIENCE_MS = 30_000;

const SCRIPT = `
const { readFileSync } = require('node:fs');
const { npmPid, parentPid, isUnderNohup } = require('node:worker_threads').workerData;

// A killed process keeps its id until it is reaped, but loses its children at once.
function isLauncherAlive() {
  if (process.ppid !== parentPid) return false;
  if (parentPid === npmPid) return true;
  try {
    return readFileSync('/proc/' + parentPid + '/status', 'utf8').includes('PPid:\\t' + npmPid + '\\n');
  } catch {
    return true;
  }
}

// Acting one poll later lets a signal to the whole process group arrive first.
let hasDied = false;
const timer = setInterval(() => {
  if (hasDied) {
    clearInterval(timer);
    process.kill(process.pid, 'SIGTERM');
    setTimeout(() => process.kill(process.pid, 'SIGKILL'), ${PATIENCE_MS});
  }
  hasDied = !isLauncherAlive();
}, ${POLL_MS});

// A hangup kills npm even under nohup.
if (isUnderNohup) {
  process.on('SIGHUP', () => clearInterval(timer));
  require('internal/process/signal').startListeningIfSignal('SIGHUP');
}`;

/** Returns a function that stops the thread. */
export function startLauncherThread(launcher: NpmLauncher): () => void {
  const { Worker } = process.getBuiltinModule('node:worker_threads');
  const thread = new Worker(SCRIPT, {
    eval: true,
    execArgv: ['--expose-internals'],
    env: {},
    workerData: { ...launcher, isUnderNohup },
  });
  thread.on('error', () => undefined).unref();
  return () => void thread.terminate();
}
