// All starts share one JVM, but each must look like a process of its own.

import { readdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type Case, Cases } from './cases.js';
import { canRunJava } from './jdk.js';

/** A correct habit, which prints the same for real, and a mistake in it that is still blamed. */
interface Habit extends Case {
  readonly mistake: string;
  readonly error: RegExp;
}

const SERVICE = `
  public interface Service extends Remote { void call() throws RemoteException; }
  static final Service SLOW = () -> pause(3000);`;
const TIMED_SOCKETS = `
  static class Timed extends RMISocketFactory {
    static int limitMs = 1000;
    public Socket createSocket(String host, int port) throws IOException {
      var socket = new Socket(host, port);
      socket.setSoTimeout(limitMs);
      return socket;
    }
    public ServerSocket createServerSocket(int port) throws IOException { return new ServerSocket(port, 0, LOOPBACK); }
  }`;
const NAMED_HANDLER = `
  public static class Named extends Handler {
    public void publish(LogRecord record) { print(record.getLevel(), record.getMessage()); }
    public void flush() {}
    public void close() {}
  }`;

const HABITS: Record<string, Habit> = {
  "RMI's socket factory": {
    members: SERVICE + TIMED_SOCKETS,
    main: `
      System.setProperty("java.rmi.server.hostname", "127.0.0.1");
      RMISocketFactory.setSocketFactory(new Timed());
      var stub = (Service) UnicastRemoteObject.exportObject(SLOW, 0);
      print(stub.equals(RemoteObject.toStub(SLOW)));
      attempt(stub::call);`,
    mistake: 'Timed.limitMs = -1; stub.call();',
    error: /IllegalArgumentException: timeout/,
  },
  'a registry that is opened again': {
    members: TIMED_SOCKETS,
    main: `
      RMISocketFactory.setSocketFactory(new Timed());
      UnicastRemoteObject.unexportObject(LocateRegistry.createRegistry(port), true);
      pause(100);
      attempt(() -> LocateRegistry.createRegistry(port));
      attempt(() -> LocateRegistry.createRegistry(port));`,
    mistake: 'new ServerSocket(port);',
    error: /BindException/,
  },
  'the configuration of logging': {
    members: NAMED_HANDLER,
    main: `
      print(LogManager.getLogManager().getProperty("a.level"), Logger.getGlobal().getLevel());
      String text = "handlers=" + Named.class.getName() + "\\na.level=FINE";
      LogManager.getLogManager().readConfiguration(new ByteArrayInputStream(text.getBytes()));
      Logger.getGlobal().setLevel(Level.OFF);
      pause(5);
      Logger.getLogger("a.b").fine("seen");
      Logger.getLogger("c").fine("unseen");`,
    mistake: 'LogManager.getLogManager().getLogger("never made").info("");',
    error: /NullPointerException/,
  },
  'a configuration file for logging': {
    members: NAMED_HANDLER,
    main: `
      Files.writeString(Path.of("log.properties"), "handlers=" + Named.class.getName());
      System.setProperty("java.util.logging.config.file", "log.properties");
      Logger.getLogger("a").info("seen");`,
    // The file has replaced the default handler.
    mistake: '((ConsoleHandler) Logger.getLogger("").getHandlers()[0]).setLevel(Level.ALL);',
    error: /ClassCastException.*Named/,
  },
  'the system class loader': {
    members: 'static class Own {}',
    main: `
      ClassLoader system = ClassLoader.getSystemClassLoader();
      print(ClassLoader.getSystemResource("Tools.class") != null, system.loadClass(Own.class.getName()) == Own.class);
      print(new URLClassLoader(new URL[0]).getParent() == Own.class.getClassLoader());
      String entry = Path.of(Own.class.getProtectionDomain().getCodeSource().getLocation().toURI()).toString();
      print(System.getProperty("java.class.path").contains(entry));`,
    mistake: 'ClassLoader.getSystemResourceAsStream("missing").read();',
    error: /NullPointerException/,
  },
  'the reader of IO.readln': {
    main: `
      System.setIn(new ByteArrayInputStream("one\\n".getBytes()));
      print(IO.readln(), IO.readln());`,
    mistake: 'IO.readln().trim();',
    error: /NullPointerException/,
  },
  'defaults and registrations': {
    members: `
      public interface CountMBean { int getCount(); }
      public static class Count implements CountMBean { public int getCount() { return 1; } }
      static void register() throws Exception {
        var name = new javax.management.ObjectName("paxos:type=Count");
        java.lang.management.ManagementFactory.getPlatformMBeanServer().registerMBean(new Count(), name);
      }`,
    main: `
      print(Locale.getDefault().equals(Locale.KOREA), TimeZone.getDefault().getID().equals("Asia/Seoul"));
      print(CookieHandler.getDefault(), java.sql.DriverManager.getLoginTimeout(), java.security.Security.getProperty("own"));
      print(Executors.defaultThreadFactory().newThread(() -> {}).getName());
      Locale.setDefault(Locale.KOREA);
      TimeZone.setDefault(TimeZone.getTimeZone("Asia/Seoul"));
      CookieHandler.setDefault(new CookieManager());
      java.sql.DriverManager.setLoginTimeout(3);
      java.security.Security.setProperty("own", "set");
      print(java.security.Security.addProvider(new java.security.Provider("own", "1", "") {}) > 0);
      URL.setURLStreamHandlerFactory(protocol -> null);
      ObjectInputFilter.Config.setSerialFilter(info -> ObjectInputFilter.Status.UNDECIDED);
      register();
      pause(5);
      print(Locale.getDefault());`,
    mistake: 'register();',
    error: /InstanceAlreadyExistsException/,
  },
  "a thread's frames": {
    members: `
      static List<String> methodsOf(Thread thread) {
        return Stream.of(thread.getStackTrace()).map(StackTraceElement::getMethodName).toList();
      }`,
    main: `
      print(methodsOf(Thread.currentThread()).subList(0, 3));
      Thread waiting = new Thread() { public void run() { print(methodsOf(this)); pause(60_000); } };
      print(methodsOf(waiting));
      waiting.start();
      pause(200);
      print(methodsOf(waiting).reversed().subList(0, 2));`,
    mistake: 'print(Thread.currentThread().getStackTrace()[40]);',
    error: /ArrayIndexOutOfBoundsException/,
  },
  "a logger that names its caller's caller": {
    members: `${TIMED_SOCKETS}
      public interface Service extends Remote { void call() throws RemoteException; }
      static final Service LOGGING = () -> findCaller();
      static int depth = 3;
      static String findCaller() { return Thread.currentThread().getStackTrace()[depth].getMethodName(); }`,
    main: `
      Thread thread = new Thread(() -> print(findCaller()));
      thread.start();
      thread.join();
      System.setProperty("java.rmi.server.hostname", "127.0.0.1");
      RMISocketFactory.setSocketFactory(new Timed());
      var stub = (Service) UnicastRemoteObject.exportObject(LOGGING, 0);
      attempt(stub::call);`,
    mistake: 'depth = 99; stub.call();',
    error: /ArrayIndexOutOfBoundsException/,
  },
  'an interrupt of a group of threads': {
    main: `
      var group = new ThreadGroup("workers");
      Thread worker = new Thread(group, () -> pause(60_000));
      worker.start();
      group.interrupt();
      print(worker.join(Duration.ofSeconds(2)), group.activeCount());`,
    mistake: 'worker.start();',
    error: /IllegalThreadStateException/,
  },
  'daemons and the count of threads': {
    main: `
      int count = Thread.activeCount();
      Thread waiting = spawn(() -> pause(60_000));
      print(Thread.currentThread().isDaemon(), waiting.isDaemon(), Thread.activeCount() - count);
      print(Thread.getAllStackTraces().containsKey(waiting), waiting.getThreadGroup().getName());`,
    mistake: 'waiting.setDaemon(true);',
    error: /IllegalThreadStateException/,
  },
  'the end of a ForkJoinPool': {
    main: `
      var pool = new ForkJoinPool(2);
      pool.execute(() -> { pause(500); print("task"); });
      pool.shutdown();
      print(pool.isTerminated(), pool.awaitTermination(1, TimeUnit.MILLISECONDS));
      print(pool.awaitTermination(9, TimeUnit.SECONDS), pool.isTerminated());
      try (var closing = Executors.newWorkStealingPool()) { closing.execute(() -> { pause(50); print("before close"); }); }
      var stopped = new ForkJoinPool();
      stopped.execute(() -> pause(1_000_000));
      pause(200);
      stopped.shutdownNow();
      print(stopped.awaitTermination(9, TimeUnit.SECONDS));
      ForkJoinPool.commonPool().execute(() -> { pause(50); print("common"); });
      print(ForkJoinPool.commonPool().awaitQuiescence(9, TimeUnit.SECONDS));`,
    mistake: 'pool.execute(() -> {});',
    error: /RejectedExecutionException/,
  },
  'a task that submits another while its ForkJoinPool closes': {
    main: `
      var pool = new ForkJoinPool(2);
      var last = CompletableFuture.runAsync(() -> pause(300), pool).thenApplyAsync(_ -> pool.isTerminated(), pool);
      pool.close();
      print(last.join());`,
    mistake: 'last.thenRunAsync(() -> {}, pool).join();',
    error: /RejectedExecutionException/,
  },
  'delayed tasks of a ForkJoinPool': {
    main: `
      new CompletableFuture<>().orTimeout(1, TimeUnit.HOURS);
      print(ForkJoinPool.commonPool().awaitQuiescence(2, TimeUnit.SECONDS));
      var closed = new ForkJoinPool();
      var delayed = closed.schedule(() -> "delayed", 200, TimeUnit.MILLISECONDS);
      closed.shutdown();
      print(delayed.get());
      var stopped = new ForkJoinPool();
      var never = stopped.schedule(() -> print("never"), 1, TimeUnit.HOURS);
      pause(200);
      stopped.shutdownNow();
      attempt(never::get);`,
    mistake: 'stopped.schedule(() -> {}, 1, TimeUnit.SECONDS);',
    error: /RejectedExecutionException/,
  },
  'periodic tasks of a ForkJoinPool': {
    main: `
      var pool = new ForkJoinPool();
      var beats = new CountDownLatch(3);
      var beating = pool.scheduleAtFixedRate(beats::countDown, 0, 100, TimeUnit.MILLISECONDS);
      var words = List.of("one", "two").iterator();
      var failing = pool.scheduleWithFixedDelay(() -> print(words.next()), 10, 10, TimeUnit.MILLISECONDS);
      attempt(failing::get);
      beats.await();
      pool.shutdown();
      attempt(beating::get);`,
    mistake: 'failing.get();',
    error: /NoSuchElementException/,
  },
  'an interrupt in a socket call': {
    members: `
      static void interrupt(Thread.Builder builder, Body call) throws Exception {
        Thread thread = builder.start(() -> { attempt(call); print(Thread.currentThread().isInterrupted()); });
        pause(200);
        thread.interrupt();
        print(thread.join(Duration.ofMillis(500)));
      }`,
    main: `
      var server = new ServerSocket(port, 0, LOOPBACK);
      var socket = new Socket("localhost", port);
      var accepted = server.accept();
      var datagrams = new DatagramSocket(0, LOOPBACK);
      interrupt(Thread.ofPlatform(), () -> new DatagramSocket(0, LOOPBACK).receive(new DatagramPacket(new byte[1], 1)));
      interrupt(Thread.ofVirtual(), () -> socket.getInputStream().read());
      interrupt(Thread.ofVirtual(), server::accept);
      interrupt(Thread.ofVirtual(), () -> datagrams.receive(new DatagramPacket(new byte[1], 1)));
      print(socket.isClosed(), server.isClosed(), datagrams.isClosed());`,
    mistake: 'datagrams.getLocalSocketAddress().toString();',
    error: /NullPointerException/,
  },
  'a lock on a file': {
    members: `
      static java.nio.channels.FileChannel open() throws IOException {
        return new RandomAccessFile("lock", "rw").getChannel();
      }`,
    main: `
      var first = open().lock();
      attempt(open()::tryLock);
      first.channel().close();
      var second = open().tryLock();
      print(first.isValid(), second.isValid());`,
    mistake: 'open().lock(); second.release();',
    error: /OverlappingFileLockException/,
  },
  'its process id': {
    main: `
      var own = ProcessHandle.current();
      var runtime = java.lang.management.ManagementFactory.getRuntimeMXBean();
      print(runtime.getPid() == own.pid(), runtime.getName().startsWith(own + "@"));
      print(ProcessHandle.of(own.pid()).orElseThrow().equals(own), own.isAlive());
      print(Math.abs(System.currentTimeMillis() - runtime.getStartTime() - runtime.getUptime()) < 5000);`,
    mistake: 'ProcessHandle.of(9_999_999).orElseThrow();',
    error: /NoSuchElementException/,
  },
  "a connection from its listener's port": {
    main: `
      var server = new ServerSocket();
      server.setOption(StandardSocketOptions.SO_REUSEPORT, true);
      server.bind(new InetSocketAddress(LOOPBACK, port));
      var peer = new ServerSocket(0, 0, LOOPBACK);
      var socket = new Socket();
      socket.setOption(StandardSocketOptions.SO_REUSEPORT, true);
      socket.bind(server.getLocalSocketAddress());
      socket.connect(peer.getLocalSocketAddress());
      print(peer.accept().getPort() == port);`,
    mistake: 'new Socket(LOOPBACK, peer.getLocalPort(), LOOPBACK, port);',
    error: /BindException/,
  },
  'hundreds of open sockets': {
    main: `
      var sockets = new ArrayList<DatagramSocket>();
      for (int i = 0; i < 500; i++) sockets.add(new DatagramSocket(0, LOOPBACK));
      print(sockets.stream().map(DatagramSocket::getLocalPort).distinct().count());
      sockets.getFirst().send(new DatagramPacket(new byte[1], 1, sockets.getLast().getLocalSocketAddress()));
      attempt(() -> sockets.getLast().receive(new DatagramPacket(new byte[1], 1)));`,
    mistake: 'new DatagramSocket(sockets.getLast().getLocalPort(), LOOPBACK);',
    error: /BindException/,
  },
};

