/** Validates the recording in a schedule file. */

import { isObject } from '../base/objects.js';
import { type Schedule, idsOf } from './schedule.js';

/** Describes why the value at this path is invalid, or returns undefined if it is valid. */
type Check = (value: unknown, path: string) => string | undefined;

const must =
  (expected: string, isValid: (value: unknown) => boolean): Check =>
  (value, path) =>
    isValid(value) ? undefined : `"${path}" must be ${expected}`;

const optional =
  (check: Check): Check =>
  (value, path) =>
    value === undefined ? undefined : check(value, path);

const listOf =
  (check: Check, length?: number): Check =>
  (value, path) => {
    if (!Array.isArray(value)) return `"${path}" must be a list`;
    if (length !== undefined && value.length !== length)
      return `"${path}" has length ${value.length}; expected ${length}`;
    return value.map((item, index) => check(item, `${path}[${index}]`)).find(Boolean);
  };

const objectOf =
  (fields: Record<string, Check>): Check =>
  (value, path) => {
    if (!isObject(value)) return `"${path}" must be an object`;
    return Object.entries(fields)
      .map(([name, check]) => check(value[name], path === '' ? name : `${path}.${name}`))
      .find(Boolean);
  };

const text = must('a string', (value) => typeof value === 'string');
const integer = must('an integer', Number.isInteger);

export function findRecordingProblem(data: unknown, schedule: Schedule): string | undefined {
  const { actions } = schedule;
  const ids: unknown[] = idsOf(schedule);
  const node = must(`one of ${ids.join(', ')}`, (value) => ids.includes(value));
  const actionIndex = must(
    'the index of an action',
    (value) => value === -1 || (typeof value === 'number' && value in actions),
  );
  const step = objectOf({
    node: optional(node),
    clockMs: optional(integer),
    out: optional(listOf(objectOf({ to: node, at: optional(text), text: optional(text) }))),
    events: optional(listOf(objectOf({ number: integer, event: objectOf({ kind: text }) }))),
    timers: optional(listOf(objectOf({ id: text }))),
    setAt: optional(listOf(text)),
    cut: optional(objectOf({ synced: listOf(text), lost: listOf(text), unsentMessages: integer })),
    met: optional(listOf(objectOf({ fault: text, text }))),
    files: optional(text),
    printed: optional(listOf(text)),
  });
  const failure = objectOf({
    rule: text,
    cause: optional(text),
    trigger: text,
    verdict: text,
    title: text,
    sentence: text,
    expected: text,
    got: text,
    step: actionIndex,
    cited: listOf(actionIndex),
    harm: optional(objectOf({ text, rule: optional(text), step: optional(actionIndex) })),
    explanation: listOf(text),
  });
  const clock = objectOf({
    rate: must('a positive number', (value) => typeof value === 'number' && value > 0),
    offsetMs: integer,
  });
  const clockOfEachNode: Check = (value, path) =>
    objectOf(Object.fromEntries(Object.keys(value ?? {}).map((id) => [id, clock])))(value, path);
  const recording = objectOf({
    clocks: optional(objectOf({ nodes: optional(clockOfEachNode) })),
    implementation: optional(text),
    start: optional(listOf(step, schedule.nodes)),
    steps: optional(listOf(step, actions.length)),
    failure: optional(failure),
    trace: optional(text),
  });
  return recording(data, '');
}
