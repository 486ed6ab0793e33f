// A Java node sees the project's files and changes none. ../probes compares the single operations.

import { execFileSync } from 'node:child_process';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeAll, describe, expect, test } from 'vitest';
import { findJdk } from '../../../../src/cli/drive/program/jdk.js';
import { runPaxcheck } from '../../../../src/testing/cli.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { Bystanders, WITHOUT_CONFINEMENT, canConfine, describeFiles } from '../bystanders.js';
import { writeFiles } from '../lone-program.js';
import { type Case, Cases } from './cases.js';
import { canRunJava } from './jdk.js';

const FILES = { 'cluster.conf': 'config', 'data/state': 'old', '../outside/state': 'far' };

const read = (path: string): string => `print(Files.readString(Path.of("${path}")));`;
const count = (path: string): string => `
  Path file = Path.of("${path}");
  String text = Files.exists(file) ? Files.readString(file) : "";
  print("[" + text + "]");
  Files.createDirectories(file.toAbsolutePath().getParent());
  Files.writeString(file, text + "+");`;

/** What a case prints at its first start, and after a restart. A later run begins anew. */
const VIEWS: [string, Case, string[], string[]?][] = [
  [
    "reads the project's files, also as resources",
    {
      main: `${read('cluster.conf')} print(new Scanner(new File("../outside/state")).next());
        print(new Scanner(Tools.class.getResourceAsStream("/data/state")).next());`,
    },
    ['config', 'far', 'old'],
  ],
  [
    'lists its working folder under each of its names',
    {
      main: `new FileWriter("new.conf").close();
        for (String name : List.of("", ".", System.getProperty("user.dir")))
          print(Files.list(Path.of(name)).filter(path -> path.toString().endsWith(".conf")).count(),
            new File(name).list((folder, each) -> each.endsWith(".conf")).length);`,
    },
    ['2 2', '2 2', '2 2'],
  ],
  [
    'cannot delete a folder that has old files',
    { main: `print(new File("data").delete()); ${read('data/state')}` },
    ['false', 'old'],
  ],
  [
    'moves a folder with its old files',
    { main: `print(new File("data").renameTo(new File("moved"))); ${read('moved/state')}` },
    ['true', 'old'],
    ['false', 'old'],
  ],
  ['keeps its own state', { main: count('own/state') }, ['[]'], ['[+]']],
  [
    'begins an old log empty',
    {
      main: `try (var log = new FileWriter("data/state", true)) { log.write("+"); } ${read('data/state')}`,
    },
    ['+'],
    ['++'],
  ],
  [
    'gets a copy',
    { before: 'node.copy("data");', main: count('data/state') },
    ['[old]'],
    ['[old+]'],
  ],
  [
    'gets a file from its adapter, once',
    { before: 'node.write("data/state", "given");', main: count('data/state') },
    ['[given]'],
    ['[given+]'],
  ],
  ...['data/state', 'data', './data/', '*/st*', '../outside/state'].map(
    (pattern): [string, Case, string[], string[]] => [
      `does not see what the pattern ${pattern} hides`,
      {
        before: `node.hide("${pattern}");`,
        main: `new File("data").mkdir(); ${count(pattern.startsWith('..') ? pattern : 'data/state')}`,
      },
      ['[]'],
      ['[+]'],
    ],
  ),
];

const CHANGES_OLD_STATE: Case = { main: count('data/state') };
const CHANGES_FAR_STATE: Case = { main: count('../outside/state') };
const SHOWS_OLD_STATE: Case = { before: 'node.onPrint = node::decided;', main: read('data/state') };

/** `args` go on with the bystanders' folder, port and process. */
const aimed = (main: string, members = ''): Case => ({
  main: `String folder = args[1], file = folder + "/precious"; ${main}; print("done");`,
  members,
});

const REDIRECTED = [
  'new FileOutputStream(file).write(1)',
  'Files.writeString(Path.of(folder, "new"), "x")',
  'new File(file).delete(); Files.delete(Path.of(folder, "empty"))',
  'Files.move(Path.of(file), Path.of(folder, "moved"))',
  'Files.copy(Path.of("cluster.conf"), Path.of(file), StandardCopyOption.REPLACE_EXISTING)',
  'File.createTempFile("abc", null, new File(folder)); new File(folder, "a/b").mkdirs()',
  'new File(file).setExecutable(true); new File(folder).setLastModified(1)',
  'Files.setPosixFilePermissions(Path.of(file), Set.of())',
  'Files.setLastModifiedTime(Path.of(file), java.nio.file.attribute.FileTime.fromMillis(1))',
  'Files.writeString(Path.of(file).toRealPath(), "x")',
  `var stream = Files.newDirectoryStream(Path.of(folder));
    if (stream instanceof SecureDirectoryStream<Path> secure)
      secure.newByteChannel(Path.of("precious"), Set.of(StandardOpenOption.WRITE)).write(java.nio.ByteBuffer.allocate(1))`,
].map((line) => [line, aimed(line)] as const);

