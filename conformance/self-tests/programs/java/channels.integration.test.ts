// What the probe in ../probes does not reach of channels and selectors, and what is built on them.

import { describe, expect, test } from 'vitest';
import { type Case, Cases } from './cases.js';
import { canRunJava } from './jdk.js';

const LISTEN = `
  var address = new InetSocketAddress(LOOPBACK, port);
  var listener = ServerSocketChannel.open().bind(address);`;
const CONNECT = `${LISTEN}
  var client = SocketChannel.open(address);
  var server = listener.accept();
  var selector = Selector.open();
  var room = ByteBuffer.allocate(9);`;
const WATCH = `${CONNECT} var key = server.configureBlocking(false).register(selector, SelectionKey.OP_READ);`;
const SEND = 'client.write(ByteBuffer.wrap("abc".getBytes()));';

const serve = (handler: string): string => `
  var server = com.sun.net.httpserver.HttpServer.create(new InetSocketAddress(LOOPBACK, port), 0);
  server.createContext("/", exchange -> { ${handler} });
  server.start();
  var client = HttpClient.newHttpClient();
  var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/vote"))
    .POST(HttpRequest.BodyPublishers.ofString("x"));`;
const CALL = 'client.send(request.build(), HttpResponse.BodyHandlers.ofString())';
const ECHO = serve(`
  byte[] body = exchange.getRequestBody().readAllBytes();
  exchange.sendResponseHeaders(200, body.length);
  try (var out = exchange.getResponseBody()) { out.write(body); }`);

