import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { buildHeader } from '../../testing/traces.js';
import { extractEmbeddedTrace } from '../files/embedded-trace.js';
import { assertSameRun } from '../parts.js';
import { type Trace, readTraces } from '../trace.js';
import { headerLine } from '../write.js';
import { declaringRunStart, predatesCommands, withNeededVersion } from './versions.js';

const LOGGER_FIELDS = { level: 'info', msg: 'paxos' };

async function read(fields: object): Promise<Trace> {
  const line = `${JSON.stringify({ ...buildHeader({}), version: '1.10', ...fields })}\n`;
  const input = extractEmbeddedTrace(Readable.from([Buffer.from(line)]), 'n1.log', () => undefined);
  const traces: Trace[] = [];
  for await (const trace of readTraces(input, 'n1.log')) traces.push(trace);
  return traces[0]!;
}

test.each([{}, { version: '1.0' }, LOGGER_FIELDS])(
  'keeps an empty list with %j',
  async (fields) => {
    const { header, warnings } = await read({ ...fields, exceptions: [] });
    expect(warnings).toEqual([]);
    expect(headerLine(header)).toContain('"exceptions":[]');
  },
);

test.each([
  [{ exceptions: ['copied-vote', 'trimed-vote'] }, 'exceptions[1]', 'did you mean "trimmed-vote"'],
  [{ exceptions: ['promise-covers-slots'] }, 'exceptions[0]', '"trimmed-vote"'],
  [{ exceptions: ['constructor'] }, 'exceptions[0]', 'write []'],
  [{ exceptions: null }, 'exceptions', 'write []'],
  [{ Exceptions: null, ...LOGGER_FIELDS }, 'exceptions', 'write []'],
  [{ exception: [] }, 'exception', 'did you mean "exceptions"'],
  [{ exeption: [], ...LOGGER_FIELDS }, 'exeption', 'did you mean "exceptions"'],
  [{ version: 1.1 }, 'version', 'in quotes'],
])('refuses %j', async (fields, field, hint) => {
  await expect(read(fields)).rejects.toMatchObject({
    location: { field },
    hint: expect.stringContaining(hint),
  });
});

test("ignores a logger's own field `exception`", async () => {
  const { header } = await read({ ...LOGGER_FIELDS, exception: null, tags: [] });
  expect(header.exceptions).toBeUndefined();
});

test('refuses a run in which only one node has the list', async () => {
  const [first, second] = [await read({}), await read({ exceptions: [] })];
  expect(() => assertSameRun(first, second)).toThrow('field "exceptions"');
});

test('writers declare 1.10 for the list, and do not take it for 1.1', () => {
  const header = withNeededVersion({ ...buildHeader({}), version: '1.9', exceptions: [] }, []);
  expect(declaringRunStart(header).version).toBe('1.10');
  expect(predatesCommands(header.version)).toBe(false);
});