const TWINS = new Map(
  Object.values(HABITS).map((habit) => [habit, { ...habit, main: habit.main + habit.mistake }]),
);

const DAEMON = `
  Thread daemon = new Thread(() -> { pause(2000); print("daemon"); System.exit(0); });
  daemon.setDaemon(true);
  daemon.start();
  print("main");`;

/** The launcher runs these, and they end by themselves. */
const LAUNCHED: Record<string, Case> = {
  'an instance main': { signature: 'void main(String[] args)', main: 'print(args.length);' },
  'a main without parameters': { signature: 'static void main()', main: 'print("ran");' },
  'only a daemon remains': { main: DAEMON },
  'another thread ends later': { main: `${DAEMON} spawn(() -> { pause(50); print("last"); });` },
  'another thread outlives the daemon': { main: `${DAEMON} spawn(() -> pause(9000));` },
  'an idle executor remains': {
    main: `${DAEMON} Executors.newFixedThreadPool(1).execute(() -> {});`,
  },
  'a task of the common pool remains': {
    main: 'CompletableFuture.runAsync(() -> { pause(2000); print("task"); }); print("main");',
  },
  'an exported object remains': {
    members: SERVICE + TIMED_SOCKETS,
    main: `${DAEMON} RMISocketFactory.setSocketFactory(new Timed()); UnicastRemoteObject.exportObject(SLOW, 0);`,
  },
  'only a registry remains': {
    members: TIMED_SOCKETS,
    main: `${DAEMON} RMISocketFactory.setSocketFactory(new Timed()); LocateRegistry.createRegistry(port);`,
  },
  'a shutdown hook that waits for the common pool': {
    main: `
      Runtime.getRuntime().addShutdownHook(new Thread(() -> print(ForkJoinPool.commonPool().awaitQuiescence(2, TimeUnit.SECONDS))));
      CompletableFuture.runAsync(() -> pause(200));`,
  },
  'a shutdown hook': {
    main: `${DAEMON} Runtime.getRuntime().addShutdownHook(new Thread(() -> { pause(5); print("hook"); }));`,
  },
};