/** Each of these prints the same for real and on the layer. */
const DEFINED: Record<string, string> = {
  'a selection counts only the keys that change': `${WATCH}
    print(selector.selectNow(), server.read(room)); ${SEND}
    print(selector.select(), selector.selectNow(), key.readyOps());
    key.interestOps(SelectionKey.OP_READ | SelectionKey.OP_WRITE);
    print(selector.select(), key.readyOps(), selector.selectedKeys().size());
    selector.selectedKeys().clear();
    print(server.read(room), selector.select(), key.readyOps());`,
  'a wake-up is kept, but only once': `${WATCH}
    selector.wakeup().wakeup();
    print(selector.select());
    var waker = spawn(() -> { pause(50); print("wakes"); selector.wakeup(); });
    print(selector.select());`,
  'a selection does not see interests that change during it': `${WATCH}
    spawn(() -> { pause(100); key.interestOps(SelectionKey.OP_WRITE); });
    print(selector.select(400), selector.select(400));`,
  'a cancelled key leaves at the next selection': `${WATCH}
    key.cancel();
    attempt(key::isReadable);
    attempt(() -> server.register(selector, SelectionKey.OP_READ));
    print(selector.keys().size(), selector.selectNow(), selector.keys().size());
    attempt(() -> server.register(selector, SelectionKey.OP_READ));
    selector.close();
    attempt(selector::select);
    print(server.isRegistered(), server.isOpen());`,
  'an interrupt ends a selection, and closes a channel that blocks': `${WATCH}
    Thread.currentThread().interrupt();
    print(selector.select(), server.isOpen());
    attempt(() -> client.read(room));
    print(Thread.interrupted(), client.isOpen());`,
  "an interrupt ends the waits of a channel's socket, and a write": `${CONNECT}
    for (Body wait : List.<Body>of(
        () -> listener.socket().accept(), () -> server.socket().getInputStream().read(), () -> client.write(room))) {
      Thread.currentThread().interrupt();
      attempt(wait);
    }
    print(Thread.interrupted(), listener.isOpen(), server.isOpen(), client.isOpen());`,
  'a close ends a read in another thread': `${CONNECT}
    spawn(() -> { pause(100); client.close(); });
    attempt(() -> client.read(room));
    print(server.read(room));`,
  'a channel is used in the wrong state': `${CONNECT}
    attempt(() -> server.register(selector, SelectionKey.OP_READ));
    attempt(() -> client.connect(address));
    attempt(() -> SocketChannel.open().read(room));
    attempt(() -> SocketChannel.open().finishConnect());
    attempt(() -> ServerSocketChannel.open().accept());
    attempt(() -> listener.bind(null));
    attempt(() -> client.shutdownOutput().write(room));`,
  'a refused connection closes its channel': `
    var channel = SocketChannel.open();
    var selector = Selector.open();
    channel.configureBlocking(false).register(selector, SelectionKey.OP_CONNECT | SelectionKey.OP_READ);
    attempt(() -> {
      channel.connect(new InetSocketAddress(LOOPBACK, port));
      print(selector.select(), channel.keyFor(selector).readyOps());
      channel.finishConnect();
    });
    print(channel.isOpen());`,
  'buffers are gathered and scattered': `${CONNECT}
    print(client.write(new ByteBuffer[] {ByteBuffer.wrap("ab".getBytes()), ByteBuffer.allocateDirect(2)}));
    ByteBuffer[] parts = {room, ByteBuffer.allocate(1), ByteBuffer.allocateDirect(5)};
    print(server.read(parts, 1, 2), room.position(), parts[1].get(0), parts[2].position());`,
  'a channel has a socket with streams': `${CONNECT}
    client.socket().getOutputStream().write(7);
    server.socket().setSoTimeout(20);
    print(server.socket().getInputStream().read(), client.socket().getPort() == port);
    attempt(() -> server.socket().getInputStream().read());
    print(client.setOption(StandardSocketOptions.TCP_NODELAY, true).socket().getTcpNoDelay());
    print(client.getLocalAddress().equals(server.getRemoteAddress()));`,
  'a pipe wakes a selector': `
    var pipe = Pipe.open();
    var selector = Selector.open();
    pipe.source().configureBlocking(false).register(selector, SelectionKey.OP_READ);
    for (int count = 0; count < 2; count++) pipe.sink().write(ByteBuffer.allocate(2));
    print(selector.select(), pipe.source().read(ByteBuffer.allocate(9)));
    pipe.sink().close();
    print(pipe.source().read(ByteBuffer.allocate(9)));`,
  'HttpClient calls HttpServer twice, and both end': `${ECHO}
    print(${CALL}.body(), ${CALL}.statusCode());
    client.close();
    server.stop(0);`,
  'a call of HttpClient times out': `${serve('')}
    request.timeout(Duration.ofMillis(300));
    attempt(() -> ${CALL});`,
};

const caseOf = (main: string, more?: Partial<Case>): Case => ({ main, ...more });
const DEFINED_CASES = Object.entries(DEFINED).map(([name, main]) => [name, caseOf(main)] as const);

const MULTICAST = caseOf(`
  var group = new InetSocketAddress("239.1.1.1", port);
  var channel = DatagramChannel.open().bind(new InetSocketAddress(port));
  var key = channel.join(group.getAddress(), NetworkInterface.getByInetAddress(LOOPBACK));
  channel.configureBlocking(false);
  for (int round = 0; round < 2; round++, key.drop()) {
    channel.send(ByteBuffer.allocate(1), group);
    pause(5);
    print(channel.receive(ByteBuffer.allocate(1)) != null);
  }`);
const DRAWS = caseOf('HttpClient.newHttpClient(); pause(5); print(new Random().nextInt());');
const THROWS = caseOf(`${serve('Integer.parseInt("x");')} attempt(() -> ${CALL});`);
const CLIENT = caseOf('', { before: `int port = 8000; ${ECHO} print(${CALL}.body());` });
const PEER = caseOf(`${ECHO} print(${CALL}.body());`);
const WRITES = caseOf(`${CONNECT}
  client.configureBlocking(args[1].equals("blocks"));
  if (args[1].equals("small")) client.setOption(StandardSocketOptions.SO_SNDBUF, 5000);
  pause(60_000);
  int size = Integer.parseInt(args[2]);
  print(Stream.generate(() -> ByteBuffer.allocate(size)).limit(3).map(data -> {
    try { return client.write(data); } catch (IOException error) { return -1; }
  }).toList());`);

