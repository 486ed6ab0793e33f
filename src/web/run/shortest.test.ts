import { describe, expect, it } from 'vitest';
import { explore } from '../../engine/toy.js';
import { REGISTER_NAMES } from '../../../model/register.js';
import { isEnabled } from '../../../model/synod.js';
import { readAct } from './act.js';
import { DEFAULT_CONFIG, protocolOf } from './config.js';
import type { Config } from './config.js';
import type { Goal } from './goal.js';
import { goalText, propertiesOf } from './goal.js';
import { clusterAt, play } from './run.js';
import type { Outcome, Question } from './shortest.js';
import { shortestRun } from './shortest.js';
import { verdictsOf } from './verdicts.js';

function answerTo(question: Question): Outcome {
  const search = shortestRun(question);
  for (;;) {
    const { done, value } = search.next();
    if (done) return value;
  }
}

const ask = (
  config: Partial<Config>,
  goal: Goal,
  acts = '',
  more: Partial<Question> = {},
): Outcome => {
  const run = {
    config: { ...DEFAULT_CONFIG, ...config },
    acts: acts === '' ? [] : acts.split(' ').map((text) => readAct(text)!),
  };
  return answerTo({ run, from: run.acts.length, goal, ...more });
};

const lengthOf = (outcome: Outcome): number | string =>
  outcome.kind === 'found' ? outcome.acts.length : outcome.kind;

describe('shortest run', () => {
  it('is as long as the toy says, for every goal (A=2 B=2 V=2)', () => {
    for (const mutants of [[], ['P1']]) {
      const config = { ...DEFAULT_CONFIG, acceptors: 2, ballots: 2, mutants };
      const toy = explore(protocolOf(config), [
        ...propertiesOf({ kind: 'broken' }),
        ...propertiesOf({ kind: 'decision' }),
      ]);
      expect(lengthOf(ask(config, { kind: 'disagreement' }))).toBe(
        toy.shortest.get('Agreement') ?? 'never',
      );
      expect(lengthOf(ask(config, { kind: 'decision' }))).toBe(toy.shortest.get('CanChoose'));
      const broken = [...toy.shortest]
        .filter(([name]) => name !== 'CanChoose')
        .map(([, length]) => length);
      expect(lengthOf(ask(config, { kind: 'broken' }))).toBe(
        broken.length === 0 ? 'never' : Math.min(...broken),
      );
      expect(lengthOf(ask(config, { kind: 'property', name: 'SafeAt' }))).toBe(
        toy.shortest.get('SafeAt') ?? 'never',
      );
    }
  });

  it('is a run that breaks what it was asked to break, at its last step', () => {
    const found = ask({ mutants: ['A1'] }, { kind: 'disagreement' });
    const run = {
      config: { ...DEFAULT_CONFIG, mutants: ['A1'] },
      acts: found.kind === 'found' ? found.acts.map((text) => readAct(text)!) : [],
    };
    expect(verdictsOf(play(run)).find(({ property }) => property.name === 'Agreement')!.first).toBe(
      17,
    );
  });

  it('makes an event possible, of this acceptor and this value, from where the page stands', () => {
    const action = { kind: 'vote', acceptor: 2, ballot: 2, value: 1 } as const;
    const found = ask({}, { kind: 'enabled', action }, 'prepare1 prepare1~a3 prepare2 prepare2~a1');
    expect(found).toMatchObject({
      kind: 'found',
      acts: [expect.stringMatching(/^prepare2~a[23]$/), 'accept2y'],
    });
    const acts = [
      ...'prepare1 prepare1~a3 prepare2 prepare2~a1'.split(' '),
      ...(found.kind === 'found' ? found.acts : []),
    ].map((text) => readAct(text)!);
    const played = play({ config: DEFAULT_CONFIG, acts });
    expect([
      isEnabled(played.protocol, clusterAt(played, 5), action),
      isEnabled(played.protocol, clusterAt(played, 6), action),
    ]).toEqual([false, true]);
    // x is chosen: no run proposes y any more.
    expect(
      ask(
        {},
        { kind: 'enabled', action: { kind: 'accept', ballot: 2, value: 1 } },
        'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1 accept1x~a2',
      ),
    ).toMatchObject({ kind: 'never' });
    expect(goalText({ kind: 'enabled', action })).toBe('accept(2, y) → a3 possible');
  });

  it('loses an update of a register, where it forgets a promise', () => {
    const found = ask(
      { isRegister: true, ballots: 2, values: 2, mutants: ['C3'] },
      { kind: 'disagreement' },
    );
    expect([
      lengthOf(found),
      lengthOf(ask({ isRegister: true, ballots: 2, values: 2 }, { kind: 'disagreement' })),
    ]).toEqual([13, 'never']);
    expect([
      goalText({ kind: 'disagreement' }, REGISTER_NAMES),
      goalText({ kind: 'disagreement' }),
    ]).toEqual(['a lost update', 'two chosen values']);
  });

  it('tells what it looked at when it gives up, or cannot begin', () => {
    const outcome = ask({}, { kind: 'disagreement' }, '', { maxStates: 5000 });
    expect(outcome).toMatchObject({ kind: 'limit', length: expect.any(Number) });
    expect(outcome.kind === 'limit' && outcome.states > 5000 && outcome.length > 3).toBe(true);
    expect(ask({ ballots: 8, values: 4 }, { kind: 'disagreement' })).toMatchObject({
      kind: 'impossible',
      why: expect.stringContaining(';'),
    });
    expect(
      ask(
        { mutants: ['A1'] },
        { kind: 'decision' },
        'prepare1 prepare1~a1 prepare1~a2 accept1x accept1x~a1 accept1x~a2',
      ),
    ).toMatchObject({ kind: 'found', acts: [] });
  });
});
