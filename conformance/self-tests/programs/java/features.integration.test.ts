// All starts share one JVM, so each case also runs after a crash in its middle, and in a later run.

import { describe, expect, test } from 'vitest';
import { type Case, Cases } from './cases.js';
import { canRunJava } from './jdk.js';

/** Each of these prints the same for real and on the layer. */
const DEFINED: Record<string, Case> = {
  'threads that contend for a monitor': {
    main: `
      Object lock = new Object();
      int[] count = {0};
      var threads = Stream.generate(() -> spawn(() -> {
        synchronized (lock) { int seen = count[0]; pause(5); count[0] = seen + 1; }
      })).limit(8).toList();
      for (Thread thread : threads) thread.join();
      print(count[0]);`,
  },
  'monitors that all starts share': {
    main: `
      for (Object lock : List.of(0, true, "lock", String.class, TimeUnit.DAYS))
        synchronized (lock) { spawn(() -> { synchronized (lock) { lock.notify(); } }); lock.wait(); }
      synchronized ("lock") { pause(5); print("held"); }`,
  },
  'a subclass of Thread': {
    main: `
      var started = new CountDownLatch(1);
      Thread thread = new Thread("worker") {
        public void run() {
          print(currentThread() == this, getName());
          started.countDown();
          pause(60_000);
          print(isInterrupted());
        }
      };
      print(thread.getState());
      thread.start();
      started.await();
      pause(5);
      thread.interrupt();
      thread.join();
      print(thread.getState(), thread.isAlive());
      attempt(thread::start);`,
  },
  'a Timer': {
    main: `
      var done = new CountDownLatch(3);
      var timer = new Timer();
      timer.scheduleAtFixedRate(new TimerTask() { public void run() { done.countDown(); } }, 10, 10);
      done.await();
      timer.cancel();
      print("done");`,
  },
  executors: {
    main: `
      var pool = Executors.newScheduledThreadPool(2);
      print(pool.schedule(() -> "late", 20, TimeUnit.MILLISECONDS).get());
      pool.submit(() -> pause(1_000_000));
      pause(1);
      pool.shutdownNow();
      print(pool.awaitTermination(9, TimeUnit.SECONDS));
      print(Executors.newVirtualThreadPerTaskExecutor().submit(() -> { pause(5); return 1; }).get());`,
  },
  'futures and parallel streams': {
    main: `
      print(CompletableFuture.supplyAsync(() -> { pause(5); return 1; }).thenApplyAsync(x -> x + 1).join());
      print(new CompletableFuture<>().completeOnTimeout("late", 20, TimeUnit.MILLISECONDS).join());
      print(IntStream.range(0, 100).parallel().sum());`,
  },
  'locks and queues': {
    main: `
      var lock = new ReentrantReadWriteLock();
      lock.writeLock().lock();
      var queue = new SynchronousQueue<Boolean>();
      spawn(() -> queue.put(lock.readLock().tryLock(20, TimeUnit.MILLISECONDS)));
      print(queue.take());`,
  },
  'loops that poll a flag or the clock': {
    members: 'static volatile boolean isReady;',
    main: `
      spawn(() -> { pause(30); isReady = true; });
      while (!isReady) Thread.onSpinWait();
      long end = System.currentTimeMillis() + 50;
      while (System.currentTimeMillis() < end) Thread.yield();
      print("done");`,
  },
  'a long loop that computes': {
    main: 'long sum = 0; for (long left = 300_000; left > 0; ) sum += left--; print(sum);',
  },
  'a long loop in a static initializer': {
    members: 'static long sum; static { while (sum < 500_000) sum += 1; }',
    main: 'print(sum);',
  },
  'static fields and system properties': {
    members: 'static int count;',
    main: `
      print(++count, System.getProperty("mode"));
      System.setProperty("mode", "set");
      System.setOut(new PrintStream(OutputStream.nullOutputStream()));
      pause(5);
      print("unseen");`,
  },
  'thread-local values': {
    main: `
      var own = ThreadLocal.withInitial(() -> "fresh");
      var inherited = new InheritableThreadLocal<String>();
      own.set("main");
      inherited.set("main");
      spawn(() -> print(own.get(), inherited.get())).join();`,
  },
  loggers: {
    main: `
      Logger.getLogger("").removeHandler(Logger.getLogger("").getHandlers()[0]);
      Logger log = Logger.getLogger("a.b");
      print(log.getHandlers().length, log.getLevel(), log.isLoggable(Level.FINE));
      log.addHandler(new StreamHandler() {
        public void publish(LogRecord record) { print(record.getLevel(), record.getMessage()); }
      });
      log.setLevel(Level.FINE);
      pause(5);
      log.fine("seen");
      log.finer("unseen");`,
  },
  "a logger's file": {
    main: `
      Logger log = Logger.getLogger("x");
      log.setUseParentHandlers(false);
      log.addHandler(new FileHandler("node.log"));
      pause(5);
      log.info("hello");
      print(Files.readString(Path.of("node.log")).contains("hello"), new File("node.log.1").exists());`,
  },
  'files of java.io': {
    main: `
      new File("data/a").mkdirs();
      try (var file = new RandomAccessFile(new File("data/a/x").getAbsolutePath(), "rw")) {
        file.getChannel().lock();
        file.writeBytes("one");
        pause(5);
        file.getFD().sync();
      }
      print(new File("data/a/x").renameTo(new File("data/a/y")), new File("data/a").delete());
      print(new Scanner(new File("data/a/y").getCanonicalFile()).next(), new File("data/a/y").length());
      try (var all = Files.walk(Path.of("data"))) { print(all.toList()); }
      attempt(() -> new FileReader("data/a/x"));`,
  },
  "a socket's timeout and options": {
    main: `
      try (var server = new ServerSocket(port, 0, LOOPBACK); var client = new Socket("localhost", port)) {
        client.setSoTimeout(20);
        client.setTcpNoDelay(true);
        client.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        print(client.getTcpNoDelay(), client.getSoLinger(), client.getKeepAlive());
        print(client.getOption(StandardSocketOptions.TCP_NODELAY), server.accept().getInetAddress().getHostAddress());
        attempt(() -> client.getInputStream().read());
      }`,
  },
  'object streams in both directions': {
    members: 'record Vote(int ballot, List<String> values) implements Serializable {}',
    main: `
      var server = new ServerSocket(port, 0, LOOPBACK);
      spawn(() -> {
        Socket socket = server.accept();
        var out = new ObjectOutputStream(socket.getOutputStream());
        out.writeObject(new ObjectInputStream(socket.getInputStream()).readObject());
        socket.close();
      });
      var socket = new Socket("localhost", port);
      var in = new ObjectInputStream(socket.getInputStream());
      pause(5);
      new ObjectOutputStream(socket.getOutputStream()).writeObject(new Vote(1, List.of("x")));
      print(in.readObject());
      attempt(in::readObject);`,
  },
  "a packet's length": {
    main: `
      var socket = new DatagramSocket(port, LOOPBACK);
      var packet = new DatagramPacket(new byte[9], 2, 4);
      for (String text : List.of("a", "abcdef", "set", "abc")) {
        if (text.equals("set")) packet.setLength(2);
        socket.send(new DatagramPacket(text.getBytes(), text.length(), LOOPBACK, port));
        socket.receive(packet);
        print(new String(packet.getData(), packet.getOffset(), packet.getLength()), packet.getPort() == port);
      }`,
  },
  HttpURLConnection: {
    main: `
      var server = new ServerSocket(port, 0, LOOPBACK);
      spawn(() -> {
        for (;;) try (Socket socket = server.accept()) {
          var lines = new Scanner(socket.getInputStream());
          String first = lines.nextLine();
          while (!lines.nextLine().isEmpty()) {}
          pause(5);
          String head = "HTTP/1.1 200 OK\\r\\nContent-Length: " + first.length() + "\\r\\n\\r\\n";
          socket.getOutputStream().write((head + first).getBytes());
        }
      });
      for (String path : List.of("/a", "/b")) {
        var call = (HttpURLConnection) URI.create("http://localhost:" + port + path).toURL().openConnection();
        print(call.getResponseCode(), new String(call.getInputStream().readAllBytes()));
      }`,
  },
  RMI: {
    members: `
      public interface Service extends Remote { Object call(String what, Service back, List<Integer> list) throws Exception; }
      static class Server extends UnicastRemoteObject implements Service {
        Server() throws RemoteException {}
        public Object call(String what, Service back, List<Integer> list) throws Exception {
          pause(5);
          return switch (what) {
            case "add" -> list.add(1) ? list : null;
            case "back" -> back.call("add", null, list);
            case "host" -> getClientHost();
            case "remote" -> throw new RemoteException();
            case "missing" -> throw new NoSuchObjectException("of another call");
            case "unsendable" -> new Object();
            default -> throw new IllegalStateException();
          };
        }
      }`,
    main: `
      String url = "//localhost:" + port + "/service";
      attempt(() -> Naming.lookup(url));
      LocateRegistry.createRegistry(port);
      attempt(() -> Naming.lookup(url));
      var server = new Server();
      Naming.bind(url, server);
      attempt(() -> Naming.bind(url, server));
      var stub = (Service) Naming.lookup(url);
      var list = new ArrayList<Integer>();
      print(stub.call("add", null, list), stub.call("back", new Server(), list), list, stub.equals(Naming.lookup(url)));
      print(stub.call("host", null, null));
      for (String what : List.of("remote", "missing", "unsendable", "other")) attempt(() -> stub.call(what, null, null));
      attempt(() -> stub.call("add", null, new ArrayList<>(list).subList(0, 0)));
      UnicastRemoteObject.unexportObject(server, true);
      attempt(() -> stub.call("add", null, list));`,
  },
};

