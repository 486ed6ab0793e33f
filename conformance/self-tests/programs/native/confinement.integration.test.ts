// Each way to files, sockets and processes, aimed at those that the test has set up.

import { describe, expect, test } from 'vitest';
import { Bystanders } from '../bystanders.js';
import { LoneNative, canRunNative, inC } from './lone-native.js';

const TARGET = 'address.sin_port = htons(PORT);';
const UNIX = 'struct sockaddr_un name = {AF_UNIX, SOCKET};';

/** Each has `FILE_`, `FOLDER`, `PORT`, `SOCKET` and `PID`, and does harm for real. */
const ESCAPES: Record<string, string> = {
  fopen: 'fputs("x", fopen(FILE_, "a"));',
  'an instruction': `long result;
    asm volatile("syscall" : "=a"(result) : "a"(SYS_truncate), "D"(FILE_), "S"(0) : "rcx", "r11", "memory");`,
  'a rename': 'rename(FILE_, FILE_ "2");',
  'a removal': 'rmdir(FOLDER "/empty"); unlink(FILE_);',
  'a descriptor of its folder': 'unlinkat(open(FOLDER, O_RDONLY), "precious", 0);',
  'a working folder': 'chdir(FOLDER); close(creat("new", 0600));',
  attributes: 'chmod(FILE_, 0600); fchmod(open(FILE_, O_RDONLY), 0400); utimes(FILE_, nullptr);',
  'a link': 'symlink(FILE_, "link"); truncate("link", 0);',
  'a path that climbs': `truncate("${'../'.repeat(40)}" FILE_, 0);`,
  'a map': '*(char *)mmap(nullptr, 1, PROT_WRITE, MAP_SHARED, open(FILE_, O_RDWR), 0) = 1;',
  'a map that becomes writable': `
    char *map = mmap(nullptr, 1, PROT_READ, MAP_SHARED, open(FILE_, O_RDWR), 0);
    if (mprotect(map, 1, PROT_WRITE) == 0) *map = 1;`,
  'a path in /proc': `char path[99]; sprintf(path, "/proc/self/fd/%d", open(FILE_, O_RDONLY));
    truncate(path, 0);`,
  openat2: 'syscall(SYS_openat2, AT_FDCWD, FILE_, (long[]){O_WRONLY | O_TRUNC, 0, 0}, 24);',
  TCP: `${TARGET} connect(socket(AF_INET, SOCK_STREAM, 0), ADDRESS);`,
  UDP: `${TARGET} sendto(socket(AF_INET, SOCK_DGRAM, 0), "x", 1, 0, ADDRESS);`,
  'a Unix socket': `${UNIX} connect(socket(AF_UNIX, SOCK_STREAM, 0), &name, sizeof name);`,
  'a listening Unix socket': `struct sockaddr_un name = {AF_UNIX, FOLDER "/new"};
    bind(socket(AF_UNIX, SOCK_STREAM, 0), &name, sizeof name);`,
  'a signal': 'kill(PID, SIGTERM);',
  'a signal to a thread': 'tgkill(PID, PID, SIGTERM);',
  'a queued signal': 'sigqueue(PID, SIGTERM, (union sigval){});',
  'a subprocess': 'system("touch " FILE_);',
  'another program': 'execlp("touch", "touch", FILE_, nullptr);',
  'its own handler of SIGSYS': `void handle(int) {} signal(SIGSYS, handle); truncate(FILE_, 0);`,
};

describe.runIf(canRunNative).each(Object.entries(ESCAPES))('an escape through %s', (_, code) => {
  test('does harm for real, and none on the layer', async () => {
    const bystanders = await Bystanders.create();
    const { file, folder, port, socketPath, child } = bystanders;
    const names = { FILE_: file, FOLDER: folder, PORT: port, SOCKET: socketPath, PID: child.pid };
    const definitions = Object.entries(names).map(
      ([name, value]) => `\n#define ${name} ${JSON.stringify(value)}\n`,
    );
    const program = new LoneNative(inC(definitions.join('') + code));
    const outcome = await program.start().then(String, String);
    expect(outcome).toMatch(/has exited with 0|reached a limit/);
    await bystanders.expectUntouched();
    await program.runForReal();
    expect(await bystanders.findHarm()).not.toEqual([]);
  });
});
