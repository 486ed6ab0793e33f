import { expect, it } from 'vitest';
import { chosenVotes } from '../../../model/learner.js';
import { messageHistoryOf } from '../../../model/synod.js';
import { nextAutomaticStep } from './automatic.js';
import { parseRunAction, serializeRunAction } from './run-action.js';
import { type Run, clusterAt, executeRun, withStep } from './run.js';
import { parseRun } from './testing/parse-run.js';
import { repairsAfter } from './traffic.js';

function runOut(run: Run): Run {
  const action = nextAutomaticStep(run);
  return action.kind === 'standstill' ? run : runOut(withStep(run, action));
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

const stepsOf = ({ actions }: Run): string => actions.map(serializeRunAction).join(' ');

const THREE_PROMISES =
  'prepare1 prepare1~a1 prepare1~a2 prepare1~a3 accept1x accept1x~a1 lose:accept1x~a2 ' +
  'lose:accept1x~a3 prepare2 prepare2~a1 prepare2~a2 prepare2~a3';

it.each([
  ['single-decree Paxos', {}, 'accept2x'],
  ['a log', { slots: 2 }, 'accept2x'],
  // The value y stands for an update of ballot 1's value.
  ['a register', { isRegister: true }, 'accept2y'],
] as const)('adopts the highest vote among all promises, in %s', (_, config, proposal) => {
  expect(nextAutomaticStep(parseRun(THREE_PROMISES, config))).toEqual(parseRunAction(proposal));
});

it('lets a successor finish the work of a leader that crashed in phase 2', () => {
  const crashed = 'prepare1 prepare1~a1 prepare1~a2 prepare1~a3 accept1x accept1x~a1 down~p1';
  expect(stepsOf(runOut(parseRun(crashed)))).toBe(
    `${crashed} prepare2 prepare2~a1 prepare2~a2 accept2x prepare2~a3 accept2x~a1 accept2x~a2 accept2x~a3`,
  );
});

it('does not resume the ballot of a restarted leader', () => {
  const run = runOut(parseRun('prepare1 prepare1~a1 prepare1~a2 down~p1 up~p1', { ballots: 2 }));
  expect(chosenIn(run)).toEqual(['2 y']);
});

it('decides nothing with a minority, and decides once a link is mended', () => {
  const waiting = runOut(parseRun('cut~a2 cut~a3', { ballots: 2 }));
  expect(stepsOf(waiting)).toBe('cut~a2 cut~a3 prepare1 prepare1~a1');
  expect(nextAutomaticStep(waiting)).toMatchObject({ awaitsRepair: true });
  expect(chosenIn(runOut(withStep(waiting, parseRunAction('mend~a2')!)))).toEqual(['1 x', '2 x']);
});

it('skips the ballots of a leader that is cut off', () => {
  expect(chosenIn(runOut(parseRun('cut~p1')))).toEqual(['2 y']);
});

it.each([
  ['single-decree Paxos', {}, 8, 'p1'],
  ['a log', { slots: 2 }, 8, 'p1'],
  ['a register', { isRegister: true }, 5, 'p2'],
] as const)('adds ballots to a duel up to the limit, in %s', (_, config, limit, loser) => {
  const duel = runOut(parseRun('prepare1 prepare2', config));
  expect([duel.config.ballots, chosenIn(duel)]).toEqual([limit, []]);
  expect(nextAutomaticStep(duel)).toMatchObject({
    reason: expect.stringMatching(`^${loser} would try again.* end at ${limit}`),
  });
  expect(chosenIn(runOut(withStep(duel, parseRunAction(`down~${loser}`)!)))).not.toEqual([]);
});

it('adds a ballot after a decision only if a fault follows', () => {
  const decided = runOut(parseRun('', { ballots: 1 }));
  expect(decided.config.ballots).toBe(1);
  const wiped = parseRun(`${stepsOf(decided)} wipe~a1 wipe~a2`, { ballots: 1 });
  expect(chosenIn(runOut(wiped))).toEqual(['1 x', '2 y']);
});

it('restarts every node and mends every link before a search', () => {
  const { actions } = parseRun('down~a1 down~a2 crash~a1 down~p2 cut~p1 cut~a1 cut~a3 mend~a1');
  expect(repairsAfter(actions)).toEqual(parseRun('crash~a2 up~p2 mend~p1 mend~a3').actions);
});
