/** Replays a paxos-vectors file (see paxos-vectors/vectors.md). It compares JSON and has no Paxos logic. */
import { readFileSync } from 'node:fs';

export type Message = Record<string, unknown>;
/** Gives one input to the implementation, and returns the messages that it sends. */
export type Adapter = (input: Message) => Message[] | Promise<Message[]>;
export type Summary = Record<'completed' | 'ended' | 'skipped', number> & { failures: Failure[] };
export type Failure = { id: string; step: number; rule: string; text: string };

type Output = {
  message: Message;
  facts: string[];
  needs: { rule: string; anyOf: string[][] }[];
  notAfter: { rule: string; names: string[] }[];
};
export type VectorFile = {
  id: string;
  init: Message;
  ownBallots?: { multipleOf: number; count: number; rule: string };
  limits: Record<string, number>;
  ignored: string[];
  unlisted: Record<string, string>;
  rules: Record<string, string>;
  inputs: Record<string, { input: Message; facts: string[] }>;
  outputs: Record<string, Output>;
  waits: Record<string, { until: string[]; retry: string[]; times: number }>;
  groups: { id: string; requires: string[]; progress: boolean; cases: string[] }[];
};

const ENDED = 'ended';

/** Reads a vector file. Throws if it is missing, malformed or newer than this runner. */
export function load(path: string): VectorFile {
  try {
    const file = { ...JSON.parse(readFileSync(path, 'utf8')) } as VectorFile & Message;
    if (file.format !== 'paxos-vectors') throw new Error('its format is not "paxos-vectors"');
    if (file.version !== 1)
      throw new Error(`it has version ${String(file.version)}, and this runner reads version 1`);
    validate(file);
    return file;
  } catch (error) {
    throw new Error(`Cannot load ${path}: ${(error as Error).message}`, { cause: error });
  }
}

function validate(file: VectorFile): void {
  const requireKeys = (kind: string, keys: string[], ...objects: object[]): void => {
    const missingKey = keys.find((key) => objects.some((object) => !Object.hasOwn(object, key)));
    if (missingKey !== undefined) throw new Error(`it lacks the ${kind} "${missingKey}"`);
  };
  const requireFields = (fields: string, ...objects: object[]): void =>
    requireKeys('field', fields.split(' '), ...objects);
  requireFields('id init limits ignored unlisted rules inputs outputs waits groups', file);
  const [outputs, waits] = [Object.values(file.outputs), Object.values(file.waits)];
  requireFields('input facts', ...Object.values(file.inputs));
  requireFields('message facts needs notAfter', ...outputs);
  requireFields('until retry times', ...waits);
  requireFields('id requires progress cases', ...file.groups);

  const steps = file.groups.flatMap(({ cases }) => cases.flatMap((line) => line.split(' ')));
  const retries = waits.flatMap(({ retry }) => retry);
  const conditions = outputs.flatMap(({ needs, notAfter }) => [...needs, ...notAfter]);
  const rules = [...conditions, ...(file.ownBallots ? [file.ownBallots] : [])].map((c) => c.rule);
  requireKeys('step', steps, { ...file.inputs, ...file.waits });
  requireKeys('retry input', retries, file.inputs);
  requireKeys('rule', [...rules, ...Object.values(file.unlisted)], file.rules);
}

const isObject = (value: unknown): value is Message =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
const keyOf = (message: Message): string =>
  JSON.stringify(message, (_, value: unknown) =>
    isObject(value) ? Object.fromEntries(Object.entries(value).sort()) : value,
  );

