/** Adds to the steps of a failure where the program has sent, stored, printed and set its timers. */

import { posix } from 'node:path';
import { stringifyExactJson } from '../../../base/exact-json.js';
import { isObject } from '../../../base/objects.js';
import type { Envelope, RecordedStep } from '../../../schedule/schedule.js';
import type { FileOperation, NodeOutAnswer, SentMessage } from '../../../trace/wire/wire.js';
import { readableTextsOf } from '../readable/readable.js';

/** The parts of a step's answer that name lines. */
export interface ProgramEffects extends Partial<Pick<NodeOutAnswer, 'lines' | 'files'>> {
  readonly out?: readonly SentMessage[];
}

/** Where a message was sent, or a timer set. */
interface Call {
  readonly step: number;
  readonly kind?: unknown;
  readonly stack: readonly string[];
}

interface Send extends Call {
  readonly key: string;
}

const VERBS: Readonly<Partial<Record<FileOperation['do'], string>>> = {
  write: 'wrote',
  truncate: 'truncated',
  rename: 'renamed',
  remove: 'removed',
  sync: 'synced',
};

const keyOf = ({ to, message }: SentMessage): string => stringifyExactJson([to, message]);

const withLine = (text: string, line: string | undefined): string =>
  line ? `${text} (${line})` : text;

/**
 * `effects` belong to the first steps. `earlier` has the messages of a calm start, on which the
 * decoding of a connection's later ones depends.
 */
export function withProgramLines(
  steps: readonly RecordedStep[],
  effects: readonly ProgramEffects[],
  earlier: readonly Envelope[] = [],
): RecordedStep[] {
  const sends = effects.flatMap(listSends);
  const lines = chooseLines(sends, 0, true);
  const sendsByStep = Map.groupBy(sends, ({ step }) => step);
  const timers = effects.flatMap(listTimers);
  const timerLines = chooseLines(timers, 0, true);
  const timersByStep = Map.groupBy(timers, ({ step }) => step);
  const shown = steps.flatMap(({ node = '', out = [] }) =>
    out.map((sent) => ({ from: node, ...sent })),
  );
  // What a calm start has left in flight is among the first steps' messages.
  const shownKeys = new Set(shown.map((sent) => sent.from + keyOf(sent)));
  const hidden = earlier.filter((sent) => !shownKeys.has(sent.from + keyOf(sent)));
  const texts = readableTextsOf([...hidden, ...shown])
    .values()
    .drop(hidden.length);
  return steps.map((step, index) => {
    const { lines: ownLines = [], files: operations = [] } = effects[index] ?? {};
    const out = step.out?.map((sent) => {
      const send = sendsByStep.get(index)?.find(({ key }) => key === keyOf(sent));
      const [at, text] = [send && lines.get(send), texts.next().value];
      return { ...sent, ...(at && { at }), ...(text && { text }) };
    });
    const printed = step.printed?.map((text) =>
      withLine(text, ownLines.find((line) => line.printed?.trim() === text.trim())?.stack[0]),
    );
    const files = describeFiles(operations);
    const setAt = timersByStep.get(index)?.map((timer) => timerLines.get(timer)!);
    return {
      ...step,
      ...(setAt && { setAt: [...new Set(setAt)] }),
      ...(out && { out }),
      ...(printed && { printed }),
      ...(files !== '' && { files }),
    };
  });
}

const listSends = ({ lines = [], out = [] }: ProgramEffects, step: number): Send[] =>
  lines.flatMap(({ out: index = -1, stack }) => {
    const sent = out[index];
    if (sent === undefined || stack.length === 0) return [];
    return { step, key: keyOf(sent), kind: isObject(sent.message) && sent.message.type, stack };
  });

const listTimers = ({ lines = [] }: ProgramEffects, step: number): Call[] =>
  lines.flatMap(({ fired, stack }) => (fired && stack.length > 0 ? { step, stack } : []));

/**
 * Returns the line that tells most about each send. The sends agree on the frames before `depth`.
 * A frame with several callers is a helper's if it sends all messages, or several kinds of them.
 * Timers count as sends of one kind.
 */
function chooseLines(sends: readonly Call[], depth: number, areAll: boolean): Map<Call, string> {
  const lines = new Map<Call, string>();
  for (const [frame, group] of Map.groupBy(sends, ({ stack }) => stack[depth])) {
    const differIn = (traitOf: (send: Call) => unknown): boolean =>
      new Set(group.map(traitOf)).size > 1;
    const sendsAll = areAll && group.length === sends.length;
    const isHelper =
      differIn(({ stack }) => stack.join()) && (sendsAll || differIn(({ kind }) => kind));
    const callers = isHelper ? chooseLines(group, depth + 1, sendsAll) : undefined;
    for (const send of group)
      lines.set(send, callers?.get(send) ?? frame ?? send.stack[depth - 1]!);
  }
  return lines;
}

/** Names a file only if the operation before was on another. */
function describeFiles(allOperations: readonly FileOperation[]): string {
  const operations = allOperations.filter(({ do: kind }) => kind in VERBS);
  const texts = operations.map(({ do: kind, path, to, at }, index) => {
    const previous = operations[index - 1];
    const object = nameFile(path, previous?.to ?? previous?.path, previous?.do === kind);
    const target = to === undefined ? '' : ` to ${posix.basename(to)}`;
    return withLine(`${VERBS[kind]} ${object}${target}`, at);
  });
  return texts.filter((text, index) => text !== texts[index - 1]).join(', ');
}

function nameFile(
  path: string | undefined,
  previousPath: string | undefined,
  isRepeat: boolean,
): string {
  if (path === undefined) return 'all files';
  if (previousPath === path && !isRepeat) return 'it';
  const isFolder = previousPath !== undefined && posix.dirname(previousPath) === (path || '.');
  return isFolder ? 'its folder' : posix.basename(path);
}
