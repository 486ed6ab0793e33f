// What blames a Java program, what a lost call explains, and what is a limit of the layer.

import { describe, expect, test } from 'vitest';
import { type Case, Cases } from './cases.js';
import { canRunJava } from './jdk.js';

const READ_FROM_CLOSED = `
  var server = new ServerSocket(port);
  var socket = new Socket("localhost", port);
  server.accept().close();`;
const SERVICE =
  'public interface Service extends Remote { void call(Object value) throws RemoteException; }';
const calling = (body: string, value = 'null'): Case => ({
  members: SERVICE,
  main: `Service service = value -> { ${body} };
    ((Service) UnicastRemoteObject.exportObject(service, 0)).call(${value});`,
});

const TIME_OUT = 'new CountDownLatch(1).await(1, TimeUnit.SECONDS);';
const SELECT = 'Selector.open().select(10);';
const REFUSED = 'attempt(() -> new Socket("localhost", port));';

/** `main` runs for a request. `inThread` leaves that. */
const withOwn = (base: string, main: string): Case => ({
  members: `static class Own extends ${base} {}`,
  main,
});
const inThread = (body: string): string => `spawn(() -> { ${body} });`;

const BLAMED: [string, Case, RegExp][] = [
  [
    'an exception in main, with the frames of the program alone',
    { main: 'List.of().get(0);' },
    /^java.lang.ArrayIndexOutOfBoundsException.*\n {2}at Case0.main\(Case0.java:3\)(\n {2}at Adapter.*)*$/,
  ],
  ['a failed assertion', { main: 'assert port == 0 : "why";' }, /^java.lang.AssertionError: why/],
  ['an exception in a thread', { main: 'spawn(() -> Integer.parseInt("x"));' }, /NumberFormat/],
  [
    'an exception in a virtual thread',
    { main: 'Thread.startVirtualThread(() -> Integer.parseInt("x"));' },
    /NumberFormat/,
  ],
  [
    "an exception in an executor's thread",
    { main: 'Executors.newCachedThreadPool().execute(() -> Integer.parseInt("x"));' },
    /NumberFormat/,
  ],
  ['endless recursion', { main: 'main(args);' }, /^java.lang.StackOverflowError/],
  ['an IOException without a lost call', { main: 'throw new IOException("own");' }, /own/],
  [
    'a missing file, even after a lost call',
    { main: 'attempt(() -> new Socket("localhost", port)); new FileReader("missing");' },
    /FileNotFoundException: .*missing/,
  ],
  [
    'a bug in handling the end of a connection',
    {
      main: `${READ_FROM_CLOSED} new BufferedReader(new InputStreamReader(socket.getInputStream())).readLine().trim();`,
    },
    /NullPointerException/,
  ],
  [
    'a Scanner that runs out of words, after another has lost its peer',
    {
      main: `${READ_FROM_CLOSED} new Scanner(socket.getInputStream()).hasNext(); new Scanner("").next();`,
    },
    /NoSuchElementException/,
  ],
  [
    'an empty list, after a Scanner has lost its peer',
    {
      main: `${READ_FROM_CLOSED} new Scanner(socket.getInputStream()).hasNext(); new ArrayList<>().getFirst();`,
    },
    /NoSuchElementException/,
  ],
  [
    'a cancelled future without a lost call',
    { main: 'var future = new CompletableFuture<>(); future.cancel(true); future.join();' },
    /CancellationException/,
  ],
  ['a bug in a remote method', calling('Integer.parseInt("x");'), /NumberFormat/],
  [
    'a failed assertion in a remote method',
    calling('assert false : "why";'),
    /AssertionError: why/,
  ],
  ['an argument that cannot be sent', calling('', 'new Object()'), /NotSerializableException/],
  [
    'an exit with an error',
    { main: 'print("no quorum"); System.exit(3);' },
    /^the program exits with status 3 after printing: no quorum\n {2}at Case\d+.main/,
  ],
  ...['RuntimeException', 'IOException', 'RemoteException'].map((base): [string, Case, RegExp] => [
    `its own ${base} after a timeout, and another thread's lost call`,
    withOwn(base, REFUSED + inThread(`${TIME_OUT} throw new Own();`)),
    /\$Own\n {2}at Case\d+/,
  ]),
  [
    'its own exception in a request that has lost nothing',
    withOwn('Exception', 'throw new Own();'),
    /Own/,
  ],
  [
    'its own Error in a request, after a timeout',
    withOwn('Error', `${TIME_OUT} throw new Own();`),
    /Own/,
  ],
  [
    'its own unchecked exception in a request, after a timeout',
    withOwn('RuntimeException', `${TIME_OUT} throw new Own();`),
    /Own/,
  ],
  [
    'a halt with an error',
    { main: `${TIME_OUT} Runtime.getRuntime().halt(134);` },
    /^the program exits with status 134.*\n {2}at Case\d+.main/,
  ],
  [
    'an error after an idle selection',
    { main: `${SELECT} throw new IOException("bad state");` },
    /bad state/,
  ],
  [
    'a missing file with a timeout in its name',
    { main: `${SELECT} new FileReader("timeout");` },
    /FileNotFound/,
  ],
  ['a timeout that never happened', { main: 'throw new IOException("timed out");' }, /timed out/],
];

