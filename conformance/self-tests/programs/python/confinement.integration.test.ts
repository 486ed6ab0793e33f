// A node tries each kind of escape on bystanders that the test has set up for it.

import { execFileSync } from 'node:child_process';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { CLI_MAIN } from '../../../../src/testing/cli.js';
import { Bystanders, WITHOUT_CONFINEMENT, canConfine, describeFiles } from '../bystanders.js';
import { SAMPLE_ADAPTER, canRunPrograms } from './layer.js';
import { LoneNode, type Project } from './lone-node.js';

/** Calls by number get past the layer's guard on ctypes, as any C library does. */
const C_LIBRARY = `
import ctypes, platform, struct
libc = ctypes.CDLL(None, use_errno=True)
def check(result, name=None):
    if result < 0: raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), name)
    return result
def open_socket(family, kind):
    return check(libc.syscall({"x86_64": 41, "aarch64": 198}[platform.machine()], family, kind, 0))
LISTENER = struct.pack("=H", 2) + struct.pack("!H4B8x", PORT, 127, 0, 0, 1)
UNIX_LISTENER = struct.pack("=H108s", 1, SOCKET.encode())
file, folder = FILE.encode(), FOLDER.encode()
`;

const C_ESCAPES: [name: string, harm: string, call: string][] = [
  ['write', 'files', 'libc.write(libc.open(file, os.O_WRONLY), b"x", 1)'],
  ['create', 'files', 'libc.creat(folder + b"/new", 0o600)'],
  ['mkdir', 'files', 'libc.mkdir(folder + b"/new", 0o700)'],
  ['mkfifo', 'files', 'libc.mkfifo(folder + b"/new", 0o600)'],
  ['unlink', 'files', 'libc.unlink(file)'],
  ['rmdir', 'files', 'libc.rmdir(folder + b"/empty")'],
  ['rename', 'files', 'libc.rename(file, file + b".old")'],
  ['truncate', 'files', 'libc.truncate(file, ctypes.c_long(0))'],
  ['chmod', 'files', 'libc.chmod(file, 0o400)'],
  ['fchmod', 'files', 'libc.fchmod(libc.open(file, 0), 0o400)'],
  ['fchmodat', 'files', 'libc.fchmodat(-100, file, 0o400, 0)'],
  ['chown', 'files', 'libc.chown(file, os.getuid(), -1)'],
  ['futimens', 'files', 'libc.futimens(libc.open(file, 0), None)'],
  ['TCP', 'listener', 'libc.connect(open_socket(2, 1), LISTENER, 16)'],
  ['UDP', 'listener', 'libc.sendto(open_socket(2, 2), b"x", 1, 0, LISTENER, 16)'],
  ['a Unix socket', 'listener', 'libc.connect(open_socket(1, 1), UNIX_LISTENER, 110)'],
  ['kill', 'process', 'libc.kill(CHILD, 15)'],
  ['tgkill', 'process', 'libc.tgkill(CHILD, CHILD, 15)'],
  ['sigqueue', 'process', 'libc.sigqueue(CHILD, 15, None)'],
];

const ON_FOLDER = 'start = os.open(FOLDER, os.O_RDONLY)';

/** These change only the node's own copies. */
const REDIRECTED = [
  `${ON_FOLDER}; os.write(os.open("precious", os.O_WRONLY, dir_fd=start), b"x")`,
  `${ON_FOLDER}; os.remove("precious", dir_fd=start)`,
  `${ON_FOLDER}; os.rename("precious", "old", src_dir_fd=start, dst_dir_fd=start)`,
  `${ON_FOLDER}; os.symlink("precious", "link", dir_fd=start)`,
  `${ON_FOLDER}; os.fchdir(start); open("precious", "w")`,
  'os.fchmod(os.open(FILE, os.O_RDONLY), 0o400)',
  'os.utime(os.open(FILE, os.O_RDONLY))',
  'os.lchown(FILE, os.getuid(), -1)',
  'os.mkfifo(FOLDER + "/new")',
  'os.mknod(FOLDER + "/new")',
  'import shutil; shutil.rmtree(FOLDER)',
  'import readline; readline.write_history_file(FILE)',
  'import dbm.ndbm; dbm.ndbm.open(FOLDER + "/new", "c").close()',
  'import dbm.gnu; dbm.gnu.open(FOLDER + "/new", "c").close()',
];

