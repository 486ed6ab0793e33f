/** Replays a paxos-vectors file (see paxos-vectors/vectors.md). It compares JSON and has no Paxos logic. */
import { readFileSync } from 'node:fs';
// Unlike their global namesakes, these imports are not replaced by a test's fake timers.
import { performance } from 'node:perf_hooks';
import { setImmediate } from 'node:timers/promises';
import { inspect } from 'node:util';

export type Message = Record<string, unknown>;
export type Adapter = {
  /** Gives one input to the implementation, and returns the messages that it sends. */
  (input: Message): Message[] | Promise<Message[]>;
  /** Called before each restart and after the case. Like a crash, it must not write to storage. */
  closeNode?: () => unknown;
};
export type Summary = Record<'completed' | 'ended' | 'skipped', number> & { failures: Failure[] };
export type Failure = { id: string; step: number; rule: string; text: string };

type Output = {
  message: Message;
  facts: string[];
  needs: { rule: string; anyOf: string[][] }[];
  notAfter: { rule: string; names: string[]; unless?: string[][] }[];
};
type Outcome = { sent: string[]; ends?: boolean };
export type VectorFile = {
  id: string;
  init: Message;
  ownBallots?: { multipleOf: number; count: number; rule: string; replyKinds?: string[] };
  promiseSlots?: number;
  fifo?: boolean;
  limits: Record<string, number>;
  ignored: string[];
  unlisted: Record<string, string>;
  rules: Record<string, string>;
  abilities?: Record<string, string>;
  inputs: Record<string, { text?: string; input: Message; facts: string[]; outcomes?: Outcome[] }>;
  outputs: Record<string, Output>;
  waits: Record<string, { text?: string; until: string[]; retry: string[]; times: number }>;
  groups: Group[];
};
type Group = {
  id: string;
  about?: string;
  requires: string[];
  unless?: string[];
  progress: boolean;
  cases: string[];
};

type Context = { file: VectorFile; outputNames: Map<string, string>; abilities: readonly string[] };
/** Why a case stops early: ENDED, or the violated rule and a description of what was sent. */
type Stop = { rule: string; detail?: string };

const ENDED = 'ended';
const MATCHED_REPLIES = 'matched-replies';
/** The ability to check `outcomes`. It belongs to the runner, so the user need not declare it. */
const CHOICES = 'choices';
const MAX_ANSWER_LENGTH = 160;
/** Vitest fails a run whose event loop is blocked for a minute. */
const YIELD_INTERVAL_MS = 100;
let lastYieldMs = 0;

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
  const outcomes = Object.values(file.inputs).flatMap((input) => input.outcomes ?? []);
  requireFields('input facts', ...Object.values(file.inputs));
  for (const outcome of outcomes) {
    requireFields('sent', outcome);
    requireKeys('output', outcome.sent, file.outputs);
  }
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
const compareTexts = (a: string, b: string): number => Number(a > b) - Number(a < b);
const sortKeys = (object: Message): Message =>
  Object.fromEntries(Object.entries(object).sort(([a], [b]) => compareTexts(a, b)));
const keyOf = (json: unknown): string =>
  JSON.stringify(json, (_, value: unknown) => (isObject(value) ? sortKeys(value) : value));

/** Returns a key that ignores the order of the messages, except for each recipient if `fifo`. */
function keyOfAll(messages: Message[], { fifo }: VectorFile): string {
  const rankOf = (message: Message): string => (fifo ? String(message.to) : keyOf(message));
  return keyOf([...messages].sort((a, b) => compareTexts(rankOf(a), rankOf(b))));
}

const isInteger = (value: unknown): value is number => Number.isInteger(value);

type Vote = Message & { ballot: number };
const isVote = (value: unknown): value is Vote => isObject(value) && isInteger(value.ballot);
const slotOf = ({ slot }: Vote): number => (isInteger(slot) ? slot : 0);

/** Reduces a promise to the form that the file lists: each slot's highest vote, by slot. */
function withHighestVotes(message: Message): Message {
  const { kind, votes } = message;
  if (kind !== 'promise' || !Array.isArray(votes) || !votes.every(isVote)) return message;
  const kept: Vote[] = [];
  for (const vote of [...votes].sort((a, b) => slotOf(a) - slotOf(b) || b.ballot - a.ballot)) {
    const last = kept.at(-1);
    const isSameSlot = last !== undefined && slotOf(vote) === slotOf(last);
    if (isSameSlot && (vote.ballot < last.ballot || keyOf(vote) === keyOf(last))) continue;
    kept.push(vote);
  }
  return { ...message, votes: kept };
}

