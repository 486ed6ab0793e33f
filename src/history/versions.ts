/**
 * Reduces a versioned register to a plain one. Each update raises the version: by 1 if it counts
 * the key's updates, or by more if it is a revision of the whole store. The plain register holds
 * `[version value]`, and the update that creates a version is a compare-and-set from the previous
 * version.
 *
 * An update of unknown outcome does not tell its version. This module therefore assigns such
 * updates to the versions that a client found but no successful update created. versions.test.ts
 * compares the verdicts with an exhaustive search.
 */

import type { Operation } from './operations.js';
import { isEqual, isPair } from './step.js';

/** The search for an assignment gives up after examining this many updates. */
const MAX_SEARCH_STEPS = 5_000_000;

export interface Register {
  /** The trace's id, or undefined if the history has only one register. */
  readonly id: string | undefined;
  readonly operations: readonly Operation[];
  readonly initialValue: unknown;
  /** True if the search gave up and the versions are ignored, so that the register cannot conform. */
  readonly isIncomplete?: boolean;
}

/** A state that a client found, but that no successful update created. */
interface OpenVersion {
  readonly version: number;
  readonly value: unknown;
  /** The highest lower version that a successful operation returned, or the initial version. */
  readonly previousVersion: number;
  /** The update that created the state must start before this step. */
  readonly deadline: number;
}

const isEmptyRead = ({ does, value, version }: Operation): boolean =>
  does === 'read' && value === null && version === null;

/**
 * Returns the plain registers to check. If a successful operation does not tell its version, there
 * are two: one without versions, and one in which the outcome of such operations is unknown.
 */
export function withVersions(register: Register): Register[] {
  const lacksVersion = (operation: Operation): boolean =>
    operation.outcome === 'ok' && !Number.isInteger(operation.version) && !isEmptyRead(operation);
  if (!register.operations.some(lacksVersion)) return [toPlainRegister(register)];
  const operations = register.operations.map((operation): Operation =>
    lacksVersion(operation) ? { ...operation, outcome: 'info' } : operation,
  );
  const id = register.id === undefined ? 'versions' : `${register.id} (versions)`;
  return [withoutVersions(register), toPlainRegister({ ...register, id, operations })];
}

/** A versioned register's initial value is either a value or `[version value]`. */
const hasVersion = (initialValue: unknown): initialValue is readonly [number, unknown] =>
  isPair(initialValue) && Number.isInteger(initialValue[0]);

const withoutVersions = (register: Register): Register =>
  hasVersion(register.initialValue)
    ? { ...register, initialValue: register.initialValue[1] }
    : register;

function toPlainRegister(register: Register): Register {
  const { id, operations, initialValue } = register;
  const successes = operations.filter(({ outcome }) => outcome === 'ok');
  const [firstVersion, firstValue] = hasVersion(initialValue)
    ? initialValue
    : [inferFirstVersion(successes, initialValue), initialValue];

  const valueByVersion = knownValues(successes, firstVersion, firstValue);
  const uncertainUpdates = operations.filter(
    ({ does, outcome }) => does !== 'read' && outcome === 'info',
  );
  const assignment = new VersionAssignment(uncertainUpdates, valueByVersion);
  if (!assignment.search(openVersionsOf(successes, firstVersion, valueByVersion)))
    return { ...withoutVersions(register), isIncomplete: true };

  const previousVersions = previousVersionsOf(valueByVersion);
  const toPlain = (operation: Operation): Operation => {
    const { does, outcome, value, expected } = operation;
    const version =
      outcome === 'ok'
        ? Number(operation.version ?? firstVersion)
        : assignment.versionByUpdate.get(operation);
    if (does === 'read' || version === undefined)
      return {
        ...operation,
        value: [version ?? null, value],
        expected: does === 'compare-and-set' ? [null, expected] : undefined,
      };
    const previousVersion = previousVersions.get(version)!;
    const previousValue =
      does === 'write' ? (valueByVersion.get(previousVersion) ?? null) : expected;
    return {
      ...operation,
      does: 'compare-and-set',
      value: [version, value],
      expected: [previousVersion, previousValue],
    };
  };
  return { id, operations: operations.map(toPlain), initialValue: [firstVersion, firstValue] };
}

/** Returns the lowest version if it was only read, and with the initial value. Otherwise 0. */
function inferFirstVersion(successes: readonly Operation[], initialValue: unknown): number {
  const lowestVersion = successes.reduce(
    (lowest, { version }) => Math.min(lowest, Number(version ?? Infinity)),
    Infinity,
  );
  if (lowestVersion === Infinity) return 0;
  const isInitial = successes.every(
    ({ does, version, value }) =>
      version !== lowestVersion || (does === 'read' && isEqual(value, initialValue)),
  );
  // Some systems give the first write the version 0.
  return isInitial ? lowestVersion : Math.min(0, lowestVersion - 1);
}

/** Where operations disagree about a version's value, the update that created it is believed. */
function knownValues(
  successes: readonly Operation[],
  firstVersion: number,
  firstValue: unknown,
): Map<number, unknown> {
  const valueByVersion = new Map([[firstVersion, firstValue]]);
  const record = ({ version, value }: Operation): void => {
    const knownVersion = Number(version ?? firstVersion);
    if (!valueByVersion.has(knownVersion)) valueByVersion.set(knownVersion, value);
  };
  successes.filter(({ does }) => does !== 'read').forEach(record);
  successes.forEach(record);
  return valueByVersion;
}

