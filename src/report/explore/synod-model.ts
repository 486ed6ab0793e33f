/** Describes a `Synod`, the model of the Paxos-specific model checker, for the reports. */

import type { Mutant } from '../../../model/mutants/mutant.js';
import { modelProfileOf } from '../../../model/profiles.js';
import { propertyNamed, safetyPropertyNames } from '../../../model/properties/invariants.js';
import type { Action, Synod } from '../../../model/synod.js';
import { type Names, PLAIN_NAMES } from '../../../model/types.js';
import { plural } from '../../base/base.js';
import { joinWithAnd } from '../../base/join-with-and.js';
import type { Run } from '../../engine/paxos/counterexample/run.js';
import { traceOfExploredRun } from '../../trace/from-explored.js';
import { wordingOf } from '../text/profiles.js';
import { describeRun } from '../text/run.js';
import type { ModelDescription } from './explore-report.js';
import { fieldLines, modelName, mutantLines } from './layout.js';

/**
 * Returns the number of distinct values that clients can propose. For a replicated log, the number
 * is per slot.
 */
export function countClientValues(protocol: Synod): number {
  const { values, slots = 1 } = protocol;
  return modelProfileOf(protocol).hasFastBallots ? values - 1 : values / slots;
}

export function formatBounds(protocol: Synod): string {
  const { machines, ballots, slots } = protocol;
  const values = plural(countClientValues(protocol), 'value');
  const valueBounds = modelProfileOf(protocol).hasDerivedValues
    ? []
    : slots === undefined
      ? [values]
      : [plural(slots, 'slot'), `${values} per slot`];
  return [plural(machines.length, 'acceptor'), plural(ballots, 'ballot'), ...valueBounds].join(
    ', ',
  );
}

/**
 * Returns a short label for an action, such as `prepare 2` or `vote 2 x at a1`. The label
 * `promise 2 at a1` means that a1 received the prepare for ballot 2, even if a1 refused it.
 */
export function formatActionLabel(action: Action, names: Names = PLAIN_NAMES): string {
  switch (action.kind) {
    case 'prepare':
      return `prepare ${action.ballot}`;
    case 'accept':
      return `accept ${action.ballot} ${names.value(action.value)}`;
    case 'promise':
      return `promise ${action.ballot} at ${PLAIN_NAMES.acceptor(action.acceptor)}`;
    case 'vote':
      return `vote ${action.ballot} ${names.value(action.value)} at ${PLAIN_NAMES.acceptor(action.acceptor)}`;
    case 'crash':
    case 'act':
    case 'learn':
      return `${action.kind} at ${PLAIN_NAMES.acceptor(action.acceptor)}`;
  }
}

/** Returns the fields of a JSON report that identify the model. */
export function synodIdentityJson(protocol: Synod, mutantId: string | undefined): object {
  const { machines, ballots, slots, quorums } = protocol;
  // Single-decree Paxos has no name, and its reports omit the `protocol` field.
  const { jsonName } = wordingOf(protocol);
  return {
    ...(jsonName !== undefined && {
      protocol: quorums.inForce === undefined ? jsonName : 'reconfiguration',
    }),
    bounds: {
      acceptors: machines.length,
      ballots,
      ...(slots !== undefined && { slots }),
      // A register's model has one distinct value per ballot, so it has no bound on values.
      ...(!modelProfileOf(protocol).hasDerivedValues && { values: countClientValues(protocol) }),
      quorums: quorums.name,
    },
    ...(mutantId !== undefined && { mutant: mutantId }),
  };
}

/** Returns the trace ID of a counterexample, such as `A7-Agreement-3x2x2`. */
function traceIdOf(protocol: Synod, mutant: Mutant | undefined, invariant: string): string {
  const { machines, ballots, slots } = protocol;
  const suffix =
    wordingOf(protocol).idSuffix ??
    `${slots === undefined ? '' : `x${slots}`}x${countClientValues(protocol)}`;
  return `${mutant?.id ?? 'reference'}-${invariant}-${machines.length}x${ballots}${suffix}`;
}

/** Names the protocol's safety properties, which are checked even if `--invariant` omits them. */
function describePass(protocol: Synod, holdingNames: readonly string[]): string {
  const names = [...safetyPropertyNames(protocol)].sort();
  const others = holdingNames.filter((name) => !names.includes(name));
  names.push(...(others.length > 1 ? [`${others.length} other properties`] : others));
  return `${joinWithAnd(names)} ${names.length === 1 ? 'holds' : 'hold'} within these bounds`;
}

export function synodModel(protocol: Synod, mutant?: Mutant): ModelDescription<Run> {
  const wording = wordingOf(protocol);
  const boundsText = formatBounds(protocol);
  const traceOf = (run: Run, invariant: string): readonly object[] =>
    traceOfExploredRun(protocol, run, { id: traceIdOf(protocol, mutant, invariant) });
  return {
    name: modelName(mutant),
    boundsText,
    setupLines: [
      ...fieldLines('Bounds', `${boundsText}; quorums: ${protocol.quorums.name}`),
      ...(wording.valueLegend === undefined ? [] : fieldLines('Values', wording.valueLegend)),
      ...mutantLines(mutant),
    ],
    identityJson: synodIdentityJson(protocol, mutant?.id),
    safeText: (holdingNames) => describePass(protocol, holdingNames),
    describeViolation: (invariant) => ({
      headline: wording.describeFailure(invariant),
      sentence: propertyNamed(invariant)?.sentence,
    }),
    describeLemmaViolations: (lemmas, isSearch) =>
      isSearch
        ? `${wording.safetyHoldsText} within these bounds, but the model violates ${lemmas.join(', ')}`
        : wording.safeDespiteViolationsText,
    counterexampleLines: (run) => describeRun(protocol, run),
    counterexampleJson: (run, invariant) => ({ trace: traceOf(run, invariant) }),
    traceOf,
    alwaysChecksSafety: true,
    canOpen: !modelProfileOf(protocol).hasFastBallots,
  };
}
