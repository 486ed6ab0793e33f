/** The `process` of a start, and the ways in which it ends. */

import { EventEmitter } from 'node:events';
import { parseEnv } from 'node:util';
import {
  isAdapterError,
  isMistake,
  limit,
  missingAddon,
  noteRefusal,
  refusing,
  reportAdapterError,
  reportUncaught,
} from '../failures.js';
import { callNow } from '../files/later.js';
import { formatError, formatFrames } from '../frames.js';
import { real } from '../real.js';
import { clientWork, current, perStart } from '../start.js';
import { readNanos, readUptime } from './clock.js';
import { notify, terminal } from './console.js';

/** Thrown to end the code that has called `process.exit`. */
const EXIT = new Error('The process has exited.');

export const FATAL_SIGNALS = /^SIG(ABRT|BUS|FPE|ILL|SEGV|SYS|TRAP)$/;
const PARENT_PID = 999;
const FIRST_PID = 1000;
const NANOS_PER_SECOND = 1_000_000_000n;
const inheritedEnv = { ...real.process.env };

/** `failure` is the text with which the test fails. */
function endProgram(failure?: string): void {
  const start = current();
  if (start.hasEnded) return;
  if (failure !== undefined) reportUncaught(failure);
  start.end(false);
}

function exit(code: number | string | null = ownProcess().exitCode ?? 0): never {
  const status = Number(code);
  if (clientWork.getStore()?.isScript === true || current().hasEnded) throw EXIT;
  const own = ownProcess();
  const listeners = own.listeners('exit');
  own.removeAllListeners('exit');
  for (const listener of listeners) listener(status);
  notify(`the program has exited with ${status}.`);
  const last = `after printing: ${terminal().lastLine}${formatFrames(new Error().stack)}`;
  endProgram(status === 0 ? undefined : `the program exits with status ${status} ${last}`);
  throw EXIT;
}

function abort(signal = 'SIGABRT'): never {
  endProgram(`the program ends itself with ${signal}${formatFrames(new Error().stack)}`);
  throw EXIT;
}

function kill(pid: number, signal: string | number = 'SIGTERM'): true {
  const own = ownProcess();
  if (pid !== own.pid) {
    // A program may ask whether the process of a stale pid file still exists.
    if (signal === 0 && pid === PARENT_PID) return true;
    if (signal === 0) throw Object.assign(new Error('kill ESRCH'), { code: 'ESRCH' });
    throw limit('a signal to another process');
  }
  if (signal === 0) return true;
  const name = String(signal);
  if (FATAL_SIGNALS.test(name)) abort(name);
  if (name === 'SIGKILL' || own.listenerCount(name) === 0) endProgram();
  else current().soon(() => own.emit(name, name));
  return true;
}

function hrtime([seconds, nanos]: [number, number] = [0, 0]): [number, number] {
  const elapsed = readNanos() - BigInt(seconds) * NANOS_PER_SECOND - BigInt(nanos);
  return [Number(elapsed / NANOS_PER_SECOND), Number(elapsed % NANOS_PER_SECOND)];
}

/** No time passes while a program computes. */
const cpuUsage = (): NodeJS.CpuUsage => ({ user: 0, system: 0 });

/** As in Node, every value becomes a string. */
const createEnv = (): NodeJS.ProcessEnv =>
  new Proxy(
    { ...inheritedEnv },
    { set: (env, name, value) => Reflect.set(env, name, String(value)) },
  );

function loadEnvFile(path: unknown = '.env'): void {
  const variables = parseEnv(callNow('readFile', [path, 'utf8']) as string);
  for (const [name, value] of Object.entries(variables)) ownProcess().env[name] ??= value;
}

const refuseCapture = refusing('a callback that captures uncaught errors');

export const ownProcess = perStart((start): NodeJS.Process => {
  const { stdin, stdout, stderr } = terminal();
  const own = {
    ...(new EventEmitter() as object),
    ...{ stdin, stdout, stderr, exit, kill, abort, loadEnvFile },
    env: createEnv(),
    argv: [real.process.execPath],
    execArgv: [],
    title: 'node',
    pid: FIRST_PID + start.number * start.host.nodes.length + start.index,
    ppid: PARENT_PID,
    exitCode: undefined,
    mainModule: undefined,
    openStdin: () => stdin,
    uptime: () => readUptime() / 1000,
    hrtime: Object.assign(hrtime, { bigint: readNanos }),
    cpuUsage,
    threadCpuUsage: cpuUsage,
    umask: () => 0o022,
    chdir: refusing('a change of the working folder. Run paxcheck in that folder instead'),
    dlopen(_: unknown, path: string) {
      throw missingAddon(path);
    },
    reallyExit: exit,
    _kill: refusing('a signal to another process'),
    execve: refusing('another program'),
    setUncaughtExceptionCaptureCallback: refuseCapture,
    addUncaughtExceptionCaptureCallback: refuseCapture,
  };
  return Object.create(real.process, Object.getOwnPropertyDescriptors(own)) as NodeJS.Process;
});

/** Call it when the program has nothing left to wait for. */
export function exitIfFailed(): void {
  if (Number(ownProcess().exitCode ?? 0) === 0) return;
  try {
    exit();
  } catch (error) {
    onUncaught(error);
  }
}

/** As in Node, an error that nothing handles ends the process, be it only a lost connection. */
export function onUncaught(error: unknown, event = 'uncaughtException'): void {
  if (error === EXIT || current().hasEnded) return;
  noteRefusal(error);
  if (clientWork.getStore()?.isScript === true) {
    judgeRequest(error);
    return;
  }
  if (isAdapterError(error)) {
    reportAdapterError(error);
    return;
  }
  const own = ownProcess();
  try {
    if (own.emit(event, error) || own.emit('uncaughtException', error, event)) return;
    endProgram(formatError(error));
  } catch (second) {
    if (second !== EXIT) endProgram(formatError(second));
  }
}

/** A request may fail, but not by a mistake in the code. */
export function judgeRequest(error: unknown): void {
  noteRefusal(error);
  if (isMistake(error) && isAdapterError(error)) reportAdapterError(error);
  else if (isMistake(error)) reportUncaught(formatError(error));
  else if (error !== EXIT) notify(`a request has ended with: ${formatError(error)}`);
}