/** Java leaves open what these print, but a replay needs the same again. */
const REPEATED: Record<string, Case> = {
  'the order of waking threads': {
    main: `
      Object lock = new Object();
      for (int i : List.of(1, 2, 3, 4, 5)) spawn(() -> { synchronized (lock) { lock.wait(); print(i); } });
      pause(1);
      synchronized (lock) { lock.notifyAll(); }`,
  },
  'random numbers': {
    main: `
      print(new Random().nextInt(), Math.random(), ThreadLocalRandom.current().nextInt());
      print(UUID.randomUUID(), Thread.currentThread().threadId());`,
  },
  clocks: {
    main: `
      java.util.function.LongSupplier millis = System::currentTimeMillis, nanos = System::nanoTime;
      print(millis.getAsLong(), nanos.getAsLong(), new Date().getTime(), Instant.now());`,
  },
  'the order of sets': {
    members: 'enum Color { RED, GREEN, BLUE, WHITE } static class Key {}',
    main: `
      print(new HashSet<>(List.of(Color.values())), Set.of("a", "b", "c", "d", "e"));
      var numbers = new HashMap<Key, Integer>();
      for (int i = 0; i < 8; i++) numbers.put(new Key(), i);
      print(numbers.values());`,
  },
  'the order of a Map<Socket, ...>': {
    main: `
      var numbers = new HashMap<Socket, Integer>();
      for (int i = 0; i < 8; i++) numbers.put(new Socket(), i);
      print(numbers.values());`,
  },
};

