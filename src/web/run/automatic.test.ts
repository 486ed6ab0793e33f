import { expect, it } from 'vitest';
import { chosenVotes } from '../../../model/learner.js';
import { messageHistoryOf } from '../../../model/synod.js';
import { nextAutomaticAction } from './automatic.js';
import { type Run, clusterAt, executeRun } from './run.js';
import { parseRun } from './testing/parse-run.js';
import { repairsAfter } from './traffic.js';

function runOut(run: Run): Run {
  const action = nextAutomaticAction(run);
  return action === undefined ? run : runOut({ ...run, actions: [...run.actions, action] });
}

function chosenIn(run: Run): string[] {
  const execution = executeRun(run);
  expect(execution.invalidStep).toBeNull();
  const history = messageHistoryOf(execution.protocol, clusterAt(execution, run.actions.length));
  return chosenVotes(history).map(
    ({ ballot, value }) => `${ballot} ${execution.names.value(value)}`,
  );
}

it.each([
  ['correct nodes', {}, ['1 x', '2 x', '3 x']],
  ['a leader that ignores votes', { ballots: 2, mutants: ['P1'] }, ['1 x', '2 y']],
  ['a register', { ballots: 2, isRegister: true }, ['1 from v0', '2 from v1']],
  ['a log', { ballots: 1, slots: 2 }, ['1 x1', '1 x2']],
] as const)('finishes each ballot in turn, with %s', (_, config, chosen) => {
  expect(chosenIn(runOut(parseRun('', config)))).toEqual(chosen);
});

it('begins another ballot if one has lost its quorum', () => {
  const run = runOut(parseRun('prepare1 lose:prepare1~a1 lose:prepare1~a2', { ballots: 2 }));
  expect(chosenIn(run)).toEqual(['2 y']);
});

it('delivers nothing to an acceptor that is down, and waits for a quorum to restart', () => {
  const waiting = runOut(parseRun('down~a1 down~a2 prepare1', { ballots: 2 }));
  expect(waiting).toEqual(parseRun('down~a1 down~a2 prepare1 prepare1~a3', { ballots: 2 }));
  const restart = { kind: 'crash', acceptor: 0 } as const;
  expect(chosenIn(runOut({ ...waiting, actions: [...waiting.actions, restart] }))).toEqual([
    '1 x',
    '2 x',
  ]);
});

it('restarts every node and mends every link before a search', () => {
  const { actions } = parseRun('down~a1 down~a2 crash~a1 down~p2 cut~p1 cut~a1 cut~a3 mend~a1');
  expect(repairsAfter(actions)).toEqual(parseRun('crash~a2 up~p2 mend~p1 mend~a3').actions);
});