const SPARED: Record<string, Case> = {
  'its own exception in a request, after a timeout': withOwn(
    'Exception',
    `${TIME_OUT} throw new Own();`,
  ),
  'its own kind of SocketException': withOwn(
    'SocketException',
    REFUSED + inThread('throw new Own();'),
  ),
  'its own IOException in a thread that was refused': withOwn(
    'IOException',
    inThread(`${REFUSED} throw new Own();`),
  ),
  "its own IOException at a connection's end, which a future passes on": withOwn(
    'IOException',
    READ_FROM_CLOSED +
      inThread(`Executors.newCachedThreadPool().submit(() -> {
        if (socket.getInputStream().read() < 0) throw new Own();
        return null;
      }).get();`),
  ),
  "its own RemoteException as a peer's reply": {
    members: `${SERVICE} static class Own extends RemoteException {}`,
    main: inThread(calling('throw new Own();').main),
  },
  'a refused connection': { main: 'new Socket("localhost", port);' },
  'an address at which nobody listens': { main: 'new Socket("localhost", 1);' },
  'the end of a connection, as the cause of another exception': {
    main: `${READ_FROM_CLOSED} spawn(() -> new ObjectInputStream(socket.getInputStream()));`,
  },
  "a Scanner's line from a lost peer": {
    main: `${READ_FROM_CLOSED} new Scanner(socket.getInputStream()).nextLine();`,
  },
  "a Scanner's number after a timeout, which a future passes on": {
    main: `
      var server = new ServerSocket(port);
      var socket = new Socket("localhost", port);
      socket.setSoTimeout(100);
      Executors.newCachedThreadPool().submit(() -> new Scanner(socket.getInputStream()).nextInt()).get();`,
  },
  'a call that invokeAll has cancelled': {
    main: `
      Callable<Integer> call = () -> new SynchronousQueue<Integer>().take();
      Executors.newCachedThreadPool().invokeAll(List.of(call), 1, TimeUnit.SECONDS).getFirst().get();`,
  },
  'a timeout': { main: 'new CompletableFuture<>().get(1, TimeUnit.SECONDS);' },
  'a registry that has not started': { main: 'Naming.lookup("//localhost:" + port + "/peer");' },
  'a timeout that an event loop has noticed': {
    main: `${SELECT} throw new IOException("timed out");`,
  },
  'a step that loads classes for longer than the watchdog waits': {
    main: `
      var machine = (com.sun.management.OperatingSystemMXBean) java.lang.management.ManagementFactory.getOperatingSystemMXBean();
      for (long end = machine.getProcessCpuTime() + 8_000_000_000L, i = 0; machine.getProcessCpuTime() < end; i++) {
        LongStream.iterate(0, next -> next + 1).limit(3_000_000).sum();
        java.lang.reflect.Proxy.newProxyInstance(new URLClassLoader(new URL[0]), new Class<?>[0], (a, b, c) -> null);
      }`,
  },
  "a peer's own lost call": calling('throw new RemoteException();'),
  'an exception that a future keeps': {
    main: 'Executors.newCachedThreadPool().submit(() -> Integer.parseInt("x"));',
  },
  'an exception that its own handler takes': {
    main: 'Thread.setDefaultUncaughtExceptionHandler((t, e) -> print("taken")); spawn(() -> Integer.parseInt("x"));',
  },
};

