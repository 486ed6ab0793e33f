/** Many lists of things that are plain data, in memory as long as they are short, and on disk beyond that. Needs Node. */
import { Buffer } from 'node:buffer';
import { Spool } from '../trace/files/spool.js';

/** Of one list, in characters; it is the more that is read at once. */
const MOST_PIECE = 2 ** 18;
/** Of all lists together. */
const MOST_HELD = 2 ** 25;

interface List {
  /** JSON texts, each on a line. */
  text: string;
  count: number;
  /** What was put aside: where it begins, and its length, in turn. */
  readonly pieces: number[];
}

export class EventStore<Item> {
  private readonly lists = new Map<string, List>();
  private readonly spool = new Spool();
  private held = 0;

  sizeOf(key: string): number {
    return this.lists.get(key)?.count ?? 0;
  }

  add(key: string, item: Item): void {
    this.addLine(key, JSON.stringify(item));
  }

  /** An item as JSON. */
  addLine(key: string, text: string): void {
    let list = this.lists.get(key);
    if (list === undefined) this.lists.set(key, (list = { text: '', count: 0, pieces: [] }));
    list.text += `${text}\n`;
    list.count++;
    this.held += text.length + 1;
    if (list.text.length >= MOST_PIECE) this.putAside(list);
    else if (this.held >= MOST_HELD) for (const each of this.lists.values()) this.putAside(each);
  }

  /** The items of a list in their order, as often as they are asked for. */
  of(key: string): Iterable<Item> {
    return { [Symbol.iterator]: () => this.read(key) };
  }

  /** The same as they are kept: JSON texts, each on a line. */
  *linesOf(key: string): Generator<Uint8Array> {
    const { pieces = [], text = '' } = this.lists.get(key) ?? {};
    for (let index = 0; index < pieces.length; index += 2)
      yield this.spool.piece(pieces[index]!, pieces[index + 1]!);
    yield Buffer.from(text);
  }

  /** After that there are none. */
  remove(): void {
    this.lists.clear();
    this.spool.remove();
  }

  private *read(key: string): Generator<Item> {
    const list = this.lists.get(key);
    if (list === undefined) return;
    for (let index = 0; index < list.pieces.length; index += 2)
      yield* itemsIn<Item>(
        this.spool.piece(list.pieces[index]!, list.pieces[index + 1]!).toString(),
      );
    yield* itemsIn<Item>(list.text);
  }

  private putAside(list: List): void {
    if (list.text === '') return;
    const bytes = Buffer.from(list.text);
    list.pieces.push(this.spool.add(bytes), bytes.length);
    this.held -= list.text.length;
    list.text = '';
  }
}

const itemsIn = <Item>(text: string): Item[] =>
  JSON.parse(`[${text.slice(0, -1).replaceAll('\n', ',')}]`) as Item[];
