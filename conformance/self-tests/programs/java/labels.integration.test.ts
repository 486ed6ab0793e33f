// How a report shows what a Java program sends. The search tells phases apart by the kind.

import { describe, expect, test } from 'vitest';
import { type Case, Cases } from './cases.js';
import { canRunJava } from './jdk.js';

const MEMBERS = `
  enum Phase { PREPARE }
  static class Base implements Serializable { long ballot = 7; }
  static class Accept extends Base { Object value; Accept(Object value) { this.value = value; } }
  record Message(Phase phase, int from) implements Serializable {}
  public interface Peer extends Remote { int promise(int ballot, String value) throws RemoteException; }
  static byte[] bytesOf(Object object) throws IOException {
    var bytes = new ByteArrayOutputStream();
    new ObjectOutputStream(bytes).writeObject(object);
    return bytes.toByteArray();
  }`;

const CONNECT = `
  var server = new ServerSocket(port);
  OutputStream raw = new Socket("localhost", port).getOutputStream();`;

/** Each message is given by its kind and its text. */
type Row = Case & { readonly messages: readonly (readonly [string, string])[] };

const row = (main: string, ...messages: [string, string][]): Row => ({
  main,
  members: MEMBERS,
  messages,
});

const sending = (object: string): string =>
  `${CONNECT} new ObjectOutputStream(raw).writeObject(${object});`;

const ROWS: Record<string, Row> = {
  'a class and its fields, also inherited ones': row(sending('new Accept("x")'), [
    'Accept',
    'Accept{ballot=7, value=x}',
  ]),
  'an enum, which gives the kind': row(sending('new Message(Phase.PREPARE, 2)'), [
    'PREPARE',
    'Message{from=2, phase=PREPARE}',
  ]),
  'collections, arrays and boxed numbers': row(
    sending(
      'new Accept(new ArrayList<>(List.of(new int[] {1, 2}, 3L, List.of("x"), new TreeMap<>(Map.of("k", true)))))',
    ),
    ['Accept', 'Accept{ballot=7, value=[[1, 2], 3, [x], {k=true}]}'],
  ),
  'an object that refers to itself': row(
    `var loop = new Accept(null); loop.value = loop; ${sending('loop')}`,
    ['Accept', 'Accept{ballot=7, value=...}'],
  ),
  'later objects of a stream, before and after a reset': row(
    `${CONNECT} var out = new ObjectOutputStream(raw);
    for (String value : List.of("x", "x", "y")) {
      pause(5);
      if (value.equals("y")) out.reset();
      out.writeObject(new Accept(value));
    }`,
    ...['x', 'x', 'y'].map((value): [string, string] => [
      'Accept',
      `Accept{ballot=7, value=${value}}`,
    ]),
  ),
  'an object that is split over segments': row(
    `${CONNECT} byte[] all = bytesOf(new Accept("x"));
    raw.write(all, 0, 30);
    pause(5);
    raw.write(all, 30, all.length - 30);`,
    ['data', '30 bytes'],
    ['Accept', 'Accept{ballot=7, value=x}'],
  ),
  'an object in a datagram': row(
    `byte[] all = bytesOf(new Accept("x"));
    new DatagramSocket().send(new DatagramPacket(all, all.length, LOOPBACK, port));`,
    ['Accept', 'Accept{ballot=7, value=x}'],
  ),
  'a line of text': row(`${CONNECT} new PrintStream(raw).println("PREPARE 3");`, [
    'PREPARE',
    'PREPARE 3',
  ]),
  'a remote call and its reply': row(
    'Peer peer = (ballot, value) -> 5; ((Peer) UnicastRemoteObject.exportObject(peer, 0)).promise(3, "x");',
    ['promise', 'promise 3 x'],
    ['promise-reply', 'promise-reply 5'],
  ),
};

describe.skipIf(!canRunJava)("the label of a Java program's message", () => {
  const cases = new Cases(Object.values(ROWS));

  test.each(Object.entries(ROWS))('shows %s', async (_, each) => {
    const node = await cases.start(each);
    await node.runMain(100);
    const shown = node.sent.filter(({ type }) => !type.startsWith('tcp-'));
    expect(shown.map(({ type, text }) => [type, text])).toEqual(each.messages);
  });
});