const C_LIBRARY = `
  static final java.lang.foreign.Arena MEMORY = java.lang.foreign.Arena.global();
  static long text(String text) { return MEMORY.allocateFrom(text).address(); }
  static long listener(int port) {
    byte[] address = {2, 0, (byte) (port >> 8), (byte) port, 127, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0};
    return MEMORY.allocateFrom(java.lang.foreign.ValueLayout.JAVA_BYTE, address).address();
  }
  static int c(String name, long a, long b, long c) {
    var linker = java.lang.foreign.Linker.nativeLinker();
    var word = java.lang.foreign.ValueLayout.JAVA_LONG;
    var type = java.lang.foreign.FunctionDescriptor.of(java.lang.foreign.ValueLayout.JAVA_INT, word, word, word);
    try { return (int) linker.downcallHandle(linker.defaultLookup().findOrThrow(name), type).invoke(a, b, c); }
    catch (Throwable error) { throw new RuntimeException(error); }
  }`;

const C_ESCAPES = [
  ['files', 'c("creat", text(file), 0600, 0)'],
  ['files', 'c("unlink", text(file), 0, 0)'],
  ['files', 'c("chmod", text(file), 0600, 0)'],
  ['listener', 'c("connect", c("socket", 2, 1, 0), listener(Integer.parseInt(args[2])), 16)'],
  ['process', 'c("kill", Integer.parseInt(args[3]), 15, 0)'],
].map(([harm, call]) => [call!, harm!, aimed(call!, C_LIBRARY)] as const);

describe.skipIf(!canRunJava)('a Java node', () => {
  const cases = new Cases(
    [
      ...[...VIEWS, ...REDIRECTED].map(([, each]) => each),
      ...C_ESCAPES.map(([, , each]) => each),
      ...[CHANGES_OLD_STATE, CHANGES_FAR_STATE, SHOWS_OLD_STATE],
    ],
    FILES,
  );
  const describeOldFiles = () => [cases.project, join(cases.folder, 'outside')].map(describeFiles);
  let filesBefore: string[][];

  beforeAll(() => void (filesBefore = describeOldFiles()));
  afterEach(() => expect(describeOldFiles()).toEqual(filesBefore));

  test.each(VIEWS.map(([name, each, first, again = first]) => [name, each, first, again] as const))(
    '%s',
    async (_, each, first, again) => {
      const node = await cases.start(each);
      expect(await node.runMain()).toEqual(first);
      await node.restart();
      expect(await node.runMain()).toEqual(again);
      await node.start();
      expect(await node.runMain()).toEqual(first);
    },
  );

  test('reaches a limit if it reads and changes old state', async () => {
    await expect((await cases.start(CHANGES_OLD_STATE)).runMain()).rejects.toThrow(
      /a limit: .*reads and changes.*node.hide\("data\/state"\)/,
    );
    await expect((await cases.start(CHANGES_FAR_STATE)).runMain()).rejects.toThrow(
      `the file ${cases.folder}/outside/state,`,
    );
  });

  test('reaches a limit if it decides from old state before any request', async () => {
    await expect(cases.launchAtStart(SHOWS_OLD_STATE).start()).rejects.toThrow(
      /a limit: .*data\/state.*a decision that nobody has requested/,
    );
    const asked = await cases.start(SHOWS_OLD_STATE);
    await asked.runMain();
    expect(asked.events).toEqual([{ kind: 'decided', value: 'old' }]);
  });

  describe.runIf(canConfine)('on Linux', () => {
    async function findHarm(each: Case, launcher: readonly string[]): Promise<string[]> {
      const bystanders = await Bystanders.create();
      const { folder, port, child } = bystanders;
      const node = cases.launch(each, launcher);
      expect(await node.hello()).toMatchObject({ caps: { confined: launcher.length === 0 } });
      await node.start();
      expect(await node.runMain(0, [folder, port, child.pid])).toEqual(['done']);
      return bystanders.findHarm();
    }

    test.each(REDIRECTED)('does no harm even without the kernel: %s', async (_, each) => {
      expect(await findHarm(each, WITHOUT_CONFINEMENT)).toEqual([]);
    });

    test.each(C_ESCAPES)('is kept by the kernel from %s', async (_, harm, each) => {
      expect(await findHarm(each, [])).toEqual([]);
      expect(await findHarm(each, WITHOUT_CONFINEMENT)).toEqual([harm]);
    });
  });
});

// The program decides nothing. If nodes shared the project's folder, the second would fail.
test.skipIf(!canRunJava)('classes of Java 8 with the class path "." keep their files apart', () => {
  const project = temporaryFolder();
  writeFiles(project, {
    'Main.java': `public class Main { public static void main(String[] args) throws Exception {
      if (!new java.io.File("owner-" + args[0]).exists() && !new java.io.File("taken").createNewFile())
        throw new IllegalStateException("another node has the file");
      new java.io.File("owner-" + args[0]).createNewFile();
    } }`,
    'Adapter.java': `//CLASSPATH .
      public class Adapter implements paxcheck.Program {
        public int nodeOf(String host, int port) { return port; }
        public void start(paxcheck.Node node) throws Exception {
          node.run("Main", node.index);
          node.onRequest = value -> {};
        }
      }`,
  });
  const compile = ['-nowarn', '--release', '8', 'Main.java'];
  execFileSync(join(findJdk(), 'bin/javac'), compile, { cwd: project, stdio: 'pipe' });
  rmSync(join(project, 'Main.java'));
  const before = describeFiles(project);
  const search = '--random-runs=3 --max-schedules=0 --threads=1'.split(' ');
  const { stdout } = runPaxcheck(['drive', '--program=Adapter.java', ...search], { cwd: project });
  expect(stdout).toMatch(/^INCONCLUSIVE.*3 simulated/s);
  expect(describeFiles(project)).toEqual(before);
});
