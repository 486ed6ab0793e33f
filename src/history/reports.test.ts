import { expect, it } from 'vitest';
import { checkTrace } from '../check/pipeline.js';
import { describeCheck } from '../report/check/check-report.js';
import { parseLine } from '../trace/parse/parse.js';
import { readJepsenHistory } from './history.js';
import type { HistoryOptions } from './options.js';

async function* bytesOf(text: string): AsyncGenerator<Uint8Array> {
  yield await Promise.resolve(Buffer.from(text));
}

/** Reads sequential operations, each given as `f request type reply` and further fields. */
function readOperations(operations: (readonly string[])[]) {
  const entries = operations.flatMap(([f, request, type, reply = request, rest = '']) => [
    `{:process 0, :type :invoke, :f :${f}, :value ${request}}`,
    `{:process 0, :type :${type}, :f :${f}, :value ${reply} ${rest}}`,
  ]);
  return readJepsenHistory('h.edn', bytesOf(`${entries.join('\n')}\n`));
}

async function checkOperations(...operations: (readonly string[])[]) {
  const result = checkTrace((await readOperations(operations))[0]!, 'log');
  return { ...result, text: describeCheck(result).join(' ').replaceAll(/\s+/g, ' ') };
}

const write = (value: string, reply = value) => ['write', value, 'ok', reply];
const read = (value: string) => ['read', 'nil', 'ok', value];

it.each([
  [read('7'), /the value 7, which no operation writes(?!.*--initial-value)/],
  [['cas', '[7 8]', 'ok'], /expected 7, which no operation writes(?!.*--initial-value)/],
  [read('nil'), /Knossos accepts.*:fail/],
  [read('1'), /^(?!.*(no operation writes|Knossos))/],
])('explains the failure of %j after two writes', async (operation, explanation) => {
  const { verdict, text } = await checkOperations(write('1'), write('2'), operation);
  expect(verdict).toBe('unsafe');
  expect(text).toMatch(explanation);
});

it.each([
  [write('4'), read('"4"'), /"4", which no operation writes. It was written as 4,.*line 1 /],
  [write('["4"]'), read('[4]'), /written as \["4"\], which differs only in type/],
  [write('4'), ['cas', '["4" 5]', 'ok'], /expected "4", .*written as 4,/],
])('says if %j and %j differ only in type', async (first, second, explanation) => {
  const { text } = await checkOperations(first, second);
  expect(text).toMatch(explanation);
  expect(text).not.toContain('--initial-value');
});

it.each([
  ['', true],
  [':initial-value 3', false],
  [':initial-value "9"', false],
])('asks for the initial value only if it is not stated: "%s"', async (field, isAsked) => {
  const { verdict, text } = await checkOperations([...read('9'), field], write('1'), read('1'));
  expect(verdict).toBe('unsafe');
  expect(text.includes('--initial-value')).toBe(isAsked);
  expect(text.includes('differs only in type')).toBe(field.includes('9'));
});

it.each([
  ['a completed write', '0 :invoke :write 1\n0 :ok :write 1\n1 :invoke :read nil', false],
  ['a read of nil', '0 :invoke :read nil\n0 :ok :read nil\n1 :invoke :read nil', false],
  ['a concurrent write', '0 :invoke :write 1\n1 :invoke :read nil\n0 :ok :write 1', true],
  ['a timeout', '0 :invoke :write 1\n0 :info :write 1\n1 :invoke :read nil', true],
  [
    'a refusal',
    '0 :invoke :cas [1 2]\n0 :fail :cas [1 2] :precondition-failed\n1 :invoke :read nil',
    true,
  ],
])('asks for the initial value only if it would help, after %s', async (_, start, helps) => {
  const checkWith = async (options: HistoryOptions) => {
    const [trace] = await readJepsenHistory('h.edn', bytesOf(`${start}\n1 :ok :read 7\n`), options);
    return checkTrace(trace!, 'log');
  };
  expect((await checkWith({})).first!.got.includes('--initial-value')).toBe(helps);
  expect((await checkWith({ initialValue: { value: 7 } })).verdict !== 'unsafe').toBe(helps);
});

it("takes an update's value as it was stored, if reads return that form", async () => {
  const writes = [
    write('"a"', '{:text "a", :revision 4}'),
    write('"b"', '{:text "b", :revision 9}'),
  ];
  expect((await checkOperations(...writes, read('{:text "b", :revision 9}'))).verdict).toBe(
    'conforms',
  );
  expect((await checkOperations(...writes, read('{:text "a", :revision 4}'))).verdict).toBe(
    'unsafe',
  );
  expect((await checkOperations(...writes, read('"b"'))).verdict).toBe('conforms');
});