/** Returns the parts of a message that are checked one by one. */
function partsOf(message: Message, { promiseSlots }: VectorFile): Message[] {
  const { floor, votes, decided = [], ...fields } = message;
  const isSplit = promiseSlots !== undefined && message.kind === 'promise';
  if (!isSplit || !Array.isArray(votes) || !Array.isArray(decided)) return [message];
  const slots = Array.from({ length: promiseSlots }, (_, index) => index + 1);
  return slots
    .filter((slot) => !isInteger(floor) || slot >= floor)
    .map((slot) => {
      const isInSlot = (item: unknown): boolean => isObject(item) && item.slot === slot;
      const part = { ...fields, slot, votes: votes.filter(isInSlot) };
      return decided.some(isInSlot) ? { ...part, decided: decided.filter(isInSlot) } : part;
    });
}

/** The state of one running case. */
class Case {
  readonly seen = new Set<string>();
  readonly own: number[] = [];
  /** Each step and retry so far. A wait and an input that did not return have no `sent`. */
  readonly history: { label: string; name: string; sent?: Message[] }[] = [];
  readonly context: Context;
  readonly adapter: Adapter;
  lastStep = 0;

  constructor(context: Context, adapter: Adapter) {
    this.context = context;
    this.adapter = adapter;
  }

  /** Returns undefined if the step completes, and otherwise why the case stops. */
  async step(name: string, label: string): Promise<Stop | undefined> {
    const wait = this.context.file.waits[name];
    if (!wait) return this.give(name, label);
    this.history.push({ label, name });
    for (let tries = 0; !wait.until.some(this.isSeen); tries++) {
      if (tries === wait.times * wait.retry.length) return { rule: ENDED };
      const stop = await this.give(wait.retry[tries % wait.retry.length]!, '     ');
      if (stop) return stop;
    }
    return undefined;
  }

  private async give(name: string, label: string): Promise<Stop | undefined> {
    const { file, abilities } = this.context;
    const { input, facts, outcomes } = file.inputs[name]!;
    if (abilities.includes(MATCHED_REPLIES) && this.isLateReply(input)) {
      this.history.push({ label: `${label}too late to deliver: `, name });
      return undefined;
    }
    const entry: Case['history'][number] = { label, name };
    this.history.push(entry);
    for (const fact of [name, ...facts]) this.seen.add(fact);
    const fillBallot = file.ownBallots && this.fillBallot;
    const filledInput = JSON.parse(JSON.stringify(input), fillBallot) as Message;
    if (input.command === 'restart') await this.adapter.closeNode?.();
    const sent = [...(await this.adapter(filledInput))];
    sent.sort((a, b) => String(a.kind).localeCompare(String(b.kind), 'en'));
    entry.sent = sent;
    if (outcomes) return this.checkOutcomes(sent, outcomes);
    for (const message of sent)
      for (const part of partsOf(withHighestVotes(message), file)) {
        const rule = this.check(part);
        if (rule !== undefined) return { rule, detail: `sent ${JSON.stringify(message)}` };
      }
    return undefined;
  }

  /** Compares all messages of a step with each outcome that the model allows. */
  private checkOutcomes(sent: Message[], outcomes: Outcome[]): Stop | undefined {
    const { file } = this.context;
    const allowed = outcomes.map((outcome) =>
      outcome.sent.map((name) => file.outputs[name]!.message),
    );
    const key = keyOfAll(sent, file);
    const match = outcomes.find((_, index) => keyOfAll(allowed[index]!, file) === key);
    if (!match) return { rule: 'model-allows', detail: describeMismatch(sent, allowed, file) };
    if (match.ends) return { rule: ENDED };
    for (const name of match.sent)
      for (const fact of [name, ...file.outputs[name]!.facts]) this.seen.add(fact);
    return undefined;
  }

  private isLateReply({ message }: Message): boolean {
    const ballot = isObject(message) && message.ballot;
    return isObject(ballot) && ballot.plus === 0 && Number(ballot.own) < this.own.length;
  }

  /** Returns ENDED, the violated rule, or undefined if the message is allowed. */
  private check(message: Message): string | undefined {
    const { own, context } = this;
    const { ignored, limits, ownBallots } = context.file;
    const [kind, ballot] = [String(message.kind), message.ballot];
    if (ignored.includes(kind)) return undefined;
    for (const [field, limit] of Object.entries(limits))
      if (typeof message[field] === 'number' && message[field] > limit) return ENDED;
    if (!ownBallots || !isInteger(ballot)) return this.checkConditions(message);
    const isOwned = ballot > 0 && ballot % ownBallots.multipleOf === 0;
    if (ownBallots.replyKinds?.includes(kind)) {
      if (isOwned) return undefined;
      return this.checkConditions(
        JSON.parse(JSON.stringify(message), this.relateBallot) as Message,
      );
    }
    if (!isOwned) return ownBallots.rule;
    if (!own.includes(ballot)) {
      if (ballot < (own.at(-1) ?? 0) || own.length === ownBallots.count) return ENDED;
      own.push(ballot);
    }
    return this.checkConditions({ ...message, ballot: { own: own.indexOf(ballot) + 1, plus: 0 } });
  }