/** Maps each version to the next lower one, and the lowest to a version that never existed. */
function previousVersionsOf(valueByVersion: ReadonlyMap<number, unknown>): Map<number, number> {
  const versions = [...valueByVersion.keys()].sort((a, b) => a - b);
  return new Map(versions.map((version, index) => [version, versions[index - 1] ?? version - 1]));
}

/**
 * Returns, in ascending order, the versions that were only read, and the unseen versions that a
 * compare-and-set must have replaced because the previous known version has another value.
 */
function openVersionsOf(
  successes: readonly Operation[],
  firstVersion: number,
  valueByVersion: ReadonlyMap<number, unknown>,
): OpenVersion[] {
  const updateByVersion = new Map(
    successes.filter(({ does }) => does !== 'read').map((update) => [update.version, update]),
  );
  const previousVersions = previousVersionsOf(valueByVersion);
  const versions = [...previousVersions.keys()].filter((version) => version > firstVersion);
  const openVersions: OpenVersion[] = [];
  let index = 0;
  for (const success of [...successes].sort((a, b) => a.call.end - b.call.end)) {
    const observedVersion = Number(success.version ?? firstVersion);
    const deadline = success.call.end;
    while ((versions[index] ?? Infinity) <= observedVersion) {
      const version = versions[index++]!;
      const previousVersion = previousVersions.get(version)!;
      const update = updateByVersion.get(version);
      if (update === undefined)
        openVersions.push({
          version,
          value: valueByVersion.get(version),
          previousVersion,
          deadline,
        });
      else if (
        update.does === 'compare-and-set' &&
        version - 1 > previousVersion &&
        !isEqual(update.expected, valueByVersion.get(previousVersion))
      )
        openVersions.push({
          version: version - 1,
          value: update.expected,
          previousVersion,
          deadline,
        });
    }
  }
  return openVersions;
}

/** A backtracking search for the uncertain updates that lead to each open version. */
class VersionAssignment {
  readonly versionByUpdate = new Map<Operation, number>();
  private remainingSteps = MAX_SEARCH_STEPS;

  /** The search adds the versions that its assignment implies to `valueByVersion`. */
  constructor(
    private readonly updates: readonly Operation[],
    private readonly valueByVersion: Map<number, unknown>,
  ) {}

  /**
   * Returns false if the search reached its limit. If no assignment exists, it assigns the earliest
   * versions, and the linearizability check then finds a version that nobody created.
   */
  search(openVersions: readonly OpenVersion[]): boolean {
    const choices: Iterator<void>[] = [];
    let isPossible = openVersions.every((open) => this.candidatesFor(open).length > 0);
    while (isPossible && choices.length < openVersions.length) {
      choices.push(this.tryCandidates(openVersions[choices.length]!));
      while (choices.at(-1)?.next().done === true) choices.pop();
      isPossible = choices.length > 0;
    }
    if (!isPossible) for (const open of openVersions) this.tryCandidates(open).next();
    return isPossible || this.remainingSteps >= 0;
  }

  /**
   * Assigns each candidate in turn, and undoes the assignment when it is resumed. A compare-and-set
   * may need further updates before it, which never repeat one of the `laterValues`.
   */
  private *tryCandidates(open: OpenVersion, laterValues: readonly unknown[] = []): Generator<void> {
    const { valueByVersion, versionByUpdate } = this;
    const { version, value } = open;
    const isKnown = valueByVersion.has(version);
    const values = [...laterValues, value];
    if (!isKnown) valueByVersion.set(version, value);
    for (const update of this.candidatesFor(open)) {
      versionByUpdate.set(update, version);
      if (this.followsDirectly(update, open)) yield;
      else if (!values.some((laterValue) => isEqual(laterValue, update.expected)))
        yield* this.tryCandidates(
          { ...open, version: version - 1, value: update.expected },
          values,
        );
      versionByUpdate.delete(update);
    }
    if (!isKnown) valueByVersion.delete(version);
  }

  private followsDirectly({ does, expected }: Operation, open: OpenVersion): boolean {
    return does === 'write' || isEqual(expected, this.valueByVersion.get(open.previousVersion));
  }

  /**
   * Of several equal updates, only the latest is a candidate, because an earlier one meets every
   * deadline that it meets. The cheapest come first: a compare-and-set that fits, then a write,
   * which would fit more versions, then a compare-and-set that needs further updates.
   */
  private candidatesFor(open: OpenVersion): Operation[] {
    this.remainingSteps -= this.updates.length;
    if (this.remainingSteps < 0) return [];
    const hasFreeVersion = open.version - 1 > open.previousVersion;
    const latestByArguments = new Map<string, Operation>();
    for (const update of this.updates) {
      const { call, does, value, expected } = update;
      if (call.start > open.deadline) break;
      if (this.versionByUpdate.has(update) || !isEqual(value, open.value)) continue;
      if (hasFreeVersion || this.followsDirectly(update, open))
        latestByArguments.set(JSON.stringify([does, expected]), update);
    }
    const costOf = (update: Operation): number =>
      this.followsDirectly(update, open) ? Number(update.does === 'write') : 2;
    return [...latestByArguments.values()].sort((a, b) => costOf(a) - costOf(b));
  }
}