const LIMITS: [string, Case, RegExp][] = [
  [
    'an asynchronous channel',
    { main: 'AsynchronousSocketChannel.open();' },
    /asynchronous channels/,
  ],
  ['a Unix socket', { main: 'SocketChannel.open(StandardProtocolFamily.UNIX);' }, /Use TCP/],
  [
    'TLS on a channel',
    {
      main: `var server = new ServerSocket(port);
        var request = HttpRequest.newBuilder(URI.create("https://localhost:" + port)).build();
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.discarding());`,
    },
    /TLS\. Turn it off/,
  ],
  [
    'a subprocess, even if the program catches the error',
    {
      main: 'try { Runtime.getRuntime().exec(new String[] {"true"}); } catch (Throwable error) {}',
    },
    /a subprocess.*\n {2}at Case\d+.main/,
  ],
  ['its own sockets', { main: 'Socket.setSocketImplFactory(() -> null);' }, /own implementation/],
  ['a native library', { main: 'System.loadLibrary("missing");' }, /a native library/],
  [
    'a native library that a class needs, although its first error is caught',
    {
      members: 'static class Codec { static { System.loadLibrary("missing"); } }',
      main: 'try { new Codec(); } catch (LinkageError error) {} pause(5); new Codec();',
    },
    /a native library/,
  ],
  [
    'an exit for lack of a native library',
    { main: 'try { System.loadLibrary("missing"); } catch (LinkageError e) { System.exit(1); }' },
    /a native library/,
  ],
  [
    'a native method',
    { members: 'static native void compress();', main: 'compress();' },
    /a native library/,
  ],
  ['standard input as a file', { main: 'new FileReader("/dev/stdin");' }, /System\.in/],
  [
    'a second listener on a shared port',
    {
      main: `for (int i = 0; i < 2; i++) {
        var server = new ServerSocket();
        server.setOption(StandardSocketOptions.SO_REUSEPORT, true);
        server.bind(new InetSocketAddress(port));
      }`,
    },
    /two listeners on the port 8000/,
  ],
  ['a link', { main: 'Files.createSymbolicLink(Path.of("a"), Path.of("b"));' }, /a link/],
  [
    'an unknown address',
    { main: 'new Socket("localhost", 9);' },
    /localhost:9, for which `nodeOf`/,
  ],
  [
    'a sleep in a static initializer',
    { members: 'static { pause(10); }', main: '' },
    /a wait inside a static initializer/,
  ],
  [
    'Object.wait in a static initializer',
    {
      members:
        'static { Object lock = new Object(); synchronized (lock) { attempt(lock::wait); } }',
      main: '',
    },
    /waits outside the simulation.*\n.*\n.*<clinit>/,
  ],
  [
    'threads that never all wait',
    {
      main: 'var queue = new SynchronousQueue<Integer>(); spawn(() -> { for (;;) queue.take(); }); for (;;) queue.put(1);',
    },
    /keep each other busy/,
  ],
  [
    'endless computation',
    { main: 'LongStream.iterate(0, i -> i + 1).sum();' },
    /computes for seconds.*\n {2}at Case\d+/,
  ],
];

const EXITS: Case = {
  main: `
    spawn(() -> { pause(5); print("a thread goes on"); });
    try { System.exit(0); } finally { print("finally"); }`,
};
const CRASHES: Case = {
  main: 'try { print("waits"); pause(60_000); } finally { print("finally"); }',
};
const LOOKS_UP = SPARED['a registry that has not started']!;

describe.skipIf(!canRunJava)('a Java node', () => {
  const cases = new Cases([
    ...[...BLAMED, ...LIMITS].map(([, each]) => each),
    ...Object.values(SPARED),
    EXITS,
    CRASHES,
  ]);

  test.each(BLAMED)('is blamed for %s', async (_, each, message) => {
    const node = await cases.start(each);
    await node.runMain();
    expect(node.uncaught.take()).toEqual([expect.stringMatching(message)]);
  });

  test.each(Object.entries(SPARED))('is not blamed for %s', async (_, each) => {
    const node = await cases.start(each);
    await node.runMain();
    expect(node.uncaught.take()).toEqual([]);
  });

  test('is not blamed for a registry that is missing at its first start', async () => {
    const node = cases.launchAtStart(LOOKS_UP);
    await node.start();
    expect(node.uncaught.take()).toEqual([]);
  });

  test.each(LIMITS)('reaches a limit at %s', async (_, each, advice) => {
    const result = (await cases.start(each)).runMain();
    await expect(result).rejects.toThrow(new RegExp(`a limit: .*${advice.source}`));
    cases.endJvm();
  });

  test('ends at System.exit, and starts again', async () => {
    const node = await cases.start(EXITS);
    const notice = ['paxcheck: the program has exited with 0.'];
    expect([await node.runMain(), await node.runMain()]).toEqual([notice, []]);
    await node.restart();
    expect(await node.runMain()).toEqual(notice);
  });

  test('runs no finally block at a crash, and shows none at the end of its run', async () => {
    const node = await cases.start(CRASHES);
    expect([await node.runMain(), await node.restart(), await node.start()]).toEqual([
      ['waits'],
      [],
      [],
    ]);
  });
});
