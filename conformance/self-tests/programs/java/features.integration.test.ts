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

describe.skipIf(!canRunJava)('features of the JDK', () => {
  const cases = new Cases([...Object.values(DEFINED), ...Object.values(REPEATED)]);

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

  test.each(Object.entries(REPEATED))('%s: the same in each run', async (_, each) => {
    const [first, afterCrash, later] = await runThrice(each);
    expect(first).not.toEqual([]);
    expect(afterCrash).toHaveLength(first!.length);
    expect(later).toEqual(first);
  });
});
