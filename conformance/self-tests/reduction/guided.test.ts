/** Tests the search for a run to a violation that sets have reached. sets.test.ts has random models. */

import { afterEach, describe, expect, it, vi } from 'vitest';
import { nodeProtocol } from '../../../model/nodes/node-protocol.js';
import { GuidedFrontier } from '../../../src/engine/general/nodes/sets/guided-frontier.js';
import { Pursuit } from '../../../src/engine/general/nodes/sets/pursuit.js';
import { exploreProtocol } from '../../../src/engine/general/protocol.js';
import { runToCompletion } from '../../../src/engine/search-limits.js';
import { GUIDED } from './compare-sets.js';

afterEach(() => void vi.restoreAllMocks());

/** Has 10^3 states, or 220 classes. `Low` fails after 9 steps, and `Uneven` after 12. */
const digits = ({ symmetric = false, readsInbox = false } = {}) =>
  nodeProtocol<{ digits: number }, never>({
    nodes: {
      digits: {
        names: ['a', 'b', 'c'],
        symmetric,
        initial: 0,
        receive: () => [],
        steps: {
          up: (digit, context) =>
            digit < 9 && !(readsInbox && context.inbox.length > 0) ? { state: digit + 1 } : [],
        },
      },
    },
    properties: [
      {
        name: 'Low',
        kind: 'state',
        holds: ({ nodes }) => !Object.values(nodes.digits).includes(9),
      },
      {
        name: 'Uneven',
        kind: 'state',
        holds: ({ nodes }) => Object.values(nodes.digits).some((digit) => digit !== 4),
      },
      { name: 'True', kind: 'state', holds: () => true },
      {
        name: 'Full',
        kind: 'possibility',
        holds: ({ nodes }) => Object.values(nodes.digits).every((digit) => digit === 9),
      },
    ],
  });

const OPEN = { holds: null };
const ONLY_GUIDED_RUN = {
  verdict: 'unsafe',
  complete: false,
  properties: [{ holds: false, run: { shorterMayExist: true } }, OPEN, OPEN, OPEN],
};

