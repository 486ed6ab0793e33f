/**
 * Stores many lists of JSON items. Short lists stay in memory, and long lists spill to a temporary
 * file. Requires Node.
 */

import { Buffer } from 'node:buffer';
import { Spool } from '../../trace/files/spool.js';

/** Larger blocks are read back faster. */
const DEFAULT_BLOCK_LENGTH = 2 ** 18;

interface StoredList {
  /** The items still in memory, as one JSON text per line. */
  text: string;
  count: number;
  /**
   * The byte ranges of the temporary file that hold this list's items, as alternating offsets and
   * lengths.
   */
  readonly diskBlocks: number[];
}

export class EventStore<Item> {
  private readonly lists = new Map<string, StoredList>();
  private bufferedLength = 0;

  /**
   * All lists are written to disk once they buffer `bufferLength` characters together, and one list
   * once it buffers `blockLength`. Several stores can share one `spool`.
   */
  constructor(
    private readonly bufferLength: number,
    private readonly spool = new Spool(),
    private readonly blockLength = DEFAULT_BLOCK_LENGTH,
  ) {}

  sizeOf(key: string): number {
    return this.lists.get(key)?.count ?? 0;
  }

  add(key: string, item: Item): void {
    this.addLine(key, JSON.stringify(item));
  }

  /** Appends an item that is already serialized as JSON. */
  addLine(key: string, text: string): void {
    let list = this.lists.get(key);
    if (list === undefined) this.lists.set(key, (list = { text: '', count: 0, diskBlocks: [] }));
    list.text += `${text}\n`;
    list.count++;
    this.bufferedLength += text.length + 1;
    if (list.text.length >= this.blockLength) this.spillToDisk(list);
    else if (this.bufferedLength >= this.bufferLength)
      for (const otherList of this.lists.values()) this.spillToDisk(otherList);
  }

  /** Returns a list's items in insertion order. The result can be iterated repeatedly. */
  itemsOf(key: string): Iterable<Item> {
    return { [Symbol.iterator]: () => this.read(key) };
  }

  /** Yields a list's items without parsing them, as chunks of bytes with one JSON text per line. */
  *linesOf(key: string): Generator<Uint8Array> {
    const { diskBlocks = [], text = '' } = this.lists.get(key) ?? {};
    for (let index = 0; index < diskBlocks.length; index += 2)
      yield this.spool.readRange(diskBlocks[index]!, diskBlocks[index + 1]!);
    yield Buffer.from(text);
  }

  /** Discards all lists and deletes the temporary file. */
  remove(): void {
    this.lists.clear();
    this.spool.remove();
  }

  private *read(key: string): Generator<Item> {
    const list = this.lists.get(key);
    if (list === undefined) return;
    for (let index = 0; index < list.diskBlocks.length; index += 2)
      yield* parseItems<Item>(
        this.spool.readRange(list.diskBlocks[index]!, list.diskBlocks[index + 1]!).toString(),
      );
    yield* parseItems<Item>(list.text);
  }

  private spillToDisk(list: StoredList): void {
    if (list.text === '') return;
    const bytes = Buffer.from(list.text);
    list.diskBlocks.push(this.spool.append(bytes), bytes.length);
    this.bufferedLength -= list.text.length;
    list.text = '';
  }
}

const parseItems = <Item>(text: string): Item[] =>
  JSON.parse(`[${text.slice(0, -1).replaceAll('\n', ',')}]`) as Item[];