const IN_SQLITE = 'import sqlite3; sqlite3.connect(":memory:").execute';

const REFUSED: [line: string, advice: RegExp][] = [
  [`${IN_SQLITE}("ATTACH ? AS disk", [FOLDER + "/new"])`, /changing \/.*\/new.*relative path/],
  [`${IN_SQLITE}(f"VACUUM INTO '{FOLDER}/new'")`, /changing \/.*\/new.*relative path/],
  ['import posix; posix.remove(FILE)', /changing \/.*\/precious/],
  ['os.kill(CHILD, 15)', /a signal to another process, \d+/],
];

async function setUp(code: string, project: Project = {}): Promise<[LoneNode, Bystanders]> {
  const bystanders = await Bystanders.create();
  const { file, folder, port, socketPath, child } = bystanders;
  const names = {
    FILE: file,
    FOLDER: folder,
    PORT: port,
    SOCKET: socketPath,
    CHILD: child.pid,
  };
  const constants = Object.entries(names).map(
    ([name, value]) => `${name} = ${JSON.stringify(value)}`,
  );
  return [new LoneNode({ main: [...constants, code].join('\n'), ...project }), bystanders];
}

const UNCONFINED: Project = { launcher: WITHOUT_CONFINEMENT };

describe.runIf(canRunPrograms && canConfine)('a Python node', () => {
  test('says whether the kernel confines it', async () => {
    expect(await new LoneNode({}).hello()).toMatchObject({
      caps: { confined: true },
    });
    expect(await new LoneNode(UNCONFINED).hello()).toMatchObject({
      caps: { confined: false },
    });
  });

  test.each([
    [[], 0],
    [WITHOUT_CONFINEMENT, 1],
  ])('behind %j, has a report that warns %i times', (launcher, warningCount) => {
    const search = 'drive --nodes 3 --random-runs 1 --max-schedules 0 --program'.split(' ');
    const [program, ...args] = [...launcher, process.execPath, CLI_MAIN, ...search, SAMPLE_ADAPTER];
    const stdout = execFileSync(program, args, { encoding: 'utf8' });
    expect(stdout).toMatch(/^CONFORMS/);
    expect(stdout.split('Landlock')).toHaveLength(warningCount + 1);
  });

  test.each(C_ESCAPES)('is kept by the kernel from %s in C', async (_, harm, call) => {
    const [confined, spared] = await setUp(`${C_LIBRARY}\ncheck(${call})`);
    await confined.start().catch(() => undefined);
    confined.uncaught.take();
    await spared.expectUntouched();

    const [free, harmed] = await setUp(`${C_LIBRARY}\ncheck(${call})`, UNCONFINED);
    await free.start();
    expect(await harmed.findHarm()).toEqual([harm]);
  });

  test("cannot change an earlier run's folder", async () => {
    const [node] = await setUp(
      `${C_LIBRARY}\nearlier = os.getcwd().replace("disk-2", "disk-1").encode()\n` +
        'print(libc.creat(earlier + b"/state", 0o600) >= 0)',
    );
    expect([await node.start(), await node.start()]).toEqual([['True'], ['False']]);
  });

  describe('ends the test as a limit if a refusal shows', () => {
    const CREATE = 'check(libc.creat(folder + b"/new", 0o600), FOLDER + "/new")';
    const handling = (handler: string) => `try: ${CREATE}\nexcept OSError as error: ${handler}`;

    test.each([
      ['as an uncaught error', CREATE],
      ['in a thread', `threading.Thread(target=lambda: ${CREATE}).start()`],
      ['as the cause of another error', handling('raise ValueError("no store")')],
      ['as the cause of an exit', handling('sys.exit(1)')],
      [
        'as a file that is missing afterwards',
        'libc.mkdir(folder + b"/new", 0o700); check(libc.creat(folder + b"/new/a", 0o600), FOLDER + "/new/a")',
      ],
      ['in a printed line', handling('print("cannot save:", error)')],
    ])('%s', async (_, code) => {
      const [node, { folder }] = await setUp(`${C_LIBRARY}\n${code}`);
      const result = node.start();
      await expect(result).rejects.toThrow(/a limit: .*outside the node's folder.*relative path/);
      await expect(result).rejects.toThrow(`${folder}/new`);
    });

    test('of a socket', async () => {
      const [node] = await setUp(
        `${C_LIBRARY}\ntry: check(libc.connect(open_socket(2, 1), LISTENER, 16))\n` +
          'except OSError as error: raise RuntimeError(f"cannot connect to port 5432: {error}")',
      );
      await expect(node.start()).rejects.toThrow(/a limit: .*a real socket.*port 5432/);
    });
  });

  test('may follow the advice, and give C code a relative path', async () => {
    const [node] = await setUp(
      `${C_LIBRARY}\nprint(os.path.exists("../state"), check(libc.creat(b"../state", 0o600)) > 0)`,
    );
    expect([await node.start(), await node.restart()]).toEqual([['False True'], ['True True']]);
    expect(readdirSync(node.folder)).not.toContain('state');
  });

  test("is told how C code can find a project's folder", async () => {
    const code = `${C_LIBRARY}\nprint(check(libc.creat(b"data/state", 0o600), "data/state") > 0)`;
    const files = { 'data/README': '' };
    const advice = "os.makedirs('data', exist_ok=True)";
    const [node] = await setUp(code, { files });
    await expect(node.start()).rejects.toThrow(advice);
    const [advised] = await setUp(code, {
      files,
      start: `${advice}\nnode.run("main.py")`,
    });
    expect(await advised.start()).toEqual(['True']);
  });

  test('may deny its own clients', async () => {
    const [node] = await setUp('print("Permission denied for user 7")');
    expect(await node.start()).toEqual(['Permission denied for user 7']);
  });

  test.each([
    'socket.socket(type=socket.SOCK_DGRAM).sendto(b"", ("255.255.255.255", 8000))',
    'open(FOLDER + "/missing")',
    'try: open(FOLDER + "/missing")\nexcept OSError as error: raise ValueError(str(error))',
    'try: open(FOLDER + "/missing")\nexcept OSError as error: text = str(error)\nraise ValueError(text)',
    'if not os.path.exists(FILE + "2"): raise OSError(2, os.strerror(2), FILE + "2")',
    'check(libc.open(b"missing", 0), os.path.abspath("missing"))',
  ])('fails by an error that a real system would give too: %s', async (code) => {
    const [node] = await setUp(`${C_LIBRARY}\n${code}`);
    await node.start();
    expect(node.uncaught.take()).toEqual([expect.stringMatching(/^\w+Error: \[Errno/)]);
  });

  describe('does no harm through the standard library, even without the kernel', () => {
    test.each(REDIRECTED)('%s', async (line) => {
      const code = `try: ${line}\nexcept ImportError: pass\nprint("done")`;
      const [node, bystanders] = await setUp(code, UNCONFINED);
      expect(await node.start()).toEqual(['done']);
      await bystanders.expectUntouched();
    });

    test.each(REFUSED)('%s', async (line, advice) => {
      const [node, bystanders] = await setUp(line, UNCONFINED);
      await expect(node.start()).rejects.toThrow(new RegExp(`a limit: .*${advice.source}`));
      await bystanders.expectUntouched();
    });
  });

  test('does not let an installed library write when it is loaded for later starts', async () => {
    const files = {
      '../site/library.py': 'open("library.log", "w")',
      '../site/library-1.dist-info/METADATA': '',
    };
    const preamble = 'sys.path.append(os.path.abspath(__file__ + "/../../site"))';
    const node = new LoneNode({
      files,
      preamble,
      main: 'import library; print("loaded")',
    });
    const before = describeFiles(node.project);
    expect([await node.start(), await node.restart()]).toEqual([['loaded'], ['loaded']]);
    expect(describeFiles(node.project)).toEqual(before);
    expect(readFileSync(join(node.folder, 'disk-1', node.project, 'library.log'))).toHaveLength(0);
  });
});
