// A program for Java 8 runs on JDK 25, and is not blamed for the difference.

import { describe, expect, test } from 'vitest';
import { type Case, Cases } from './cases.js';
import { canRunJava } from './jdk.js';

const REFLECTING: Case = {
  main: `
    var size = ArrayList.class.getDeclaredField("size");
    size.setAccessible(true);
    print(size.get(new ArrayList<>(List.of("a", "b"))));`,
};

const LACKS_CLASS =
  'throw new NoClassDefFoundError("a/B").initCause(new ClassNotFoundException()) instanceof Error e ? e : null;';

const LACKING: Record<string, Case> = {
  'a class': { main: LACKS_CLASS },
  'a class, in a remote call': {
    members: 'public interface Peer extends Remote { void call() throws RemoteException; }',
    main: `
      Peer peer = () -> { ${LACKS_CLASS} };
      attempt(((Peer) UnicastRemoteObject.exportObject(peer, 0))::call);`,
  },
  'a method': { main: 'throw new NoSuchMethodError("suspend");' },
  'Thread.stop': { main: 'spawn(() -> pause(5)).stop();' },
};

const FAULTY: Record<string, Case> = {
  'a failed initializer': {
    members: 'static class Broken { static int number = Integer.parseInt("x"); }',
    main: 'try { print(Broken.number); } catch (Error first) { print(Broken.number); }',
  },
  'a change to a fixed list': { main: 'List.of(1).add(2);' },
};

describe.skipIf(!canRunJava)('a program for an older Java', () => {
  const cases = new Cases([REFLECTING, ...Object.values(LACKING), ...Object.values(FAULTY)]);

  test("reads the JDK's private fields", async () => {
    expect(await (await cases.start(REFLECTING)).runMain()).toEqual(['2']);
  });

  test.each(Object.entries(LACKING))('ends without blame if it lacks %s', async (_, each) => {
    await expect((await cases.start(each)).runMain()).rejects.toThrow('//CLASSPATH');
  });

  test.each(Object.entries(FAULTY))('is blamed for %s', async (_, each) => {
    const node = await cases.start(each);
    await node.runMain();
    expect(node.uncaught.take()).toHaveLength(1);
  });
});
