import { describe, expect, it } from 'vitest';
import { randomBelow, randomNumbers } from '../../../base/random.js';
import { valueIdentity } from './exact-json.js';
import { createMessage } from './message.js';
import { Services } from './services.js';

const SEEDS = Array.from({ length: 300 }, (_, seed) => seed);

function connect(service: string, seed = 1) {
  const services = new Services(seed);
  const askText = (body: string, client = 'n0') =>
    services.answer(createMessage(client, service, body, 0));
  const ask = (body: object, client?: string) => JSON.parse(askText(JSON.stringify(body), client)!);
  return { askText, ask };
}

describe('valueIdentity', () => {
  it.each([
    ['{"a":1,"b":[2, "c"]}', '{ "b":[2,"\\u0063"], "a":1 }'],
    ['1.0', '10e-1'],
    ['-0', '0'],
  ])('equates %s and %s', (a, b) => expect(valueIdentity(a)).toBe(valueIdentity(b)));

  it.each([
    ['[9007199254740993]', '[9007199254740992]'],
    ['1', '1.0'],
    ['1', '"1"'],
    ['1', '"integer 1"'],
    ['"\\"1.0"', '"\\"1.00"'],
    ['null', '"null"'],
    ['[1,2]', '[2,1]'],
    ['{"__proto__":1}', '{"__proto__":2}'],
  ])('distinguishes %s and %s', (a, b) => expect(valueIdentity(a)).not.toBe(valueIdentity(b)));
});

describe('lin-kv', () => {
  it('reads, writes and compares', () => {
    const { ask } = connect('lin-kv');
    const cas = { type: 'cas', key: 'k', from: 1, to: 2 };
    expect(ask({ type: 'read', key: 'k', msg_id: 4 })).toMatchObject({ code: 20, in_reply_to: 4 });
    expect(ask(cas).code).toBe(20);
    expect(ask({ ...cas, create_if_not_exists: false }).code).toBe(20);
    expect(ask({ ...cas, create_if_not_exists: true }).type).toBe('cas_ok');
    expect(ask({ ...cas, create_if_not_exists: true }).code).toBe(22);
    expect(ask({ ...cas, from: 2, to: 3 }).type).toBe('cas_ok');
    expect(ask({ type: 'read', key: 'k' }, 'n1').value).toBe(3);
    expect(ask({ type: 'write', key: 'k', value: null }).type).toBe('write_ok');
    expect(ask({ type: 'read', key: 'k' }, 'n2')).toMatchObject({ type: 'read_ok', value: null });
  });

  it('keeps 64-bit keys, values and message ids exact', () => {
    const { askText } = connect('lin-kv');
    const [odd, even] = ['9007199254740993', '9007199254740992'];
    askText(`{"type":"write","key":${odd},"value":[${odd}]}`);
    expect(askText(`{"type":"read","key":${even}}`)).toContain('"code":20');
    expect(askText(`{"type":"cas","key":${odd},"from":[${even}],"to":1}`)).toContain('"code":22');
    expect(askText(`{"type":"read","key":${odd},"msg_id":${odd}}`)).toBe(
      `{"type":"read_ok","value":[${odd}],"in_reply_to":${odd}}`,
    );
  });
});

describe('seq-kv', () => {
  it('lets a new client read any of the last 32 states', () => {
    const { ask } = connect('seq-kv');
    for (let value = 1; value <= 40; value++) ask({ type: 'write', key: 0, value });
    const values = SEEDS.map((client) => ask({ type: 'read', key: 0 }, `c${client}`).value);
    expect([Math.min(...values), Math.max(...values)]).toEqual([9, 40]);
  });

  it("may order a repeated write in the past, as in Maelstrom's example", { tags: 'long' }, () => {
    const values = SEEDS.map((seed) => {
      const { ask } = connect('seq-kv', seed);
      ask({ type: 'write', key: 'x', value: 1 }, 'n1');
      while (ask({ type: 'cas', key: 'x', from: 1, to: 2 }, 'n2').type !== 'cas_ok');
      ask({ type: 'write', key: 'x', value: 1 }, 'n1');
      for (let count = 0; count < 30; count++) ask({ type: 'read', key: 'x' }, 'n2');
      return ask({ type: 'read', key: 'x' }, 'n2').value;
    });
    expect(new Set(values)).toEqual(new Set([1, 2]));
  });

  it('shows each client a monotonic sequence of whole states', { tags: 'long' }, () => {
    const { ask } = connect('seq-kv');
    const nextRandom = randomNumbers(1, 9);
    const states: Record<number, number>[] = [{}];
    const oldestStateOf = [0, 0, 0];
    for (let step = 0; step < 3000; step++) {
      const [client, key] = [randomBelow(nextRandom, 3), randomBelow(nextRandom, 3)];
      if (randomBelow(nextRandom, 4) === 0) {
        ask({ type: 'write', key, value: step }, `n${client}`);
        oldestStateOf[client] = states.push({ ...states.at(-1), [key]: step }) - 1;
      } else {
        const { value } = ask({ type: 'read', key }, `n${client}`);
        oldestStateOf[client] = states.findIndex(
          (state, index) => index >= oldestStateOf[client]! && state[key] === value,
        );
        expect(oldestStateOf[client]).not.toBe(-1);
      }
    }
  });
});

describe('lww-kv', () => {
  it('may miss and lose writes, but converges', () => {
    const firstReads = new Set();
    const finalReads = new Set();
    for (const seed of SEEDS.slice(0, 30)) {
      const { ask } = connect('lww-kv', seed);
      for (const value of [1, 2]) ask({ type: 'write', key: 0, value });
      const reads = Array.from({ length: 300 }, () => ask({ type: 'read', key: 0 }).value);
      expect(new Set(reads.slice(-20)).size).toBe(1);
      firstReads.add(reads[0]);
      finalReads.add(reads.at(-1));
    }
    expect(firstReads).toEqual(new Set([undefined, 1, 2]));
    expect(finalReads).toEqual(new Set([1, 2]));
  });
});

describe('lin-tso', () => {
  it('counts from 0 across clients, and ignores other requests', () => {
    const { ask, askText } = connect('lin-tso');
    expect(['n0', 'n1', 'n0'].map((client) => ask({ type: 'ts' }, client).ts)).toEqual([0, 1, 2]);
    expect(askText('{"type":"read"}')).toBeUndefined();
  });
});
