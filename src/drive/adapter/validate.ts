/** Answers against spec/schema/drive.schema.json: the answer that the command wants, in every detail. */
import { readFileSync } from 'node:fs';
import type { ErrorObject, ValidateFunction } from 'ajv/dist/2020.js';
import { Ajv2020 } from 'ajv/dist/2020.js';
import type { DriveAnswer, DriveCommand } from '../../trace/wire/wire.js';

type CommandName = DriveCommand['command'];

/** For each command the field that makes an answer its answer. */
const WANTED: Readonly<Record<CommandName, readonly string[]>> = {
  hello: ['version'],
  init: ['ok'],
  deliver: ['out'],
  propose: ['out'],
  fire: ['out'],
  crash: ['ok'],
  persist: ['out', 'ok'],
  decided: ['out', 'ok'],
  trim: ['out', 'ok'],
  install: ['out', 'ok'],
  state: ['state'],
  snapshot: ['snapshot'],
  restore: ['ok'],
  stop: ['ok'],
};

const DEFINITION: Readonly<Record<string, string>> = {
  error: 'errorAnswer',
  skip: 'skipAnswer',
  unsupported: 'unsupportedAnswer',
  version: 'helloAnswer',
  ok: 'okAnswer',
  out: 'outAnswer',
  state: 'stateAnswer',
  snapshot: 'snapshotAnswer',
};

/** Who answers: the same command is answered with other messages by leaders and learners, and by whole nodes with messages and states of their own. */
export type Answering = 'acceptor' | 'leader or learner' | 'node';

const DEFINITIONS: Readonly<Record<Answering, Readonly<Record<string, string>>>> = {
  acceptor: DEFINITION,
  'leader or learner': { ...DEFINITION, out: 'roleAnswer' },
  node: { ...DEFINITION, ok: 'nodeOkAnswer', out: 'nodeOutAnswer', state: 'nodeStateAnswer' },
};

let schemas: Ajv2020 | undefined;

/** That the schemas are such, a test holds (protocol.test.ts), not every start. */
function loadSchemas(): Ajv2020 {
  const ajv = new Ajv2020({
    discriminator: true,
    strictTypes: false,
    strictTuples: false,
    strictRequired: false,
    validateSchema: false,
    code: { optimize: false },
  });
  for (const name of ['trace', 'drive', 'machine']) {
    const text = readFileSync(
      new URL(`../../../spec/schema/${name}.schema.json`, import.meta.url),
      'utf8',
    );
    // What a line may be in all, nobody asks here, and it takes longest to compile.
    const { anyOf: _, ...definitions } = JSON.parse(text) as { readonly anyOf?: unknown };
    ajv.addSchema(definitions, `${name}.schema.json`);
  }
  return ajv;
}

const compiled = new Map<string, ValidateFunction>();

function validator(definition: string): ValidateFunction {
  const known = compiled.get(definition);
  if (known !== undefined) return known;
  schemas ??= loadSchemas();
  const validate = schemas.compile({ $ref: `drive.schema.json#/$defs/${definition}` });
  compiled.set(definition, validate);
  return validate;
}

const describe = ({ instancePath, message, params }: ErrorObject): string => {
  const { tag, tagValue } = params as { readonly tag?: string; readonly tagValue?: unknown };
  if (tagValue !== undefined)
    return `${instancePath || 'the answer'} has the ${tag} ${JSON.stringify(tagValue)}, which there is not${tagValue === 'decided' ? '; an acceptor of a log tells decisions beside "out": "decided": [{"slot": 1, "value": "x"}], a module by its method tells' : ''}`;
  const extra =
    (params as Record<string, unknown>).additionalProperty ??
    (params as Record<string, unknown>).allowedValues ??
    (params as Record<string, unknown>).allowedValue;
  return `${instancePath || 'the answer'} ${message ?? 'is wrong'}${extra === undefined ? '' : `: ${JSON.stringify(extra)}`}`;
};

/** What is wrong with the answer to this command; null if nothing is. */
export function problemWith(
  command: CommandName,
  answer: object,
  answering: Answering = 'acceptor',
): string | null {
  const wanted = [...WANTED[command], 'unsupported', 'skip', 'error'];
  const field = wanted.find((name) => name in answer);
  if (field === undefined) return `${command} wants one of the fields ${wanted.join(', ')}`;
  const validate = validator(DEFINITIONS[answering][field]!);
  return validate(answer) ? null : (validate.errors ?? []).map(describe).join('; ');
}

/** What is wrong with the value as a stored machine; null if nothing is. */
export function problemWithMachine(value: unknown): string | null {
  schemas ??= loadSchemas();
  const validate = schemas.getSchema('machine.schema.json')!;
  return validate(value) === true ? null : (validate.errors ?? []).map(describe).join('; ');
}

/** True if the value is a command as the schema has it. */
export const isCommand = (value: unknown): value is DriveCommand => validator('command')(value);

/** True if the value is an answer to some command. */
export const isAnswer = (value: unknown): value is DriveAnswer => validator('answer')(value);
