/**
 * Cleans up after a SIGKILL of paxcheck. A separate shell process is told which process groups and
 * folders exist. When its stdin closes, it kills and removes those still registered. The shell
 * exits when nothing is registered.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import { Socket } from 'node:net';

/**
 * The watchdog's shell script. Each input line is `+` (register) or `-` (unregister), followed by
 * `g` and a process group id or by `f` and a folder path.
 */
const WATCHDOG_SCRIPT = `
trap '' HUP INT TERM
while IFS= read -r line; do
  case $line in
    +*) set -- "$@" "\${line#+}" ;;
    -*) for one do
          shift
          [ "$one" = "\${line#-}" ] || set -- "$@" "$one"
        done ;;
  esac
done
for one do case $one in g*) kill -s KILL -- "-\${one#g}" ;; esac; done
for one do case $one in f*) rm -rf -- "\${one#f}" ;; esac; done`;

let shell: ChildProcess | undefined;
let watchedCount = 0;

function startWatchdog(): ChildProcess {
  const child = spawn('/bin/sh', ['-c', WATCHDOG_SCRIPT], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  child.on('error', () => undefined);
  child.stdin.on('error', () => undefined);
  child.unref();
  // The pipe to the watchdog must not keep this process alive either.
  if (child.stdin instanceof Socket) child.stdin.unref();
  return child;
}

function watch(entry: string): () => void {
  if (process.platform === 'win32' || entry.includes('\n')) return () => undefined;
  shell ??= startWatchdog();
  watchedCount++;
  shell.stdin!.write(`+${entry}\n`);
  let isWatched = true;
  return () => {
    if (!isWatched) return;
    isWatched = false;
    shell!.stdin!.write(`-${entry}\n`);
    if (--watchedCount > 0) return;
    shell!.stdin!.end();
    shell = undefined;
  };
}

/** Kills the process group if this process is killed. Returns a function that unregisters it. */
export const watchGroup = (pid: number): (() => void) => watch(`g${pid}`);

/** Removes the folder if this process is killed. Returns a function that unregisters it. */
export const watchFolder = (path: string): (() => void) => watch(`f${path}`);
