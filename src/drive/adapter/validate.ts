/** Validates adapter answers against spec/schema/drive.schema.json. */

import { readFileSync } from 'node:fs';
import { type ErrorObject, type ValidateFunction, Ajv2020 } from 'ajv/dist/2020.js';
import type { DriveAnswer, DriveCommand } from '../../trace/wire/wire.js';

type CommandName = DriveCommand['command'];

/** For each command, the fields that identify a successful answer to it. */
const ANSWER_FIELDS: Readonly<Record<CommandName, readonly string[]>> = {
  hello: ['version'],
  init: ['ok'],
  deliver: ['out'],
  propose: ['out'],
  fire: ['out'],
  operate: ['out'],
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

/** The fields that identify the answers that any command may get. */
const REFUSAL_FIELDS = ['unsupported', 'skip', 'error'];

const ACCEPTOR_DEFINITIONS: Readonly<Record<string, string>> = {
  error: 'errorAnswer',
  skip: 'skipAnswer',
  unsupported: 'unsupportedAnswer',
  version: 'helloAnswer',
  ok: 'okAnswer',
  out: 'outAnswer',
  state: 'stateAnswer',
  snapshot: 'snapshotAnswer',
};

/**
 * The role of the implementation that answers a command. Each role answers the same command with
 * different messages and states, so each has its own schema.
 */
export type AnsweringRole = 'acceptor' | 'leader or learner' | 'colocated node' | 'node';

const DEFINITIONS_BY_ROLE: Readonly<Record<AnsweringRole, Readonly<Record<string, string>>>> = {
  acceptor: ACCEPTOR_DEFINITIONS,
  'leader or learner': { ...ACCEPTOR_DEFINITIONS, out: 'roleAnswer' },
  'colocated node': { ...ACCEPTOR_DEFINITIONS, out: 'colocatedAnswer' },
  node: {
    ...ACCEPTOR_DEFINITIONS,
    ok: 'nodeOkAnswer',
    out: 'nodeOutAnswer',
    state: 'nodeStateAnswer',
  },
};

let schemas: Ajv2020 | undefined;

/**
 * Loads the JSON schemas. To keep start-up fast, it does not validate the schemas themselves;
 * protocol.test.ts does.
 */
function loadSchemas(): Ajv2020 {
  const ajv = new Ajv2020({
    discriminator: true,
    strictTypes: false,
    strictTuples: false,
    strictRequired: false,
    validateSchema: false,
    verbose: true,
    code: { optimize: false },
  });
  for (const name of ['trace', 'drive', 'machine']) {
    const text = readFileSync(
      new URL(`../../../spec/schema/${name}.schema.json`, import.meta.url),
      'utf8',
    );
    // Drop the top-level `anyOf`, which is not needed here and is the slowest part to compile.
    const { anyOf: _, ...definitions } = JSON.parse(text) as { readonly anyOf?: unknown };
    ajv.addSchema(definitions, `${name}.schema.json`);
  }
  return ajv;
}

const validatorCache = new Map<string, ValidateFunction>();

function getValidator(definition: string): ValidateFunction {
  const cachedValidator = validatorCache.get(definition);
  if (cachedValidator !== undefined) return cachedValidator;
  schemas ??= loadSchemas();
  const validate = schemas.compile({ $ref: `drive.schema.json#/$defs/${definition}` });
  validatorCache.set(definition, validate);
  return validate;
}

const OWN_REPLY_ADVICE =
  ". Only a leader with caps.colocated sends it, and only in answer to another leader's " +
  'request. Omit the messages that a node sends to itself';

/** Advice for a kind of message that another role sends. */
const ADVICE_BY_KIND = new Map<unknown, string>([
  [
    'decided',
    '. A Multi-Paxos acceptor reports decisions next to "out", as "decided": [{"slot": ' +
      '1, "value": "x"}]. A module returns them from its tells() method',
  ],
  ['promise', OWN_REPLY_ADVICE],
  ['accepted', OWN_REPLY_ADVICE],
]);

interface ObjectSchema {
  readonly properties?: Readonly<Record<string, { readonly type?: string | string[] }>>;
}

/** Shows the fields of an object that the answer has in another form. */
function describeShape({ keyword, instancePath, parentSchema }: ErrorObject): string {
  const { properties } = (parentSchema ?? {}) as ObjectSchema;
  const isMisshapen = keyword === 'type' || keyword === 'additionalProperties';
  if (!isMisshapen || properties === undefined || instancePath === '') return '';
  const fields = Object.entries(properties).map(
    ([name, { type = '...' }]) => `"${name}": ${[type].flat().join(' or ')}`,
  );
  return ` (its shape is {${fields.join(', ')}})`;
}

/** Names the part of an answer to which these keys lead. */
type PlaceNamer = (path: readonly string[]) => string;

const nameByPointer: PlaceNamer = (path) =>
  path.length === 0 ? 'the answer' : `/${path.join('/')}`;

const describeSchemaError = (error: ErrorObject, namePlace = nameByPointer): string => {
  const { instancePath, message, params } = error;
  const place = namePlace(instancePath.split('/').slice(1));
  const { tag, tagValue } = params as { readonly tag?: string; readonly tagValue?: unknown };
  if (tagValue !== undefined)
    return (
      `${place} has the unknown ${tag} ${JSON.stringify(tagValue)}` +
      (ADVICE_BY_KIND.get(tagValue) ?? '')
    );
  const detail =
    (params as Record<string, unknown>).additionalProperty ??
    (params as Record<string, unknown>).allowedValues ??
    (params as Record<string, unknown>).allowedValue;
  return (
    `${place} ` +
    `${message ?? 'is wrong'}${detail === undefined ? '' : `: ${JSON.stringify(detail)}`}` +
    describeShape(error)
  );
};

/** Describes why the answer is invalid for this command, or returns null if it is valid. */
export function findAnswerProblem(
  command: CommandName,
  answer: object,
  role: AnsweringRole = 'acceptor',
  namePlace?: PlaceNamer,
): string | null {
  const isPresent = (name: string): boolean => name in answer;
  const field = ANSWER_FIELDS[command].find(isPresent) ?? REFUSAL_FIELDS.find(isPresent);
  if (field === undefined) {
    const allowedFields = [...ANSWER_FIELDS[command], ...REFUSAL_FIELDS];
    return `an answer to ${command} needs one of the fields ${allowedFields.join(', ')}`;
  }
  const validate = getValidator(DEFINITIONS_BY_ROLE[role][field]!);
  return validate(answer)
    ? null
    : (validate.errors ?? []).map((error) => describeSchemaError(error, namePlace)).join('; ');
}

export function listCapabilityNames(): string[] {
  schemas ??= loadSchemas();
  const { properties } = schemas.getSchema('drive.schema.json#/$defs/caps')!.schema as ObjectSchema;
  return Object.keys(properties!);
}

/** Describes why the value is not a valid machine file, or returns null if it is valid. */
export function findMachineFileProblem(value: unknown): string | null {
  schemas ??= loadSchemas();
  const validate = schemas.getSchema('machine.schema.json')!;
  return validate(value) === true
    ? null
    : (validate.errors ?? []).map((error) => describeSchemaError(error)).join('; ');
}

/** Returns true if the value matches the schema of a command. */
export const isCommand = (value: unknown): value is DriveCommand => getValidator('command')(value);

/** Returns true if the value matches the schema of an answer to any command. */
export const isAnswer = (value: unknown): value is DriveAnswer => getValidator('answer')(value);
