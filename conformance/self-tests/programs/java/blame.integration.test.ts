// Whose error the Java layer reports, and its advice on old state.

import { describe, expect, test } from 'vitest';
import { type Case, Cases } from './cases.js';
import { canRunJava } from './jdk.js';

const HIDE = 'node.hide("data/n[0-9]*.txt")';

const ADAPTER = `//SOURCES .
public class Adapter implements paxcheck.Program {
  public int nodeOf(String host, int port) { return Integer.parseInt(host); }
  public void start(paxcheck.Node node) {
    node.onRequest = request -> { switch (request) {
      case "onRequest" -> Integer.parseInt("x");
      case "onStep" -> node.onStep = () -> Integer.parseInt("x");
      case "onPrint" -> { node.onPrint = line -> Integer.parseInt(line); System.out.println("x"); }
      case "nodeOf" -> Case0.dial();
      case "call" -> Case0.fail();
      case "watch" -> node.onStep = () -> Case0.fail();
      case "assert" -> { assert false; }
      case "hide" -> { ${HIDE}; node.run("Case0", 0); }
      default -> node.run("Case0", 0);
    } };
  }
}`;

const PROGRAM: Case = {
  main: `var file = Path.of("data/n1.txt");
    if (Files.exists(file)) Files.write(file, Files.readAllBytes(file));
    print((Object[]) new File("data").list());`,
  members: `static void fail() { Integer.parseInt("x"); }
    static void dial() { attempt(() -> new Socket("localhost", 8000)); }`,
};

describe.skipIf(!canRunJava)('the Java layer', () => {
  const cases = new Cases([PROGRAM], {
    'Adapter.java': ADAPTER,
    ...{ 'data/n1.txt': '1', 'data/n12.txt': '1', 'data/nodes.txt': '3' },
  });

  test.each([
    ['nodeOf', 3],
    ['onRequest', 6],
    ['onStep', 7],
    ['onPrint', 8],
  ])('blames the adapter for an exception in %s', async (name, line) => {
    await expect((await cases.start(PROGRAM)).request(name)).rejects.toThrow(
      new RegExp(`an error: .*NumberFormatException.*\\n.*Adapter.java:${line}\\)`),
    );
  });

  test.each([
    ['its method that a request calls', 'call', /Case0\.java:7/],
    ['its method that `onStep` calls', 'watch', /Case0\.java:7/],
    ["the adapter's assertion", 'assert', /AssertionError/],
  ])('blames the program for %s', async (_, name, message) => {
    const node = await cases.start(PROGRAM);
    await node.request(name);
    expect(node.uncaught.take()).toEqual([expect.stringMatching(message)]);
  });

  test("advises a call that hides the other nodes' old state too", async () => {
    await expect((await cases.start(PROGRAM)).request('main')).rejects.toThrow(HIDE);
    expect(await (await cases.start(PROGRAM)).request('hide')).toEqual(['nodes.txt']);
  });
});