  private checkConditions(message: Message): string | undefined {
    const { file, outputNames } = this.context;
    const name = outputNames.get(keyOf(message));
    if (name === undefined) return file.unlisted[String(message.kind)] ?? 'message-format';
    if (this.isSeen(name)) return undefined;
    const { needs, notAfter, facts } = file.outputs[name]!;
    const isMet = (lists: string[][]): boolean => lists.some((list) => list.every(this.isSeen));
    const violation =
      needs.find(({ anyOf }) => !isMet(anyOf)) ??
      notAfter.find(({ names, unless = [] }) => names.some(this.isSeen) && !isMet(unless));
    if (violation === undefined) for (const fact of [name, ...facts]) this.seen.add(fact);
    return violation?.rule;
  }

  private readonly isSeen = (name: string): boolean => this.seen.has(name);

  private readonly fillBallot = (_key: string, value: unknown): unknown => {
    if (!isObject(value) || !('own' in value)) return value;
    const ballot = this.own[Number(value.own) - 1];
    if (ballot === undefined) throw new Error('The input refers to a ballot that was not opened.');
    return ballot + Number(value.plus);
  };

  private readonly relateBallot = (key: string, value: unknown): unknown => {
    if (key !== 'ballot' || !isInteger(value)) return value;
    const plus = value % this.context.file.ownBallots!.multipleOf;
    const own = this.own.indexOf(value - plus) + 1;
    return own === 0 ? value : { own, plus };
  };
}

function describeMessage({ kind, ...fields }: Message): string {
  const entries = Object.entries(JSON.parse(keyOf(fields)) as Message);
  const isSend = kind === 'send' && entries.length === 2 && fields.message !== undefined;
  if (isSend && typeof fields.to === 'string') return `${keyOf(fields.message)} to ${fields.to}`;
  const texts = entries.map(([key, value]) => `${key} ${JSON.stringify(value)}`);
  return `${String(kind)}(${texts.join(', ')})`;
}

function describeAnswer(sent: Message[]): string {
  if (sent.length === 0) return 'no answer';
  try {
    const text = [...new Set(sent.map(describeMessage))].join('; ');
    return `sends ${text.length > MAX_ANSWER_LENGTH ? `${text.slice(0, MAX_ANSWER_LENGTH)}...` : text}`;
  } catch {
    return 'sends an unreadable message';
  }
}

/** Lists the messages that were sent and those of each allowed outcome, one on each line. */
function describeMismatch(sent: Message[], allowed: Message[][], { fifo }: VectorFile): string {
  const list = (messages: Message[]): string =>
    `:\n    ${messages.map(describeMessage).join('\n    ') || 'nothing'}`;
  const order = fifo ? ', in this order for each recipient' : '';
  return `sent${list(sent)}\n  the model allows${order}${allowed.map(list).join('\n  or')}`;
}

/** Returns one line for each step and retry. Equal lines in a row become one. */
function describeHistory({ context: { file }, own, history }: Case): string[] {
  const fillBallot = (reference: string, position: string, plus = '0'): string => {
    const ballot = own[Number(position) - 1];
    return ballot === undefined ? reference : String(ballot + Number(plus));
  };
  const runs: { line: string; count: number }[] = [];
  for (const { label, name, sent } of history) {
    const { text } = file.waits[name] ?? file.inputs[name]!;
    const words = text?.replace(/\$(\d+)([+-]\d+)?/g, fillBallot) ?? name;
    const line = label + words + (sent ? ` -> ${describeAnswer(sent)}` : '');
    if (runs.at(-1)?.line === line) runs.at(-1)!.count++;
    else runs.push({ line, count: 1 });
  }
  return runs.map(({ line, count }) => (count === 1 ? line : `${line} (${count} times)`));
}

/** Returns the declared assumptions that rule out a group, or else the abilities that it lacks. */
function skipReasons({ requires, unless = [] }: Group, abilities: readonly string[]): string[] {
  const assumptions = unless.filter((name) => abilities.includes(name));
  return assumptions.length > 0
    ? assumptions
    : requires.filter((name) => name !== CHOICES && !abilities.includes(name));
}

/**
 * Runs every case. `start` returns a new implementation with empty storage. If that throws, so does
 * `run`, with the steps of the case and the failures so far.
 */
