// How a serialized object appears in a report.

import { describe, expect, test } from 'vitest';
import { type Case, Cases } from './cases.js';
import { canRunJava } from './jdk.js';

/** The contents of a message, and their text. */
const CONTENTS = [
  ['new ArrayList<>(List.of(1, "x"))', '[1, x]'],
  ['new ArrayList<>()', '[]'],
  ['Arrays.asList(1, "x")', '[1, x]'],
  ['Collections.unmodifiableList(new ArrayList<>(List.of(1, "x")))', '[1, x]'],
  ['new HashMap<>(Map.of(1, "x", 2, "y"))', '{1=x, 2=y}'],
  ['new ConcurrentHashMap<>(Map.of(1, "x"))', '{1=x}'],
  ['Collections.synchronizedMap(new TreeMap<>(Map.of(1, "x")))', '{1=x}'],
  ['"x".getBytes()', 'x'],
  ['new byte[] {127, 0, 0, 1}', '4 bytes'],
] as const;

const sending = (contents: string): Case => ({
  members: 'record Promise(Object votes) implements Serializable {}',
  main: `
    var bytes = new ByteArrayOutputStream();
    new ObjectOutputStream(bytes).writeObject(new Promise(${contents}));
    new DatagramSocket().send(new DatagramPacket(bytes.toByteArray(), bytes.size(), LOOPBACK, port));`,
});

describe.skipIf(!canRunJava)('a serialized message', () => {
  const rows = CONTENTS.map(([contents, text]) => [contents, text, sending(contents)] as const);
  const cases = new Cases(rows.map(([, , each]) => each));

  test.each(rows)('shows %s as %s', async (_, text, each) => {
    const node = await cases.start(each);
    await node.runMain();
    expect(node.sent).toMatchObject([{ type: 'Promise', text: `Promise{votes=${text}}` }]);
  });
});