const CLOSES_AT_EXIT: Case = {
  main: `
    var server = new ServerSocket(port);
    var pool = Executors.newCachedThreadPool();
    spawn(server::accept);
    spawn(() -> { pause(50); pool.execute(() -> {}); });
    Runtime.getRuntime().addShutdownHook(new Thread(() -> {
      pool.shutdown();
      attempt(server::close);
      pause(100);
      if (args.length > 1) pool.execute(() -> {});
    }));
    System.exit(0);`,
};

const LEAVES_NOTHING: Case = {
  main: `
    try (var server = new ServerSocket(port); var socket = new Socket("localhost", port)) {
      server.accept().close();
    }
    print("ran");`,
};

const WATCHED: Case = {
  before: 'node.onPrint = node::decided;',
  main: 'print("chosen"); System.exit(0);',
};
const READS_CLOCK: Case = { main: 'print(System.nanoTime());' };

const FALLS_BACK: Case = {
  members: `
    static class Codec {
      static String kind = "native";
      static { try { System.loadLibrary("missing"); } catch (UnsatisfiedLinkError error) { kind = "plain"; } }
    }`,
  main: 'print(Codec.kind); pause(5); Integer.parseInt(Codec.kind);',
};

const DRAWS: Case = {
  main: `
    print(new SplittableRandom().nextLong());
    print(java.util.random.RandomGenerator.getDefault().nextLong());
    java.util.random.RandomGeneratorFactory.all().map(factory -> factory.name()).sorted()
        .forEach(name -> print(name, java.util.random.RandomGenerator.of(name).nextLong()));
    print(StrictMath.random());
    print(Arrays.toString(java.security.SecureRandom.getSeed(8)));
    byte[] bytes = new byte[8];
    var parameters = java.security.DrbgParameters.nextBytes(128, false, null);
    java.security.SecureRandom.getInstance("DRBG").nextBytes(bytes, parameters);
    print(Arrays.toString(bytes));
    print(new DataInputStream(new FileInputStream("/dev/./urandom")).readLong());
    print(new RandomAccessFile("/dev/random", "r").readLong());
    print(Arrays.toString(Files.newInputStream(Path.of("/dev/urandom")).readNBytes(8)));
    var device = new FileInputStream("/dev/urandom");
    print(device.read(), device.read(), device.read(), device.read());
    print(ProcessHandle.current().pid());
    print(java.lang.management.ManagementFactory.getRuntimeMXBean().getName());`,
};