export async function run(
  file: VectorFile,
  start: (init: Message) => Adapter | Promise<Adapter>,
  abilities: readonly string[] = [],
): Promise<Summary> {
  const outputs = Object.entries(file.outputs);
  const outputNames = new Map(outputs.map(([name, { message }]) => [keyOf(message), name]));
  const summary: Summary = { completed: 0, ended: 0, skipped: 0, failures: [] };
  const fail = (id: string, step: number, rule: string, testCase: Case, what: string): void => {
    const lines = [id, ...describeHistory(testCase), what, `[${rule}] ${file.rules[rule] ?? ''}`];
    summary.failures.push({ id, step, rule, text: lines.join('\n  ') });
  };
  async function runCase(id: string, steps: string[], testCase: Case): Promise<void> {
    for (const name of steps) {
      const step = ++testCase.lastStep;
      const stop = await testCase.step(name, `${step}. `);
      if (stop === undefined) continue;
      if (stop.rule === ENDED) summary.ended++;
      else fail(id, step, stop.rule, testCase, `step ${step} ${stop.detail!}`);
      return;
    }
    summary.completed++;
  }
  async function startAndRunCase(id: string, steps: string[]): Promise<Case> {
    let testCase: Case | undefined;
    let abort: Error | undefined;
    const describeAbort = (place: string, cause: unknown): Error => {
      const what = `${place} aborted the file: ${cause instanceof Error ? String(cause) : inspect(cause)}`;
      const text = [id, ...(testCase ? describeHistory(testCase) : []), what].join('\n  ');
      const earlier = firstOfEachRule(summary.failures).map((failure) => failure.text);
      return new Error([text, ...earlier].join('\n\n'), { cause });
    };
    try {
      const adapter = await start(structuredClone(file.init));
      testCase = new Case({ file, outputNames, abilities }, adapter);
      await runCase(id, steps, testCase);
    } catch (error) {
      abort = describeAbort(testCase ? `step ${testCase.lastStep}` : 'starting the node', error);
    }
    try {
      await testCase?.adapter.closeNode?.();
    } catch (error) {
      abort ??= describeAbort('closing the node', error);
    }
    if (abort) throw abort;
    return testCase!;
  }
  for (const group of file.groups) {
    const [id, endedBefore] = [`${file.id}/${group.id}`, summary.ended];
    if (skipReasons(group, abilities).length > 0) {
      summary.skipped += group.cases.length;
      continue;
    }
    let furthest: Case | undefined;
    for (const line of group.cases) {
      if (performance.now() - lastYieldMs > YIELD_INTERVAL_MS) {
        await setImmediate();
        lastYieldMs = performance.now();
      }
      const testCase = await startAndRunCase(`${id}/${line}`, line.split(' '));
      if (testCase.lastStep > (furthest?.lastStep ?? 0)) furthest = testCase;
    }
    if (group.progress && furthest && summary.ended - endedBefore === group.cases.length)
      fail(id, 0, 'progress', furthest, group.about ?? 'No case was completed.');
  }
  return summary;
}

export const describeSummary = ({ completed, ended, skipped, failures }: Summary): string =>
  `${completed} completed, ${ended} ended, ${skipped} skipped, ${failures.length} failed`;

/** Returns the first failure of each rule, so that a frequent one cannot hide another. */
export function firstOfEachRule(failures: readonly Failure[]): Failure[] {
  const firstByRule = new Map<string, Failure>();
  for (const failure of failures)
    if (!firstByRule.has(failure.rule)) firstByRule.set(failure.rule, failure);
  return [...firstByRule.values()];
}

/** Returns one line for each reason why cases are skipped. Throws if an ability is misspelled. */
export function describeSkips(
  files: readonly VectorFile[],
  abilities: readonly string[],
): string[] {
  const sentences = new Map(files.flatMap((file) => Object.entries(file.abilities ?? {})));
  const unknown = abilities.find((name) => sentences.size > 0 && !sentences.has(name));
  if (unknown !== undefined)
    throw new Error(
      `Unknown ability "${unknown}". Use: ${[...sentences.keys()].sort().join(', ')}`,
    );
  const counts = new Map(abilities.includes(MATCHED_REPLIES) ? [[MATCHED_REPLIES, 0]] : []);
  for (const group of files.flatMap((file) => file.groups))
    for (const name of skipReasons(group, abilities))
      counts.set(name, (counts.get(name) ?? 0) + group.cases.length);
  return [...counts.keys()].sort().map((name) => {
    const label = abilities.includes(name) ? 'Assumption' : 'Undeclared ability';
    return `${label} "${name}" (${counts.get(name)!} skipped). ${sentences.get(name) ?? ''}`.trim();
  });
}