describe('a guided search', () => {
  it.each([{}, { symmetric: true }, { readsInbox: true }])(
    'finds a run beyond the state limit, and decides nothing else (%j)',
    (parameters) => {
      const result = exploreProtocol(digits(parameters), { ...GUIDED, maxStates: 20 });
      expect(result).toMatchObject({ ...ONLY_GUIDED_RUN, limit: null, exploredLength: 0 });
      expect(result.properties[0]!.run!.transitions).toHaveLength(9);
      expect(result.reduction).not.toHaveProperty('violatedBeyondLimit');
    },
  );

  it('omits the messages and crashes that the violating state lacks', () => {
    const model = nodeProtocol<{ digits: number; logs: null }, number>({
      crashes: 5,
      nodes: {
        digits: {
          names: ['a'],
          initial: 0,
          steps: {
            up: (digit) => (digit < 6 ? { state: digit + 1 } : []),
            tell: (message) => ({ send: { to: 'log', message } }),
          },
          restart: (digit) => digit,
        },
        logs: { names: ['log'], initial: null },
      },
      properties: [{ name: 'Low', kind: 'state', holds: ({ nodes }) => nodes.digits.a !== 6 }],
    });
    expect(exploreProtocol(model, { ...GUIDED, maxStates: 10 }).verdict).toBe('unsafe');
  });

  it('gives way to a shortest run that is near', () => {
    const { run } = exploreProtocol(digits(), { ...GUIDED, statesForShortest: 500 }).properties[0]!;
    expect(run!.transitions).toHaveLength(9);
    expect(run).not.toHaveProperty('shorterMayExist');
  });

  it.each([
    [10, true],
    [150, false],
  ])('at most doubles a search of %i states for a shortest run', (setsAfter, isGuided) => {
    // 220 states lie within the 9 steps of the run.
    const { run } = exploreProtocol(digits(), { reduce: true, setsAfter }).properties[0]!;
    expect('shorterMayExist' in run!).toBe(isGuided);
  });

  it('does not wait longer for a shortest run because a pass is repeated', () => {
    // The message seems dead until the digit is 3.
    const send = { to: 'a', message: 'jump' };
    const model = nodeProtocol<{ digits: number }, string>({
      nodes: {
        digits: {
          names: ['a'],
          initial: 0,
          steps: { up: (digit) => (digit < 3 ? { state: digit + 1, send } : []) },
          receive: (digit) => (digit === 3 ? { state: 9 } : []),
        },
      },
      properties: [{ name: 'Low', kind: 'state', holds: ({ nodes }) => nodes.digits.a !== 9 }],
    });
    expect(exploreProtocol(model, { ...GUIDED, statesForShortest: 4 })).toMatchObject({
      properties: [{ run: { shorterMayExist: true } }],
      reduction: { passes: 2 },
    });
  });

  it('is repeated with more states once the ordinary search has caught up', () => {
    const model = digits();
    const bounds: (number | undefined)[] = [];
    const pursuit = new Pursuit(model, {}, function* (protocol, _, { maxStates }) {
      bounds.push(maxStates);
      yield;
      return { ...exploreProtocol(protocol, { maxStates: 1 }), orders: undefined };
    });
    // A real search would take seconds to get this far.
    const ordinary = {
      distinct: 0,
      canContinue: (): boolean => ordinary.distinct < 2_000_000,
      *explore(pauseAt: number) {
        ordinary.distinct = pauseAt;
        yield;
      },
    };
    runToCompletion(pursuit.explore(ordinary as never, { index: 0 } as never));
    expect(bounds).toEqual([1_000_000, 4_000_000]);
  });

  it.each([
    ['finds nothing', () => false],
    ['throws', () => expect.unreachable()],
  ])('leaves the verdict to the ordinary search if it %s', (_, select) => {
    vi.spyOn(GuidedFrontier.prototype, 'select').mockImplementation(select);
    expect(exploreProtocol(digits(), GUIDED).verdict).toBe('unsafe');
    expect(exploreProtocol(digits(), { ...GUIDED, maxStates: 20 }).verdict).toBe('inconclusive');
  });

  it('obeys the state limit', () => {
    expect(exploreProtocol(digits(), { ...GUIDED, maxStates: 5 })).toMatchObject({
      verdict: 'inconclusive',
      limit: 'states',
      reduction: { violatedBeyondLimit: 'Low' },
    });
  });

  it('names the invariant before it has the run, and obeys the time limit', () => {
    let named: string | undefined;
    const result = exploreProtocol(digits(), {
      ...GUIDED,
      progress: ({ violated }) => (named = violated),
      interrupted: () => (named === 'Low' ? 'time' : null),
    });
    expect(result).toMatchObject({
      verdict: 'inconclusive',
      limit: 'time',
      reduction: { violatedBeyondLimit: 'Low' },
    });
  });
});

describe.each([false, true])('a search that continues (symmetric: %s)', (symmetric) => {
  const model = digits({ symmetric });
  const options = { ...GUIDED, exhaust: true };

  it(
    'has the shortest runs of both invariants, and the counts of the ordinary search',
    { tags: 'long' },
    () => {
      const result = exploreProtocol(model, options);
      expect(result.properties.map(({ holds }) => holds)).toEqual([false, false, true, true]);
      expect(result).toEqual({
        ...exploreProtocol(model, { ...options, setsAfter: Infinity }),
        bytes: expect.any(Number) as number,
      });
    },
  );

  it('keeps the guided run at a limit, and leaves the other properties open', () => {
    const result = exploreProtocol(model, { ...options, maxStates: 20 });
    expect(result).toMatchObject({ ...ONLY_GUIDED_RUN, limit: 'states' });
  });
});