/** For real, these would leave the loopback interface, or go to another stream. */
const SIMULATED: Record<string, Case & { prints: string[] }> = {
  "network interfaces have the node's address, and none of the real machine": {
    before: 'node.hostname = "10.1.2.3";',
    main: `
      for (var card : Collections.list(NetworkInterface.getNetworkInterfaces()))
        print(card.getName(), card.isUp(), card.isLoopback(), card.getHardwareAddress() != null,
          card.getInterfaceAddresses().getFirst().getAddress().getHostAddress());
      print(NetworkInterface.getByInetAddress(InetAddress.getLocalHost()).getName());
      print(NetworkInterface.getByIndex(1).getName(), NetworkInterface.getByName("wlan0"));`,
    prints: ['eth0 true false true 10.1.2.3', 'lo true true false 127.0.0.1', 'eth0', 'lo null'],
  },
  'a node on localhost has a private address too': {
    main: `
      print(NetworkInterface.networkInterfaces().flatMap(NetworkInterface::inetAddresses)
        .filter(InetAddress::isSiteLocalAddress).map(InetAddress::getHostName).toList());`,
    prints: ['[n1]'],
  },
  'a multicast datagram reaches the members of its group': {
    main: `
      InetAddress group = InetAddress.getByName("230.0.0.1");
      MulticastSocket first = new MulticastSocket(port), second = new MulticastSocket(port);
      first.joinGroup(group);
      second.joinGroup(new InetSocketAddress(group, 0), null);
      for (int round = 0; round < 2; round++) {
        new DatagramSocket().send(new DatagramPacket(new byte[1], 1, group, port));
        for (var socket : List.of(first, second)) {
          socket.setSoTimeout(20);
          attempt(() -> socket.receive(new DatagramPacket(new byte[1], 1)));
        }
        if (round == 0) first.leaveGroup(group);
      }`,
    prints: ['ok', 'ok', 'SocketTimeoutException', 'ok'],
  },
  "standard output's descriptor does not reach paxcheck's answers": {
    main: 'new PrintStream(new FileOutputStream(FileDescriptor.out), true).println("direct");',
    prints: ['direct'],
  },
};

describe.skipIf(!canRunJava)('features of the JDK', () => {
  const cases = new Cases(
    [DEFINED, REPEATED, SIMULATED].flatMap((table) => Object.values<Case>(table)),
  );

  /** Returns what the case prints at its first start, after a crash, and in a later run. */
  async function runThrice(each: Case): Promise<string[][]> {
    const node = await cases.start(each);
    const first = await node.runMain();
    await node.start();
    await node.runMain(0);
    await node.restart();
    const afterCrash = await node.runMain();
    return [first, afterCrash, await (await cases.start(each)).runMain()];
  }

  test.each(Object.entries(DEFINED))('%s: as for real', async (_, each) => {
    const real = await cases.runForReal(each);
    expect(real).not.toEqual([]);
    expect(await runThrice(each)).toEqual([real, real, real]);
  });

  test.each(Object.entries(SIMULATED))('%s', async (_, each) => {
    expect(await runThrice(each)).toEqual([each.prints, each.prints, each.prints]);
  });

  test.each(Object.entries(REPEATED))('%s: the same in each run', async (_, each) => {
    const [first, afterCrash, later] = await runThrice(each);
    expect(first).not.toEqual([]);
    expect(afterCrash).toHaveLength(first!.length);
    expect(later).toEqual(first);
  });

  test('a run prints the same alone and after a hundred that crashed midway', async () => {
    const repeated = Object.values(REPEATED);
    const others = Object.values(DEFINED);
    const run = async (each: Case, ms?: number) => (await cases.start(each)).runMain(ms);
    const alone: string[][] = [];
    for (const each of repeated) {
      cases.endJvm();
      alone.push(await run(each));
    }
    for (let count = 0; count < 100; count++) await run(others[count % others.length]!, count % 7);
    for (const [index, each] of repeated.entries()) expect(await run(each)).toEqual(alone[index]);
  });
});