it.each([
  ['a string', write('1', '"1"'), write('2', '"2"'), '"1"', '"2"'],
  ['an encoding', write('1', '"MQ=="'), write('2', '"Mg=="'), '"MQ=="', '"Mg=="'],
  [
    'a map with a revision',
    write('{:text "a"}', '{:text "a", :revision 1}'),
    write('{:text "b"}', '{:text "b", :revision 2}'),
    '{:text "a", :revision 1}',
    '{:text "b", :revision 2}',
  ],
  [
    'the result of a compare-and-set',
    write('"a"', '{:text "a"}'),
    ['cas', '["a" "b"]', 'ok', '[{:text "a"} {:text "b"}]'],
    '{:text "a"}',
    '{:text "b"}',
  ],
])('takes %s as the stored form', async (_, first, second, stale, current) => {
  expect((await checkOperations(first, second, read(current))).verdict).toBe('conforms');
  expect((await checkOperations(first, second, read(stale))).verdict).toBe('unsafe');
});

it.each([
  ['a status', 'unsafe', [write('1', '"ok"'), write('2', '"ok"'), read('"ok"')]],
  [
    'one of two statuses',
    'unsafe',
    [write('1', '"new"'), write('2', '"changed"'), write('3', '"changed"'), read('"changed"')],
  ],
  ['a status beside an empty value', 'unsafe', [write('{}'), write('1', '"ok"'), read('"ok"')]],
  ['a count', 'conforms', [read('0'), write('"a"', '0'), read('"a"')]],
  ['two counts', 'conforms', [read('0'), write('"a"', '0'), write('"b"', '1'), read('"b"')]],
  [
    'an id that is never read',
    'conforms',
    [write('1', '"x"'), write('2', '"y"'), ['cas', '[2 3]', 'ok']],
  ],
])('does not take %s for a stored value', async (_, verdict, operations) => {
  expect((await checkOperations(...operations)).verdict).toBe(verdict);
});

it.each([
  ['1', '"ok"', 'unsafe'],
  ['1', '{:status "ok"}', 'unsafe'],
  ['{:text "a", :author "b"}', '"a"', 'unsafe'],
  ['[]', '"ok"', 'unsafe'],
  ['1', '"1"', 'conforms'],
  ['{:text "a"}', '{:text "a", :revision 1}', 'conforms'],
])(
  'judges a read of the reply to the only write, %s and %s, as %s',
  async (value, reply, verdict) => {
    expect((await checkOperations(write(value, reply), read(reply))).verdict).toBe(verdict);
  },
);

it.each([
  ['"MQ=="', '"Mg=="', 'conforms'],
  ['"ok"', '"ok"', 'unsafe'],
])('compares the replies %s and %s across keys', async (first, second, verdict) => {
  const traces = await readOperations(
    [first, second].flatMap((reply, key) => [
      write(`[${key} ${key + 1}]`, `[${key} ${reply}]`),
      ['read', `[${key} nil]`, 'ok', `[${key} ${reply}]`],
    ]),
  );
  expect(traces.map((trace) => checkTrace(trace, 'log').verdict)).toEqual([verdict, verdict]);
});

it('lets keys differ in whether they reply with the stored form', async () => {
  const traces = await readOperations([
    write('[0 {:text "a"}]', '[0 {:text "a", :revision 1}]'),
    ['read', '[0 nil]', 'ok', '[0 {:text "a", :revision 1}]'],
    write('[1 1]', '[1 true]'),
    ['read', '[1 nil]', 'ok', '[1 1]'],
  ]);
  expect(traces.map((trace) => checkTrace(trace, 'log').verdict)).toEqual(['conforms', 'conforms']);
});

it('says if no compare-and-set succeeded, and counts a failure as tested', async () => {
  const after = (type: string) => checkOperations(write('1'), read('1'), ['cas', '[1 2]', type]);
  const failed = await after('fail');
  expect(failed.text).toContain('no compare-and-set ever succeeded');
  expect(failed.notTested).not.toContain('failed-has-no-effect');
  expect((await after('ok')).text).not.toContain('ever succeeded');
  const observed = await checkOperations(write('1'), ['cas', '[1 2]', 'info'], read('2'));
  expect(observed.text).not.toContain('ever succeeded');
});

it("names the initial value that an error's name suggested", async () => {
  const refusal = ['cas', '[3 4]', 'fail', '[3 4]', ':error [:precondition-failed "412"]'];
  const { text } = await checkOperations(refusal, write('1'), read('1'));
  expect(text).toMatch(/the initial value is nil.*--initial-value/);
});

it('shows the form of a history for one record per operation', () => {
  const text = '[{"input":{"op":"get"},"call":1,"return":2}]';
  expect(() => parseLine({ number: 1, text, isTerminated: true }, 'h.json')).toThrow(
    expect.objectContaining({ hint: expect.stringContaining('"type":"invoke"') }),
  );
});