const READS_OTHER_CLOCKS: Case = {
  main: `
    var runtime = java.lang.management.ManagementFactory.getRuntimeMXBean();
    print(InstantSource.system().instant(), InstantSource.system().millis());
    print(runtime.getStartTime(), runtime.getUptime(), ProcessHandle.current().info().startInstant());`,
};

const LOGS_TO_DEVICE: Case = {
  before: 'node.onPrint = node::decided;',
  main: `
    try (var log = new FileWriter(args[1], true)) { log.write("stream\\n"); }
    Files.writeString(Path.of(args[1]), "channel\\n");
    new File(args[1]).setLastModified(0);`,
};

const LOGS_TO_LINK: Case = {
  main: `
    try (var log = new FileWriter(args[1], true)) { log.write("stream\\n"); }
    Files.writeString(Path.of(args[1]), "channel\\n");`,
};

const SHARES_MEMORY: Case = {
  main: `
    var file = Path.of("/dev/shm/paxcheck-state");
    print(Files.exists(file));
    Files.createDirectories(file.getParent());
    Files.writeString(file, "vote");`,
};

/** The adapter and then the program call a server that keeps its connections open. */
const CALLS_ITSELF: Case = {
  members: `
    static void call(String path) throws IOException {
      System.setProperty("http.keepAlive", "true");
      try (var body = URI.create("http://localhost:8000/" + path).toURL().openStream()) { body.readAllBytes(); }
    }
    static void serve(Socket peer) throws IOException {
      for (var lines = new Scanner(peer.getInputStream()); lines.hasNextLine(); )
        if (lines.nextLine().isEmpty())
          peer.getOutputStream().write("HTTP/1.1 200 OK\\r\\nContent-Length: 1\\r\\n\\r\\nx".getBytes());
    }`,
  before: `
    var server = new ServerSocket(8000);
    spawn(() -> { while (true) { var peer = server.accept(); spawn(() -> serve(peer)); } });
    call("adapter");`,
  main: 'call("program");',
};

