/**
 * Says in plain words why the operations of a violation fit no order. The checker has already
 * established that; this file only recognizes the common patterns and states facts about them.
 */

import type { MaelstromOperation, MaelstromViolation } from '../types.js';
import {
  formatDuration,
  formatOutcome,
  formatPeriod,
  formatRequest,
  formatValue,
} from './phrases.js';

export interface Explanation {
  /** A phrase for the headline. */
  readonly symptom: string;
  readonly sentences: readonly string[];
  /** The operations in the order of their invocation. The sentences number them from 1. */
  readonly operations: readonly MaelstromOperation[];
  /** The operation with the first impossible reply. */
  readonly impossible: MaelstromOperation;
}

type ViolatingOperations = Pick<MaelstromViolation, 'operations' | 'otherOperations'>;
type Operations = ViolatingOperations & Pick<Explanation, 'impossible'>;
type Pattern = (operations: Operations) => Pick<Explanation, 'symptom' | 'sentences'> | undefined;

/** Returns the value that a successful read or cas found, which is null for a missing key. */
function valueFoundBy({ type, outcome, value, from }: MaelstromOperation): unknown {
  if (outcome !== 'ok' || type === 'write') return undefined;
  return type === 'read' ? value : from;
}

/** History lines order events exactly, whereas two times can be equal. */
const precedes = (first: MaelstromOperation, second: MaelstromOperation): boolean =>
  first.endLine !== null && first.endLine < second.line;

const numberOf = (operations: Operations['operations'], operation: MaelstromOperation): number =>
  operations.indexOf(operation) + 1;

const describeState = (value: unknown): string =>
  value === null ? 'the key missing' : `the value ${formatValue(value)}`;

const failedWriteTookEffect: Pattern = ({ operations }) => {
  for (const failed of operations.filter(({ outcome }) => outcome === 'fail')) {
    const observer = operations.find((other) => valueFoundBy(other) === failed.value);
    if (failed.type === 'read' || observer === undefined) continue;
    return {
      symptom: `a ${failed.type} that was reported as failed took effect`,
      sentences: [
        `Operation ${numberOf(operations, failed)} got a definite error, which promises that ` +
          'it never takes effect.',
        `Yet operation ${numberOf(operations, observer)} found its value, ` +
          `${formatValue(failed.value)}, and no other operation explains that.`,
        'A node that does not know the outcome must reply with error 0 or 13, or not at all.',
      ],
    };
  }
  return undefined;
};

const valueReplacedTwice: Pattern = ({ operations, impossible }) => {
  const isSuccessfulCas = ({ type, outcome }: MaelstromOperation): boolean =>
    type === 'cas' && outcome === 'ok';
  const rival = operations.find(
    (other) => other !== impossible && isSuccessfulCas(other) && other.from === impossible.from,
  );
  if (!isSuccessfulCas(impossible) || rival === undefined) return undefined;
  const numbers = [numberOf(operations, rival), numberOf(operations, impossible)];
  return {
    symptom: 'two cas operations replaced the same value',
    sentences: [
      `Operations ${Math.min(...numbers)} and ${Math.max(...numbers)} both found ` +
        `${describeState(impossible.from)} and replaced it.`,
      'No order of the operations lets both find that value.',
    ],
  };
};

const outdatedValue: Pattern = ({ operations, otherOperations, impossible }) => {
  const found = valueFoundBy(impossible);
  const newer = operations
    .filter((other) => other.outcome === 'ok' && other.value !== found)
    .filter((other) => precedes(other, impossible))
    .at(-1);
  if (found === undefined || newer === undefined) return undefined;
  const isOlder = (other: MaelstromOperation): boolean =>
    other.outcome === 'ok' &&
    (other === newer || precedes(other, newer)) &&
    (other.value === found || valueFoundBy(other) === found);
  const isKnownOlder = found === null || [...operations, ...otherOperations].some(isOlder);
  // A cas can also be impossible because of the value that it writes.
  if (!isKnownOlder && impossible.type === 'cas') return undefined;
  return {
    symptom: isKnownOlder
      ? `a ${impossible.type} found ${found === null ? 'a written key missing' : 'an outdated value'}`
      : `a read contradicts an earlier ${newer.type}`,
    sentences: [
      `Operation ${numberOf(operations, newer)} ${newer.type === 'read' ? 'read' : 'wrote'} ` +
        `${formatValue(newer.value)}. Operation ${numberOf(operations, impossible)} began ` +
        `${formatDuration(impossible.startMs - newer.endMs!)} after that had finished, ` +
        `yet found ${describeState(found)}.`,
      found === null
        ? 'No operation deletes a key.'
        : `No other operation, not even one that timed out, can have written ${formatValue(found)} in between.`,
    ],
  };
};

const unwrittenValue: Pattern = ({ operations, impossible }) => {
  const found = valueFoundBy(impossible);
  if (operations.length > 1 || found === undefined || found === null) return undefined;
  return {
    symptom: `a ${impossible.type} found a value that the key cannot have held`,
    sentences: [
      `Operation 1 found ${describeState(found)}, but no order of the operations on this key ` +
        'gives the key that value at that time.',
    ],
  };
};

const PATTERNS = [failedWriteTookEffect, valueReplacedTwice, outdatedValue, unwrittenValue];

/** Names the writers of the values that the operations found, unless they are listed already. */
function describeOrigins({ operations, otherOperations }: ViolatingOperations): string[] {
  const foundValues = operations.map(valueFoundBy);
  return otherOperations
    .filter(({ type, value }) => type !== 'read' && foundValues.includes(value))
    .map(
      (writer) =>
        `${formatValue(writer.value)} comes from history line ${writer.line}: ` +
        `${formatRequest(writer)} at ${writer.node}, ${formatPeriod(writer)}, ` +
        `${formatOutcome(writer)}.`,
    );
}

export function explainViolation(violation: ViolatingOperations): Explanation {
  const impossible = violation.operations.at(-1)!;
  const operations = [...violation.operations].sort((a, b) => a.line - b.line);
  const match = PATTERNS.map((pattern) => pattern({ ...violation, operations, impossible })).find(
    Boolean,
  );
  const { symptom, sentences } = match ?? {
    symptom: 'no order explains the replies',
    sentences: [
      'Each operation must take effect at one instant between its request and its reply.',
      `No choice of these instants gives operation ${numberOf(operations, impossible)} its ` +
        'result and the other operations theirs.',
    ],
  };
  return {
    operations,
    impossible,
    symptom,
    sentences: [...sentences, ...describeOrigins(violation)],
  };
}
