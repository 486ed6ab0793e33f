/** Compiles a small C or C++ program, and runs it as the only node of the native layer, or for real. */

import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { LoneNode } from '../node/lone-node.js';
import { holdFreePort } from '../probes/ports.js';

const REAL_LIMIT_MS = 60_000;

export const isInstalled = (tool: string): boolean => spawnSync(tool, ['--version']).status === 0;

export const canRunNative: boolean =
  process.platform === 'linux' && process.arch === 'x64' && isInstalled('cc');

export const hasHeader = (name: string): boolean =>
  spawnSync('c++', ['-E', '-xc++', '-'], {
    input: `#if !__has_include(<${name}>)\n#error\n#endif\n`,
  }).status === 0;

export const RUN_MAIN = "await node.run('main', [8000]);";

export interface Build {
  /** The files of the project. */
  readonly files: Readonly<Record<string, string>>;
  /** The shell command that makes `main`, whose argument is a free port. */
  readonly command: string;
  /** The body of the adapter's `start`, if that does not just run `main`. */
  readonly start?: string;
}

const HEADERS = `
  arpa/inet.h assert.h errno.h fcntl.h ifaddrs.h netdb.h poll.h pthread.h pwd.h signal.h stdio.h
  stdlib.h string.h sys/ioctl.h sys/epoll.h sys/eventfd.h sys/mman.h sys/random.h sys/signalfd.h sys/stat.h sys/syscall.h
  sys/time.h sys/timerfd.h sys/uio.h sys/un.h sys/xattr.h time.h unistd.h`;

const PRELUDE = `
  #define _GNU_SOURCE
  ${HEADERS.replaceAll(/\S+/g, '\n#include <$&>')}
  // Prints a call's result, or the name of its error.
  #define SHOW(call) ({ long result = (long)(call); \\
    result == -1 ? puts(strerrorname_np(errno)) : printf("%ld\\n", result); })
  static struct sockaddr_in address;
  #define ADDRESS (struct sockaddr *)&address, sizeof address
  static void run(void);
  int main(int, char **arguments) {
    setvbuf(stdout, nullptr, _IOLBF, 0);
    address = (struct sockaddr_in){AF_INET, htons(atoi(arguments[1])), {htonl(INADDR_LOOPBACK)}};
    run();
  }`;

/** The body begins in line 1 of main.c, and may use the names of the prelude. */
export const inC = (body: string, flags = '-g', start = RUN_MAIN): Build => ({
  files: { 'prelude.h': PRELUDE, 'main.c': `static void run(void) { ${body} }` },
  command: `cc -std=gnu23 -w -z execstack -include prelude.h -o main main.c ${flags}`,
  start,
});

export class LoneNative extends LoneNode {
  constructor({ files, command, start = RUN_MAIN }: Build) {
    super({ files, start });
    execFileSync('sh', ['-c', command], { cwd: this.project });
  }

  /** Returns the lines that the program prints, without the layer's note of its exit. */
  async runToEnd(): Promise<string[]> {
    return (await this.start()).filter((line) => !line.includes('the program has exited with 0'));
  }

  override async runForReal(): Promise<string[]> {
    const [held, cwd] = [await holdFreePort(), temporaryFolder()];
    await held.release();
    cpSync(this.project, cwd, { recursive: true });
    const output = execFileSync(join(cwd, 'main'), [String(held.port)], {
      cwd,
      timeout: REAL_LIMIT_MS,
    });
    return output.toString().split('\n').slice(0, -1);
  }
}