const SENDS_OBJECTS = caseOf(`${CONNECT}
  client.configureBlocking(false);
  var bytes = new ByteArrayOutputStream();
  try (var out = new ObjectOutputStream(bytes)) { out.writeObject(new byte[20_000]); out.writeObject("x"); }
  spawn(() -> {
    var in = new ObjectInputStream(server.socket().getInputStream());
    for (int count = 0; count < 2; count++) { in.readObject(); print("read"); }
  });
  new CountDownLatch(1).await(60, TimeUnit.SECONDS);
  var data = ByteBuffer.wrap(bytes.toByteArray());
  do client.write(data); while (data.hasRemaining() && args[1].equals("careful"));
  client.write(ByteBuffer.allocate(9999));`);

describe.skipIf(!canRunJava)('channels', () => {
  const others = [MULTICAST, DRAWS, THROWS, CLIENT, PEER, WRITES, SENDS_OBJECTS];
  const cases = new Cases([...DEFINED_CASES.map(([, each]) => each), ...others]);
  const run = async (each: Case): Promise<string[]> => (await cases.start(each)).runMain();

  test('the first HttpClient of a JVM shifts no random number', async () => {
    cases.endJvm();
    expect(await run(DRAWS)).toEqual(await run(DRAWS));
  });

  test.each(DEFINED_CASES)('%s, as for real', async (_, each) => {
    const real = await cases.runForReal(each);
    expect(real).not.toEqual([]);
    expect([await run(each), await run(each)]).toEqual([real, real]);
  });

  test('a channel hears a group until it leaves', async () => {
    expect(await run(MULTICAST)).toEqual(['true', 'false']);
  });

  test('an error that HttpServer swallows is shown', async () => {
    expect((await run(THROWS)).join('\n')).toMatch(
      /HttpServer has caught .*NumberFormat.*\n.*at Case/,
    );
  });

  test.each([
    ['a request', CLIENT, false],
    ['the program', PEER, true],
  ])(
    "a call that an event loop makes for %s meets faults only if it is the program's",
    async (_, each, isSent) => {
      const node = await cases.start(each);
      expect(await node.runMain()).toEqual(['x']);
      expect(node.sent.length > 0).toBe(isSent);
    },
  );

  test("a message of an event loop has the program's line", async () => {
    const node = cases.launch(PEER);
    node.explains = true;
    await node.start();
    await node.runMain();
    const stack = node.lines.find(([text]) => text.startsWith('POST /vote'));
    expect(stack?.[1]).toMatch(/^Case\d+\.java:12$/);
  });

  test.each([
    ['usual', 5000, [5000, 5000, 5000]],
    ['usual', 10_000, [10_000, 6384, 10_000]],
    ['small', 5000, [5000, 0, 5000]],
    ['blocks', 20_000, [20_000, 20_000, 20_000]],
  ])('a socket that is %s takes of three times %i bytes %j', async (kind, size, counts) => {
    const node = await cases.start(WRITES);
    await node.runMain(1000, [kind, size]);
    node.faults = { short: 16_384 };
    expect(await node.wait(60_000)).toEqual([`[${counts.join(', ')}]`]);
  });

  test.each([
    ['careful', []],
    ['careless', [expect.stringContaining('StreamCorruptedException')]],
  ])('a timeout excuses no stream that a %s writer has cut', async (kind, errors) => {
    const node = await cases.start(SENDS_OBJECTS);
    await node.runMain(1000, [kind]);
    node.faults = { short: 16_384 };
    expect(await node.wait(60_000)).toContain('read');
    expect(node.uncaught.take()).toEqual(errors);
  });
});
