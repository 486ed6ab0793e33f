import { readFileSync } from 'node:fs';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, test } from 'vitest';
import { mutantModule } from '../../conformance/subjects/mutant.js';
import { sampleOf } from '../testing/sample.js';
import type { DriveCommand } from '../trace/wire/wire.js';
import type { DriverErrorCode } from './adapter/error.js';
import { LocalConnection, ModuleResponder } from './adapter/module/module.js';
import { isAnswer, isCommand, findAnswerProblem } from './adapter/validate.js';

const specification = readFileSync(
  new URL('../../spec/driver-protocol.md', import.meta.url),
  'utf8',
);
const exampleLines = (prefix: string): unknown[] =>
  specification
    .split('\n')
    .filter((line) => line.startsWith(`${prefix} {`))
    .map((line) => JSON.parse(line.slice(2)));

test.each(sampleOf(1, ['trace', 'drive', 'machine']))(
  '%s.schema.json is a JSON Schema of draft 2020-12',
  (name) => {
    const ajv = new Ajv2020();
    expect([
      ajv.validateSchema(
        JSON.parse(
          readFileSync(new URL(`../../spec/schema/${name}.schema.json`, import.meta.url), 'utf8'),
        ) as object,
      ),
      ajv.errors,
    ]).toEqual([true, null]);
    expect(ajv.validateSchema({ type: 'nonsense' })).toBe(false);
  },
);

describe('driver protocol', () => {
  test("the example session in the specification is valid and matches the reference acceptor's answers", async () => {
    const commands = exampleLines('>') as DriveCommand[];
    const answers = exampleLines('<') as { id: number }[];
    expect(commands.map(isCommand)).toEqual(commands.map(() => true));
    expect(answers.map(isAnswer)).toEqual(answers.map(() => true));
    const responder = new ModuleResponder(mutantModule('H9'), 'reference');
    for (const command of commands) {
      const answer = await responder.answer(command);
      const documentedAnswer = answers.find(({ id }) => id === command.id);
      if (command.command !== 'deliver' || documentedAnswer === undefined) continue;
      // The example adapter includes `promised` in its nacks; the reference acceptor does not.
      expect(answer).toEqual(
        JSON.parse(JSON.stringify(documentedAnswer), (key, value: unknown) =>
          key === 'promised' ? undefined : value,
        ),
      );
    }
  });

  test("the specification's error table lists every error code", () => {
    const codes: Record<DriverErrorCode, true> = {
      ADAPTER_NOT_FOUND: true,
      ADAPTER_TIMEOUT: true,
      ADAPTER_EXITED: true,
      ADAPTER_GARBAGE: true,
      ADAPTER_WRONG_ID: true,
      ADAPTER_FLOOD: true,
      ADAPTER_INVALID_ANSWER: true,
      ADAPTER_ERROR: true,
      PROGRAM_UNSUPPORTED: true,
    };
    expect(
      [...specification.matchAll(/^\| `((?:ADAPTER|PROGRAM)_\w+)`/gm)]
        .map(([, code]) => code)
        .sort(),
    ).toEqual(Object.keys(codes).sort());
  });

  test.each<[string, DriveCommand['command'], object]>([
    ['no field that makes it an answer', 'deliver', { id: 1 }],
    ['the answer to another command', 'init', { id: 1, out: [] }],
    ['a field that the schema does not name', 'deliver', { id: 1, out: [], note: 'hi' }],
    ['a promise without votes', 'deliver', { id: 1, out: [{ kind: 'promise', ballot: 1 }] }],
    ['a vote of null', 'deliver', { id: 1, out: [{ kind: 'promise', ballot: 1, votes: [null] }] }],
    [
      'a ballot that is no ballot',
      'deliver',
      { id: 1, out: [{ kind: 'accepted', ballot: 1.5, value: 'x' }] },
    ],
    ['an unknown kind of message', 'deliver', { id: 1, out: [{ kind: 'ok', ballot: 1 }] }],
    ['no id', 'deliver', { out: [] }],
    ['two answers in one', 'deliver', { id: 1, out: [], skip: { reason: '' } }],
    ['a skip without a reason', 'deliver', { id: 1, skip: {} }],
    [
      'a capability that does not exist',
      'hello',
      {
        id: 1,
        version: 1,
        implementation: { name: 'n' },
        roles: ['acceptor'],
        caps: { fly: true },
      },
    ],
  ])('rejects an answer with %s', (_, command, answer) => {
    expect(findAnswerProblem(command, answer)).not.toBeNull();
  });

  test.each<[DriveCommand['command'], object]>([
    ['deliver', { id: 1, out: [] }],
    [
      'deliver',
      {
        id: 1,
        out: [{ kind: 'nack', ballot: [1, 'p1'], of: 'prepare', promised: [] }],
        events: [{ at: 'a1', kind: 'crash' }],
      },
    ],
    ['deliver', { id: 1, unsupported: true }],
    ['persist', { id: 1, ok: true }],
    ['init', { id: 1, ok: true, state: { promised: 2, votes: [] } }],
    ['hello', { id: 1, version: 1, implementation: { name: 'n' }, roles: ['acceptor', 'leader'] }],
  ])('accepts an answer to %s: %o', (command, answer) => {
    expect(findAnswerProblem(command, answer)).toBeNull();
  });

  test("allows an acceptor's reply from a leader only in answer to a rival's request", () => {
    const answer = { id: 1, out: [{ kind: 'promise', ballot: 4, votes: [] }] };
    expect(findAnswerProblem('deliver', answer, 'colocated node')).toBeNull();
    expect(findAnswerProblem('propose', answer, 'leader or learner')).toContain('caps.colocated');
  });

  test('an in-process module does not offer restart, and killing it throws', async () => {
    const connection = new LocalConnection(mutantModule('H9'), 'reference');
    expect((await connection.start()).caps).toMatchObject({ crash: true, restart: false });
    await expect(connection.kill()).rejects.toThrow('cannot be killed');
  });
});
