/**
 * Reads pickles of protocols 2 to 5 as data: a class is only a name, and a call only its arguments.
 * The package `pickleparser` does not fit, because it misreads large and negative integers.
 */

import { ensure, Group, MAX_TEXT_LENGTH, Reader, showValues } from './values.js';

const nameOf = (name: string): Group => new Group(name.slice(0, MAX_TEXT_LENGTH), '');
const tupleOf = (items: unknown[]): Group => new Group('', '()', items);
const isNone = (value: unknown): boolean => value instanceof Group && value.name === 'None';

function asGroup(value: unknown): Group {
  ensure(value instanceof Group);
  return value;
}

function integerOf(bytes: Buffer): bigint {
  const digits = Buffer.from(bytes).reverse().toString('hex');
  return BigInt.asIntN(bytes.length * 8, BigInt(`0x0${digits}`));
}

function describeCall(callee: unknown, args: unknown): unknown {
  const [{ name }, { items }] = [asGroup(callee), asGroup(args)];
  const [first, second] = items;
  // Python 3.11 spells an enum's member so, and protocol 2 spells bytes so.
  if (name === 'getattr' && typeof second === 'string')
    return nameOf(`${asGroup(first).name}.${second}`);
  if (name === 'encode' && typeof first === 'string' && second === 'latin1')
    return Buffer.from(first.slice(0, MAX_TEXT_LENGTH), 'latin1');
  return new Group(name, '()', items.slice(0, MAX_TEXT_LENGTH));
}

/** An object's state is a dictionary, a pair of them if it has slots, or any value. */
function setState(object: Group, state: unknown): void {
  const isPair = state instanceof Group && state.brackets === '()' && state.items.length === 2;
  const parts = isPair ? state.items.filter((part) => !isNone(part)) : [state];
  for (const part of parts)
    if (part instanceof Group && part.name === '' && part.fields.length > 0)
      object.fields.push(...part.fields.slice(0, MAX_TEXT_LENGTH));
    else object.items.push(part);
}

function readPickle(reader: Reader): unknown {
  ensure(reader.unsigned(1) === 0x80 && [2, 3, 4, 5].includes(reader.unsigned(1)));
  const stack: unknown[] = [];
  const marks: number[] = [];
  const memo = new Map<number, unknown>();

  const sized = (size: number): Buffer => reader.take(reader.unsigned(size));
  const pop = (count: number): unknown[] => {
    ensure(count >= 0 && count <= stack.length);
    return stack.splice(stack.length - count);
  };
  const popToMark = (): unknown[] => pop(stack.length - (marks.pop() ?? Infinity));
  const top = (): Group => asGroup(stack.at(-1));
  const recall = (index: number): unknown => {
    ensure(memo.has(index));
    return memo.get(index);
  };
  const append = (items: unknown[]): unknown => top().items.push(...items);
  const setItems = (items: unknown[]): void => {
    ensure(items.length % 2 === 0);
    for (let at = 0; at < items.length; at += 2) top().fields.push([items[at], items[at + 1]]);
  };
  const call = ([callee, args, keywords]: unknown[]): unknown => {
    const object = describeCall(callee, args);
    if (keywords !== undefined) setState(asGroup(object), keywords);
    return object;
  };

  // By the opcodes of Python's pickletools.
  const pushes: Record<string, () => unknown> = {
    N: () => nameOf('None'),
    '\x88': () => nameOf('True'),
    '\x89': () => nameOf('False'),
    K: () => reader.unsigned(1),
    M: () => reader.unsigned(2),
    J: () => reader.take(4).readInt32LE(),
    '\x8a': () => integerOf(sized(1)),
    G: () => reader.take(8).readDoubleBE(),
    '\x8c': () => sized(1).toString(),
    X: () => sized(4).toString(),
    C: () => sized(1),
    B: () => sized(4),
    '\x96': () => sized(8),
    ')': () => tupleOf([]),
    '\x85': () => tupleOf(pop(1)),
    '\x86': () => tupleOf(pop(2)),
    '\x87': () => tupleOf(pop(3)),
    t: () => tupleOf(popToMark()),
    ']': () => new Group('', '[]'),
    '}': () => new Group('', '{}'),
    '\x8f': () => new Group('', '{}'),
    '\x91': () => new Group('', '{}', popToMark()),
    c: () => nameOf([reader.line(), reader.line()][1]!),
    '\x93': () => nameOf(String(pop(2)[1])),
    R: () => call(pop(2)),
    '\x81': () => call(pop(2)),
    '\x92': () => call(pop(3)),
    h: () => recall(reader.unsigned(1)),
    j: () => recall(reader.unsigned(4)),
  };
  const effects: Record<string, () => unknown> = {
    '\x95': () => ensure(reader.unsigned(8) <= reader.rest.length),
    '(': () => marks.push(stack.length),
    '\x94': () => memo.set(memo.size, stack.at(-1)),
    q: () => memo.set(reader.unsigned(1), stack.at(-1)),
    r: () => memo.set(reader.unsigned(4), stack.at(-1)),
    a: () => append(pop(1)),
    e: () => append(popToMark()),
    '\x90': () => append(popToMark()),
    s: () => setItems(pop(2)),
    u: () => setItems(popToMark()),
    b: () => {
      const [state] = pop(1);
      setState(top(), state);
    },
  };

  for (;;) {
    const opcode = String.fromCodePoint(reader.unsigned(1));
    if (opcode === '.') break;
    ensure(opcode in pushes || opcode in effects);
    if (opcode in pushes) stack.push(pushes[opcode]!());
    else effects[opcode]!();
  }
  ensure(stack.length === 1 && marks.length === 0);
  return stack[0];
}

export const showPickles = (bytes: Buffer): string =>
  showValues(new Reader(bytes).all(readPickle)).join('; ');
