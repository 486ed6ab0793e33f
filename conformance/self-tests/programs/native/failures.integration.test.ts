// A program is blamed for its own failures, with their lines, and never for a limit of the layer.

import { describe, expect, test } from 'vitest';
import { type Build, LoneNative, RUN_MAIN, canRunNative, inC, isInstalled } from './lone-native.js';

async function failureOf(build: Build): Promise<string[]> {
  const program = new LoneNative(build);
  await program.start();
  return program.uncaught.take();
}

const inRust = (body: string): Build => ({
  files: { 'main.rs': `fn main() {\n${body}\n}` },
  command: 'rustc -g main.rs',
});

describe.runIf(canRunNative)('a native program', () => {
  test.each([
    ['\n*(volatile int *)8 = 1;', /crashes with SIGSEGV\n {2}at main\.c:2\n/],
    ['\n\nassert(1 > 2);', /SIGABRT after printing: .*1 > 2.*\n {2}at main\.c:3\n/],
    ['puts("no disk");\nexit(2);', /status 2 after printing: no disk\n {2}at main\.c:2\n/],
    ['memfd_create("x", 0); creat("x", 0600); exit(2);', /^the program exits with status 2/],
    ['volatile char data[999]; run();', /crashes with SIGSEGV/],
  ])('fails with %j', async (body, failure) => {
    expect(await failureOf(inC(body))).toEqual([expect.stringMatching(failure)]);
  });

  test.each([
    ['at once', RUN_MAIN],
    ['after a sleep', `await new Promise((wake) => setTimeout(wake, 50)); ${RUN_MAIN}`],
  ])('gets the name of its language if it is started %s', async (_, start) => {
    const hello = await new LoneNative(inC('', '-g', start)).hello();
    expect(hello).toMatchObject({ implementation: { language: 'C' } });
  });

  test('fails by the verdict of AddressSanitizer', async () => {
    const body = 'volatile char *data = malloc(1); free(data);\n*data = 1;';
    expect(await failureOf(inC(body, '-g -fsanitize=address'))).toEqual([
      expect.stringMatching(/heap-use-after-free.*main\.c:2/s),
    ]);
  });

  test('is told how to get its lines', async () => {
    expect(await failureOf(inC('abort();', ''))).toEqual([expect.stringContaining('with -g')]);
  });

  test('is told that SIGPIPE has ended it', async () => {
    const body = 'int ends[2]; pipe(ends); close(ends[0]);\nwrite(ends[1], "x", 1);';
    const printed = await new LoneNative(inC(body)).start();
    expect(printed.join('\n')).toMatch(/SIGPIPE kills the program.*\n.*at main\.c:2/);
  });

  test('does not fail by a signal that asks it to end', async () => {
    expect(await failureOf(inC('raise(SIGTERM); abort();'))).toEqual([]);
  });

  test.runIf(isInstalled('rustc'))('fails with the text and line of a panic', async () => {
    const inThread = 'std::thread::spawn(|| panic!("two leaders")).join().ok();';
    expect(await failureOf(inRust(inThread))).toEqual([
      'the program panics: two leaders\n  at main.rs:2',
    ]);
  });

  test.each([
    ['fork();', /a subprocess.*\n {2}at main\.c:1/],
    ['symlink("a", "b"); open("b", O_WRONLY);', /a link/],
    ['syscall(SYS_mount);', /the system call mount\. Configure/],
    ['setsockopt(socket(AF_INET, SOCK_STREAM, 0), 1, 18, "abc", 4);', /the socket option 18/],
    [
      'struct ifaddrs *all; if (getifaddrs(&all)) perror("x"), exit(1);',
      /`getifaddrs`\. Without it/,
    ],
    ['assert(fopen("/proc/self/status", "r"));', /the file \/proc\/self\/status\. Without it/],
    ['assert(ioctl(socket(AF_INET, SOCK_DGRAM, 0), SIOCGIFADDR, "") == 0);', /0x8915 of `ioctl`/],
    ['assert(memfd_create("x", 0) >= 0);', /memfd_create\. Without it, the program fails with/],
    ['fcntl(0, F_SETLEASE, 0);', /the command 1024 of `fcntl`/],
  ])('meets a limit at %s', async (body, advice) => {
    await expect(new LoneNative(inC(body)).start()).rejects.toThrow(advice);
  });

  test('is told that a call which libraries can do without is missing', async () => {
    const program = new LoneNative(inC('SHOW(syscall(SYS_io_uring_setup, 1, nullptr));'));
    expect(await program.runToEnd()).toEqual(['ENOSYS']);
  });

  test.each([
    ["printf '#!/bin/sh\\nexec ./real\\n' > main", /the script main\. Give the path/],
    ['head -c 500 "$(command -v env)" > main', /main, which is no complete executable/],
    ['true', /main.*Build it/s],
  ])('is refused if it is made by: %s', async (command, advice) => {
    await expect(new LoneNative({ files: {}, command }).start()).rejects.toThrow(advice);
  });
});
