/**
 * Corpus entries for the rules on commands. The expected verdicts and lines follow from the stated
 * reasons, not from the checker's output.
 */

import type { TraceEvent } from '../trace/wire/wire.js';
import type { CorpusEntry } from './corpus.js';
import { endingIn, entryOf } from './example.js';
import { logHeader } from './headers.js';
import { type Script, eventsOf, P1_ELECTED } from './notation.js';

/** Returns the events that choose one batch in each slot from 1 on. A value joins its requests. */
export const chosenBatches = (batches: readonly (readonly string[])[]): TraceEvent[] => [
  ...eventsOf('multi', P1_ELECTED),
  ...batches.flatMap((ops, index): TraceEvent[] => {
    const vote = { ballot: 1, slot: index + 1, value: ops.join('+') };
    return [
      { at: 'p1', kind: 'accept', ...vote, ops: [...ops] },
      { at: 'a1', kind: 'accepted', ...vote },
      { at: 'a2', kind: 'accepted', ...vote },
    ];
  }),
];

/** Parses a script, and gives each applied batch, such as `r1+r2`, its requests. */
export const replicaEvents = (script: Script): TraceEvent[] =>
  eventsOf('multi', script).map((event) =>
    event.kind === 'applied' ? { ...event, ops: (event.value as string).split('+') } : event,
  );

export const COMMAND_KINDS = [
  ...['prepare', 'promise', 'accept', 'accepted'],
  ...['applied', 'executed', 'skipped', 'restart', 'snapshot'],
];

/** Request r1 is retried, so slots 1 and 2 both hold it. */
const RETRY = chosenBatches([['r1'], ['r1', 'r2'], ['r3']]);

/** In an entry with a violated rule, the last step is the violation. */
function entry(id: string, about: string, steps: readonly string[], rule?: string): CorpusEntry {
  const events = [...RETRY, ...replicaEvents(steps)];
  const header = { ...logHeader(about, COMMAND_KINDS), version: '1.4' };
  return entryOf({ id, about, ...endingIn(events, rule) }, header, { ballots: 2, values: 3 });
}

const CORRECT = ['l1 executed 1 r1', 'l1 skipped 2 r1', 'l1 executed 2 r2'];

/** A client sends `x` as request r1, and slot 1 gets `value` for it. */
function verbatimEntry(id: string, about: string, value: string[], rule?: string): CorpusEntry {
  const events: TraceEvent[] = [
    { at: 'p1', kind: 'propose', op: 'r1', value: 'x' },
    ...chosenBatches([['r1']]).map((event) => ('value' in event ? { ...event, value } : event)),
    { at: 'l1', kind: 'applied', slot: 1, value },
  ];
  const header = { ...logHeader(about, COMMAND_KINDS), version: '1.8', verbatim: true } as const;
  return entryOf({ id, about, ...endingIn(events, rule) }, header, { ballots: 2, values: 3 });
}

export const commandEntries = (): CorpusEntry[] => [
  verbatimEntry('rule-validity-kept-verbatim', 'the batch holds what the client sent', ['x']),
  verbatimEntry('rule-validity-broken-verbatim', 'the command x arrives as x?', ['x?'], 'validity'),
  entry('rule-executed-once-kept', 'l1 skips the second copy of r1', CORRECT),
  entry(
    'rule-executed-once-broken',
    'l1 executes both copies of r1',
    ['l1 executed 1 r1', 'l1 executed 2 r1'],
    'executed-once',
  ),
  entry(
    'rule-executed-once-broken-applied',
    'l1 applies both slots with r1, and skips nothing',
    ['l1 applied 1 r1', 'l1 applied 2 r1+r2'],
    'executed-once',
  ),
  entry(
    'rule-executed-once-broken-snapshot',
    'l2 installs a snapshot that includes r1, and executes r1 again',
    [...CORRECT, 'l2 snapshot 1', 'l2 executed 2 r1'],
    'executed-once',
  ),
  entry('rule-same-commands-kept', 'l2 continues from a snapshot as l1 did', [
    ...CORRECT,
    ...['l2 snapshot 1', 'l2 skipped 2 r1', 'l2 executed 2 r2'],
  ]),
  entry(
    'rule-same-commands-broken',
    'l2 skips r2, which l1 executed',
    [...CORRECT, 'l2 executed 1 r1', 'l2 skipped 2 r1', 'l2 skipped 2 r2'],
    'same-commands',
  ),
  entry('rule-batch-is-whole-kept', 'l1 crashes within a batch, and replays the replicated log', [
    ...['l1 executed 1 r1', 'l1 skipped 2 r1', 'l1 crash', 'l1 restart'],
    ...CORRECT,
    'l1 executed 3 r3',
  ]),
  entry(
    'rule-batch-is-whole-broken',
    'l1 goes on to slot 3 without r2',
    ['l1 executed 1 r1', 'l1 skipped 2 r1', 'l1 executed 3 r3'],
    'batch-is-whole',
  ),
];
