import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { driveModuleOnce, loadModule } from '../drive.js';
import { inputsIn } from './inputs-text.js';
import { Tokens } from '../module/tokens.js';
import { showInput } from '../acceptor/wording.js';

const counter = fc.bigInt({ min: 1n, max: 1n << 64n });
const ballots = {
  integer: counter.map(String),
  pair: fc
    .tuple(counter, fc.constantFrom('p1', 'p2', 'p10'))
    .map(([number, owner]) => `[${number},${owner}]`),
};
const value = fc.oneof(
  fc.constantFrom('x', 'null', '"null"', '""', '"a"*5000', '{"a":"), (","b":[1]}'),
  fc
    .json()
    .filter((text) => !/^\s*"[a-z]\w*"\s*$/i.test(text))
    .map((text) => JSON.stringify(JSON.parse(text))),
);
const inputsOf = (ballot: fc.Arbitrary<string>): fc.Arbitrary<string> =>
  fc.oneof(
    ballot.map((text) => `prepare(${text})`),
    fc.tuple(ballot, value).map(([text, of]) => `accept(${text}, ${of})`),
    fc.constantFrom('crash and restart', 'persist'),
  );

describe('inputs as text', () => {
  it('are read as they are shown', () => {
    fc.assert(
      fc.property(
        fc
          .constantFrom('integer' as const, 'pair' as const)
          .chain((kind) =>
            fc.tuple(
              fc.constant(kind),
              fc.array(inputsOf(ballots[kind]), { minLength: 1, maxLength: 20 }),
            ),
          ),
        fc.constantFrom('; ', ', ', ';', '\n;'),
        ([kind, texts], between) => {
          const read = inputsIn(texts.join(between));
          if ('wrongAt' in read) throw new Error(`from ${read.wrongAt} on`);
          const { names } = new Tokens(kind, read);
          expect(read.inputs.map((input) => showInput(input, names))).toEqual(texts);
        },
      ),
    );
  });

  it.each([
    ['', 0],
    ['prepare(1); prepare(0)', 11],
    ['accept(1, w!)', 0],
    ['prepare(1) prepare(2)', 0],
    ['prepare([1,q3])', 0],
    ['prepare(1); prepare([1,p1])', 11],
    ['persist; nonsense', 8],
  ])('are refused from where they make no sense: %j', (text, wrongAt) => {
    expect(inputsIn(text)).toEqual({ wrongAt });
  });

  it('may be anything, and end', () => {
    fc.assert(fc.property(fc.string(), (text) => void inputsIn(text)));
    expect(inputsIn('persist;'.repeat(1001))).toHaveProperty('wrongAt');
  });
});

const seed = async (text: string): ReturnType<typeof driveModuleOnce> => {
  const read = inputsIn(text);
  if ('wrongAt' in read) throw new Error(text);
  return driveModuleOnce(
    await loadModule(new URL('../../../conformance/subjects/seed.ts', import.meta.url).pathname),
    'seed.ts',
    read,
  );
};

describe('a sequence given once', () => {
  it('is judged at every step', async () => {
    const { steps, verdict, breaksSafety } = await seed('accept(2, y); accept(1, x); prepare(3)');
    expect(steps.map(({ broken }) => broken.map(({ rule }) => rule))).toEqual([
      [],
      ['vote-monotone'],
      ['promise-reports-highest-vote'],
    ]);
    expect([verdict, breaksSafety]).toEqual(['deviates', true]);
  });

  it('is followed by one more input, where what it breaks is harmless by itself', async () => {
    const report = await seed('accept(2, y); accept(1, x)');
    expect(report).toMatchObject({
      verdict: 'deviates',
      breaksSafety: true,
      next: {
        step: 'prepare(3) -> a1: promises ballot 3, reports its vote x in ballot 1',
        broken: [{ rule: 'promise-reports-highest-vote' }],
      },
    });
    expect(report.steps).toHaveLength(2);
  });

  it('proves nothing about others', async () => {
    expect(await seed('prepare(1); accept(1, x)')).toMatchObject({
      verdict: 'conforms',
      breaksSafety: false,
    });
  });

  it('is refused where the adapter does not offer an input', async () => {
    await expect(seed('restart')).rejects.toThrow('does not offer restart');
  });
});
