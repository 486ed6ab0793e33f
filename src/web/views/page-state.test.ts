import { expect, it } from 'vitest';
import { DEFAULT_CONFIG } from '../run/config.js';
import { openLink, stateFromHash } from './flow.js';
import { type PageCommand, INITIAL_PAGE_STATE, currentRun, reducePageState } from './page-state.js';

const prepare = (ballot: number): PageCommand => ({
  kind: 'take',
  action: { kind: 'prepare', ballot },
});
const configure = (ballots: number, ...mutants: string[]): PageCommand => ({
  kind: 'configure',
  config: { ...DEFAULT_CONFIG, ballots, mutants },
});
const START_OVER: PageCommand = { kind: 'clear' };

it.each([
  ['a step has added ballots', [prepare(5)], 3],
  ['a bug is added to such a run', [prepare(5), configure(5, 'P1')], 3],
  ['the Lab has added ballots', [configure(6), prepare(1)], 6],
  ['both have, twice', [configure(4), prepare(5), START_OVER, prepare(6)], 4],
  ['a link has fewer ballots', [openLink('#cluster=3,2,2,2')!, prepare(3)], 2],
])('starts over with the configured ballots if %s', (_, commands, ballots) => {
  const state = [...commands, START_OVER].reduce(reducePageState, INITIAL_PAGE_STATE);
  expect(currentRun(state)).toMatchObject({ config: { ballots }, actions: [] });
});

it('opens all 24 steps of a link that was saved when lesson 4 had that many', () => {
  const state = stateFromHash(
    '#lesson=4&cluster=5,2,4,2&run=prepare1,prepare1~a1,prepare1~a2,prepare1~a3,prepare2,accept1x,prepare2~a1,accept1x~a1,prepare2~a2,accept1x~a2,prepare2~a3,accept1x~a3,prepare3,prepare3~a1,prepare3~a2,prepare3~a3,accept2y,accept2y~a1,accept2y~a2,accept2y~a3,prepare4,accept3x,accept3x~a1,accept3x~a2&state=47947d99',
  )!;
  expect(state).toMatchObject({ cursor: 24, lesson: 4, notice: null });
});
