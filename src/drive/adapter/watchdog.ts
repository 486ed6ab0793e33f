/**
 * What a process cannot do that is killed by SIGKILL: a shell beside it, which sees the end of its input then, ends the process
 * groups and removes the folders that it was told of. It ends when there is none of them.
 */
import type { ChildProcess } from 'node:child_process';
import { spawn } from 'node:child_process';
import { Socket } from 'node:net';

/** Lines: + or -, then g and the id of a process group, or f and the path of a folder. */
const SCRIPT = `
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
let watched = 0;

function start(): ChildProcess {
  const child = spawn('/bin/sh', ['-c', SCRIPT], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  child.on('error', () => undefined);
  child.stdin.on('error', () => undefined);
  child.unref();
  // Nor does the pipe to it keep this process.
  if (child.stdin instanceof Socket) child.stdin.unref();
  return child;
}

function watch(what: string): () => void {
  if (process.platform === 'win32' || what.includes('\n')) return () => undefined;
  shell ??= start();
  watched++;
  shell.stdin!.write(`+${what}\n`);
  let isWatched = true;
  return () => {
    if (!isWatched) return;
    isWatched = false;
    shell!.stdin!.write(`-${what}\n`);
    if (--watched > 0) return;
    shell!.stdin!.end();
    shell = undefined;
  };
}

/** Has the process group ended if this process is killed. Returns a function that makes that forgotten, once. */
export const watchGroup = (pid: number): (() => void) => watch(`g${pid}`);

/** The same of a folder, which is removed. */
export const watchFolder = (path: string): (() => void) => watch(`f${path}`);
