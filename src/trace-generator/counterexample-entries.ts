/**
 * The shortest counterexamples of the mutants of Multi-Paxos, registers and whole logs. The expected
 * violation is the first line that the correct model does not write when it takes the same actions.
 */

import { isDeepStrictEqual } from 'node:util';
import { log } from '../../model/log.js';
import { boundsOfMutant } from '../../model/mutants/bounds.js';
import { type LogMutant, LOG_MUTANTS, logWith } from '../../model/mutants/log-mutants.js';
import type { Mutant } from '../../model/mutants/mutant.js';
import { mutantNamed } from '../../model/mutants/mutants.js';
import { REGISTER_MUTANTS, registerWith } from '../../model/mutants/register-mutants.js';
import type { ProtocolStep } from '../../model/protocol.js';
import { register } from '../../model/register.js';
import type { Synod } from '../../model/synod.js';
import { wholeCluster } from '../../model/whole-log/cluster.js';
import {
  type WholeLogMutant,
  type WholeLogMutantId,
  WHOLE_LOG_MUTANTS,
} from '../../model/whole-log/mutants.js';
import { exploreProtocol } from '../engine/general/protocol.js';
import { explore } from '../engine/paxos/engine.js';
import { selectViolation } from '../report/explore/explore-report.js';
import type { TraceEvent } from '../trace/wire/wire.js';
import type { CorpusEntry } from './corpus.js';
import { type TracedModel, tracedSynod, tracedWholeLog } from './traced-model.js';

/** Searches that take too long for `npm run traces`. traces/README.md names them too. */
const SLOW_MUTANTS: readonly WholeLogMutantId[] = ['chosen-has-votes'];

/**
 * The rule that a forbidden vote or decision violates. It need not be the mutant's declared rule:
 * C5 forgets both votes and promises, and its shortest counterexample needs only the latter.
 */
const RULE_BY_EVENT: Partial<Record<TraceEvent['kind'], string>> = {
  accepted: 'promise-kept',
  decided: 'decision-has-quorum',
};

function firstForbiddenLine<S, A>(
  reference: TracedModel<S, A>,
  steps: readonly ProtocolStep<S, A>[],
  lines: CorpusEntry['lines'],
): number {
  const transitions: ProtocolStep<S, A>[] = [];
  for (const { action } of steps) {
    const step = reference
      .next(transitions.at(-1)?.next ?? reference.initial)
      .find((candidate) => isDeepStrictEqual(candidate.action, action));
    if (step === undefined) break;
    transitions.push(step);
  }
  const allowed = reference.traceOf({ start: reference.initial, transitions }, 'reference');
  return (
    1 + lines.findIndex((line, index) => index > 0 && !isDeepStrictEqual(line, allowed[index]))
  );
}

function synodEntry(mutant: Mutant, protocol: Synod, reference: Synod): CorpusEntry {
  const id = `mutant-${mutant.id}`;
  const { name, run } = selectViolation(explore(protocol).properties)!;
  const lines = tracedSynod(protocol).traceOf(run, id);
  // The correct acceptor lacks these two actions, which write no event.
  const steps = run.transitions.filter(({ action }) => !['learn', 'act'].includes(action.kind));
  const correctModel = tracedSynod(reference);
  const line = firstForbiddenLine(correctModel, steps, lines);
  const { kind } = lines[line - 1] as TraceEvent;
  return {
    id,
    about: `${mutant.title}; ${name} is violated after ${run.transitions.length} actions`,
    lines,
    bounds: correctModel.bounds,
    expectedVerdict: 'unsafe',
    firstViolation: { line, rule: RULE_BY_EVENT[kind] ?? mutant.rule! },
  };
}

function multiEntry(mutant: LogMutant): CorpusEntry {
  const { acceptors, ballots, slots, values } = boundsOfMutant('multi', mutant.id)!;
  const bounds = [acceptors, ballots!, slots!, values!] as const;
  return synodEntry(mutant, logWith(mutant, ...bounds), log(...bounds));
}

function registerEntry(mutant: Mutant): CorpusEntry {
  const { acceptors, ballots } = boundsOfMutant('register', mutant.id)!;
  const bounds = [acceptors, ballots!] as const;
  const entry = synodEntry(mutant, registerWith(mutant, ...bounds), register(...bounds));
  // No rule restricts a leader's new value, so a wrong one shows only in the final reply.
  return mutant.role === 'leader'
    ? { ...entry, firstViolation: { line: entry.lines.length, rule: 'linearizable' } }
    : entry;
}

function wholeLogEntry(mutant: WholeLogMutant): CorpusEntry {
  const { id: rule, title, ballots, length, stamp = 'entry' } = mutant;
  const id = `mutant-${rule}`;
  const bounds = {
    stamp,
    acceptors: boundsOfMutant('whole-log', rule)!.acceptors,
    ballots,
    length,
  };
  const { name, run } = selectViolation(
    exploreProtocol(wholeCluster({ ...bounds, without: rule }), { comparesOrders: false })
      .properties,
  )!;
  const reference = tracedWholeLog(bounds);
  const lines = reference.traceOf(run, id);
  return {
    id,
    about: `${title}; ${name} is violated after ${run.transitions.length} actions`,
    lines,
    bounds: reference.bounds,
    expectedVerdict: 'unsafe',
    firstViolation: { line: firstForbiddenLine(reference, run.transitions, lines), rule },
  };
}

/** The mutants that a register shares with single-decree Paxos are in mutant-entries.ts. */
const needsEntry = ({ id, breaks }: Mutant): boolean =>
  breaks === 'agreement' && mutantNamed(id) === undefined;

export const counterexampleEntries = (): CorpusEntry[] => [
  ...LOG_MUTANTS.filter(needsEntry).map(multiEntry),
  ...REGISTER_MUTANTS.filter(needsEntry).map(registerEntry),
  ...WHOLE_LOG_MUTANTS.filter(({ id }) => !SLOW_MUTANTS.includes(id)).map(wholeLogEntry),
];