/** The JDK reads the files of MIME types as it initializes this class. */
const INITIALIZES_AT_END: Case = {
  main: `
    if (args.length == 1) try { pause(60_000); } finally { Class.forName("sun.net.www.MimeTable$DefaultInstanceHolder"); }
    print(URLConnection.guessContentTypeFromName("a.html"));`,
};

/** For real too, this property makes the JDK's class fail. */
const BREAKS_JDK: Case = {
  main: `
    if (args.length > 1) System.setProperty("java.time.zone.DefaultZoneRulesProvider", "Missing");
    try { print(ZoneId.getAvailableZoneIds().contains("Asia/Seoul")); }
    catch (Error error) { if (args.length == 1) throw error; }`,
};

describe.skipIf(!canRunJava)('a start of a Java node', () => {
  const cases = new Cases([
    ...Object.values(HABITS),
    ...TWINS.values(),
    ...Object.values(LAUNCHED),
    ...[CLOSES_AT_EXIT, LEAVES_NOTHING, WATCHED, READS_CLOCK, INITIALIZES_AT_END, BREAKS_JDK],
    ...[
      FALLS_BACK,
      DRAWS,
      READS_OTHER_CLOCKS,
      LOGS_TO_DEVICE,
      LOGS_TO_LINK,
      SHARES_MEMORY,
      CALLS_ITSELF,
    ],
  ]);

  describe.each(Object.entries(HABITS))('with %s', (_, habit) => {
    test('prints as for real, also after a crash and in a later run', async () => {
      const real = await cases.runForReal(habit);
      const node = await cases.start(habit);
      const first = await node.runMain();
      await node.restart();
      const printed = [first, await node.runMain(), await (await cases.start(habit)).runMain()];
      expect(real).not.toEqual([]);
      expect(printed).toEqual([real, real, real]);
    });

    test('is still blamed for a mistake that fails for real', async () => {
      const twin = TWINS.get(habit)!;
      await expect(cases.runForReal(twin)).rejects.toThrow(habit.error);
      const node = await cases.start(twin);
      await node.runMain();
      expect(node.uncaught.take()).toEqual([expect.stringMatching(habit.error)]);
    });
  });

  test.each(Object.entries(LAUNCHED))('begins and ends as for real: %s', async (_, each) => {
    const printed = await cases.launchAtStart(each).start();
    const real = await cases.runForReal(each, true);
    expect(printed.filter((line) => !/^(paxcheck:|Picked up) /.test(line))).toEqual(real);
  });

  test('does not end with a script that a request has run', async () => {
    const node = await cases.start(LAUNCHED['only a daemon remains']!);
    expect(await node.runMain()).toContain('daemon');
  });

  test('does not end with a main that has closed its sockets', async () => {
    const node = cases.launchAtStart(LEAVES_NOTHING);
    await node.start();
    expect(await node.runMain()).toEqual(['ran']);
  });

  test('is not blamed for the threads that its shutdown hook cuts off', async () => {
    const node = await cases.start(CLOSES_AT_EXIT);
    expect(await node.runMain()).toContain('ok');
    expect(node.uncaught.take()).toEqual([]);
  });

  test('is blamed for a mistake of the shutdown hook itself', async () => {
    const node = await cases.start(CLOSES_AT_EXIT);
    await node.runMain(undefined, ['mistake']);
    expect(node.uncaught.take()).toEqual([expect.stringMatching(/RejectedExecutionException/)]);
  });

  test('shows the adapter what it prints just before it exits', async () => {
    const node = await cases.start(WATCHED);
    await node.runMain();
    expect(node.events).toEqual([{ kind: 'decided', value: 'chosen' }]);
  });

  test('never reads the same nanoTime as an earlier one', async () => {
    const node = await cases.start(READS_CLOCK);
    const [first] = await node.runMain(0);
    await node.restart();
    expect(Number((await node.runMain(0))[0])).toBeGreaterThan(Number(first));
  });

  test('goes on without a native library, and is blamed for a later mistake', async () => {
    const node = await cases.start(FALLS_BACK);
    expect(await node.runMain(0)).toEqual([expect.stringContaining('is not loaded'), 'plain']);
    expect(node.uncaught.take()).toEqual([]);
    await node.wait(100);
    expect(node.uncaught.take()).toEqual([expect.stringMatching(/NumberFormatException/)]);
  });

  test('may run two programs that lock one file', async () => {
    const node = await cases.start(HABITS['a lock on a file']!);
    await node.runMain();
    expect(await node.runMain()).toEqual(['ok', 'false true']);
  });

  test('draws the same with the same seed, but not with another or after a restart', async () => {
    const node = await cases.start(DRAWS);
    const first = await node.runMain(0);
    expect(node.uncaught.take()).toEqual([]);
    await node.restart();
    const restarted = await node.runMain(0);
    await node.start(2);
    const others = [...restarted, ...(await node.runMain(0))];
    expect(others.filter((line) => first.includes(line))).toEqual([]);
    await node.start(1);
    expect(await node.runMain(0)).toEqual(first);
  });

  test('reads no real time from any clock', async () => {
    const read = async () => (await cases.start(READS_OTHER_CLOCKS)).runMain(0);
    const first = await read();
    expect(first).toEqual([expect.stringMatching(/^2023-/), expect.stringMatching(/\[2023-/)]);
    expect(await read()).toEqual(first);
  });

  test.each([
    ['/dev/null', []],
    ['/dev/urandom', []],
    ['/dev/stdout', ['stream', 'channel']],
    ['/dev/stderr', ['stream', 'channel']],
    ['/proc/self/fd/1', ['stream', 'channel']],
  ])('may log to %s', async (device, shown) => {
    const node = await cases.start(LOGS_TO_DEVICE);
    expect(await node.runMain(0, [device])).toEqual(shown);
    expect(node.events).toEqual(shown.map((value) => ({ kind: 'decided', value })));
  });

  test.each(['null', 'stdout'])('stores nothing in a link to /dev/%s', async (device) => {
    const name = `${device}.log`;
    symlinkSync(`/dev/${device}`, join(cases.folder, name));
    const node = await cases.start(LOGS_TO_LINK);
    expect(await node.runMain(0, [join(cases.folder, name)])).toEqual([]);
    const entries = readdirSync(cases.folder, { recursive: true, withFileTypes: true });
    expect(entries.filter((entry) => entry.name === name && entry.isFile())).toEqual([]);
  });

  test('has its own files in /dev/shm', async () => {
    const node = await cases.start(SHARES_MEMORY);
    expect([await node.runMain(0), await node.runMain(0)]).toEqual([['false'], ['true']]);
    expect(await (await cases.start(SHARES_MEMORY)).runMain(0)).toEqual(['false']);
  });

  test("does not reuse the adapter's HTTP connection", async () => {
    cases.endJvm();
    const node = await cases.start(CALLS_ITSELF);
    await node.runMain(0);
    const requests = node.sent.map(({ text }) => text).filter((text) => text.includes('GET'));
    expect(requests).toEqual([expect.stringContaining('/program')]);
  });

  test('finds a class whole that the JDK initialized as an earlier run ended', async () => {
    cases.endJvm();
    await (await cases.start(INITIALIZES_AT_END)).runMain(0);
    const node = await cases.start(INITIALIZES_AT_END);
    expect(await node.runMain(0, ['at once'])).toEqual(['text/html']);
  });

  test('is not blamed for a class of the JDK that another start has broken', async () => {
    cases.endJvm();
    const node = await cases.start(BREAKS_JDK);
    await node.runMain(0, ['break']);
    await node.restart();
    await expect(node.runMain()).rejects.toThrow(/a limit: .*has failed in another start/);
    await expect(node.start()).rejects.toThrow(/An earlier run has broken a class of the JDK/);
    cases.endJvm();
  });
});
