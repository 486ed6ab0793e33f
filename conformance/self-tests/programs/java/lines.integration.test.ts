// The lines that the Java layer names when it is asked to explain.

import { describe, expect, test } from 'vitest';
import { type Case, Cases } from './cases.js';
import { canRunJava } from './jdk.js';

/** The body of `main` begins on line 3, and the members two lines after its end. */
const caseOf = (main: string[], members: string[] = []): Case => ({
  main: main.join('\n'),
  members: members.join('\n'),
});

/** Each row has a program, and for each message or printed line a part of its text and its stack. */
const PROGRAMS: [string, Case, string[][]][] = [
  [
    "a write, but not an object stream's header",
    caseOf(
      [
        'var server = new ServerSocket(port);',
        'var out = new ObjectOutputStream(new Socket("localhost", port).getOutputStream());',
        'send(out);',
        'System.out.println("sent");',
      ],
      ['static void send(ObjectOutputStream out) throws IOException { out.writeObject("ping"); }'],
    ),
    [
      ['sent', 'Case0.java:6'],
      ['ping', 'Case0.java:8', 'Case0.java:5'],
    ],
  ],
  [
    'a datagram and a logged line',
    caseOf([
      'new DatagramSocket().send(new DatagramPacket("ping".getBytes(), 4, LOOPBACK, port));',
      'Logger.getGlobal().info("sent");',
    ]),
    [
      ['ping', 'Case1.java:3'],
      ['main', 'Case1.java:4'],
      ['sent', 'Case1.java:4'],
    ],
  ],
  [
    "a thread's start, but not a worker's",
    caseOf([
      'Runnable task = () -> System.out.println("ran");',
      'new Thread(task).start();',
      'Executors.newSingleThreadExecutor().execute(task);',
    ]),
    [
      ['ran', 'Case2.java:3', 'Case2.java:4'],
      ['ran', 'Case2.java:3'],
    ],
  ],
  [
    'a remote call and its reply',
    caseOf(
      ['((Peer) UnicastRemoteObject.exportObject(new Voter(), 0)).vote(1);'],
      [
        'public interface Peer extends Remote { int vote(int ballot) throws RemoteException; }',
        'static class Voter implements Peer { public int vote() { return 0; }',
        'public synchronized int vote(int ballot) { return ballot; } }',
      ],
    ),
    [
      ['vote', 'Case3.java:3'],
      ['vote-reply', 'Case3.java:7'],
    ],
  ],
];

const TIMERS = caseOf([
  'var pool = java.util.concurrent.Executors.newScheduledThreadPool(1);',
  'var millis = java.util.concurrent.TimeUnit.MILLISECONDS;',
  'pool.schedule(() -> {}, 20, millis);',
  'pool.schedule(() -> {}, 10, millis);',
  'new java.util.Timer().schedule(new java.util.TimerTask() { public void run() {} }, 30);',
  'new java.util.concurrent.CompletableFuture<>().orTimeout(40, millis);',
  'Thread.sleep(50);',
  'synchronized (pool) { pool.wait(10); }',
]);

describe.skipIf(!canRunJava)('a Java node that explains', () => {
  const cases = new Cases([...PROGRAMS.map(([, each]) => each), TIMERS]);

  test('names the line that has set each timer, or scheduled its task', async () => {
    const node = await cases.start(TIMERS);
    node.explains = true;
    await node.start();
    await node.runMain(100);
    expect(node.timerLines).toEqual([6, 5, 7, 8, 9, 10].map((line) => `Case4.java:${line}`));
  });

  test.each(PROGRAMS)('names the lines of %s, in the same run', async (_, each, expected) => {
    const node = await cases.start(each);
    await node.runMain(1);
    const sent = node.sent.splice(0);
    expect(node.lines).toEqual([]);
    node.explains = true;
    await node.start();
    await node.runMain(1);
    expect(node.sent).toEqual(sent);
    expect(node.lines).toEqual(
      expected.map(([text, ...stack]): unknown[] => [expect.stringContaining(text!), ...stack]),
    );
  });
});