/** Runs one case. Returns undefined if it completes, and otherwise why and where it stopped. */
async function replay(
  file: VectorFile,
  names: Map<string, string>,
  steps: string[],
  adapter: Adapter,
) {
  const seen = new Set<string>();
  const own: number[] = [];
  const isSeen = (name: string): boolean => seen.has(name);

  /** Returns ENDED, the violated rule, or undefined if the message is allowed. */
  function check(message: Message): string | undefined {
    const { kind, ballot } = message;
    if (file.ignored.includes(String(kind))) return undefined;
    for (const [field, limit] of Object.entries(file.limits))
      if (typeof message[field] === 'number' && message[field] > limit) return ENDED;
    if (file.ownBallots && typeof ballot === 'number' && Number.isInteger(ballot)) {
      if (ballot <= 0 || ballot % file.ownBallots.multipleOf !== 0) return file.ownBallots.rule;
      if (!own.includes(ballot)) {
        if (ballot < (own.at(-1) ?? 0) || own.length === file.ownBallots.count) return ENDED;
        own.push(ballot);
      }
      message = { ...message, ballot: { own: own.indexOf(ballot) + 1, plus: 0 } };
    }
    const name = names.get(keyOf(message));
    if (name === undefined) return file.unlisted[String(kind)] ?? 'message-format';
    if (isSeen(name)) return undefined;
    const { needs, notAfter, facts } = file.outputs[name]!;
    const violation =
      needs.find(({ anyOf }) => !anyOf.some((list) => list.every(isSeen))) ??
      notAfter.find((prohibition) => prohibition.names.some(isSeen));
    if (violation === undefined) for (const fact of [name, ...facts]) seen.add(fact);
    return violation?.rule;
  }

  function fillBallot(_key: string, value: unknown): unknown {
    if (!isObject(value) || !('own' in value)) return value;
    const ballot = own[Number(value.own) - 1];
    if (ballot === undefined) throw new Error('The input refers to a ballot that was not opened.');
    return ballot + Number(value.plus);
  }

  for (const [index, step] of steps.entries()) {
    const wait = file.waits[step];
    const inputNames = wait ? Array.from({ length: wait.times }, () => wait.retry).flat() : [step];
    for (const name of inputNames) {
      if (wait?.until.some(isSeen)) break;
      const { input, facts } = file.inputs[name]!;
      for (const fact of [name, ...facts]) seen.add(fact);
      const filledInput = JSON.parse(JSON.stringify(input), fillBallot) as Message;
      const messages = [...(await adapter(filledInput))];
      for (const message of messages.sort((a, b) => String(a.kind).localeCompare(String(b.kind)))) {
        const rule = check(message);
        if (rule !== undefined) return { rule, index, message };
      }
    }
    if (wait && !wait.until.some(isSeen)) return { rule: ENDED, index };
  }
  return undefined;
}

/** Runs every case. `start` returns a new implementation with empty storage. */
export async function run(
  file: VectorFile,
  start: (init: Message) => Adapter | Promise<Adapter>,
  abilities: readonly string[] = [],
): Promise<Summary> {
  const outputs = Object.entries(file.outputs);
  const names = new Map(outputs.map(([name, { message }]) => [keyOf(message), name]));
  const summary: Summary = { completed: 0, ended: 0, skipped: 0, failures: [] };
  const fail = (id: string, step: number, rule: string, where: string): void => {
    const text = `${id}\n  ${where}\n  [${rule}] ${file.rules[rule] ?? ''}`;
    summary.failures.push({ id, step, rule, text });
  };
  async function runCase(id: string, steps: string[]): Promise<void> {
    const stop = await replay(file, names, steps, await start(structuredClone(file.init)));
    if (stop === undefined) summary.completed++;
    else if (stop.rule === ENDED) summary.ended++;
    else {
      const { index, rule, message } = stop;
      const where = `step ${index + 1} (${steps[index]!}) sent ${JSON.stringify(message)}`;
      fail(id, index + 1, rule, where);
    }
  }
  for (const { id, requires, progress, cases } of file.groups) {
    const endedBefore = summary.ended;
    if (!requires.every((ability) => abilities.includes(ability))) summary.skipped += cases.length;
    else for (const line of cases) await runCase(`${file.id}/${id}/${line}`, line.split(' '));
    if (progress && summary.ended - endedBefore === cases.length)
      fail(`${file.id}/${id}`, 0, 'progress', `no case was completed, such as: ${cases[0] ?? ''}`);
  }
  return summary;
}

export const describeSummary = ({ completed, ended, skipped, failures }: Summary): string =>
  `${completed} completed, ${ended} ended, ${skipped} skipped, ${failures.length} failed`;
