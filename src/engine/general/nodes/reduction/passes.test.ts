import { expect, it } from 'vitest';
import { nodeProtocol } from '../../../../../model/nodes/node-protocol.js';
import { exploreProtocol } from '../../protocol.js';

const WAKING_TICK = 3;

/** The first tick sends two messages. Only `alarm` ever has an effect, and only two ticks later. */
const sleeper = (onTick: (ticks: number) => void = () => undefined, canWake = false) =>
  nodeProtocol<{ sleepers: number }, string>({
    nodes: {
      sleepers: {
        names: ['s'],
        initial: 0,
        steps: {
          tick(ticks) {
            onTick(ticks);
            const messages = ticks === 0 ? ['aimless', 'alarm'] : [];
            return { state: ticks + 1, send: messages.map((message) => ({ to: 's', message })) };
          },
        },
        receive: (ticks, message) => ({
          state: message === 'alarm' && ticks === WAKING_TICK ? -1 : ticks,
        }),
      },
    },
    properties: [
      { name: 'Asleep', kind: 'state', holds: ({ nodes }) => canWake || nodes.sleepers.s! >= 0 },
    ],
  });

const failAt = (failing: number) => (ticks: number) => {
  if (ticks === failing) throw new Error('broken clock');
};

it.each([
  ['has no end', sleeper(), {}],
  ['reaches the state limit', sleeper(), { maxStates: 20 }],
  ['meets an exception beyond the violation', sleeper(failAt(10)), {}],
])('repeats a refuted pass that %s', (_, model, limits) => {
  expect(exploreProtocol(model, { ...limits, reduce: true })).toMatchObject({
    verdict: 'unsafe',
    reduction: { passes: 2 },
    properties: exploreProtocol(model).properties,
  });
});

it('claims no run beyond the refutation when a refuted pass is interrupted', () => {
  let latest = 0;
  const result = exploreProtocol(
    sleeper((ticks) => (latest = ticks)),
    {
      reduce: true,
      interrupted: () => (latest > 10 ? 'time' : null),
    },
  );
  expect(result).toMatchObject({ verdict: 'inconclusive', properties: [{ holds: null }] });
  expect(result.exploredLength).toBeLessThanOrEqual(WAKING_TICK);
});

it('reports the run to an exception in the steps of the unreduced model', () => {
  const runs: (readonly number[])[] = [];
  const options = { reduce: true, onFailure: (run: readonly number[]) => runs.push(run) };
  expect(() => exploreProtocol(sleeper(failAt(-1), true), options)).toThrow('broken clock');
  expect(runs).toEqual([[0, 0, 0, 2]]);
});

it('never shows a property an inbox that lacks a message', () => {
  const lengths = new Set<number>();
  const model = sleeper();
  const holds = ({ nodes, inboxes }: typeof model.initial): boolean => {
    if (nodes.sleepers.s !== 2) return true;
    lengths.add(inboxes.s!.length);
    return false;
  };
  const properties = [{ name: 'Early', kind: 'state', holds }] as const;
  const { reduction } = exploreProtocol({ ...model, properties }, { reduce: true });
  expect(reduction).toMatchObject({ wholeInboxes: ['s'] });
  expect([...lengths]).toEqual([2]);
});

it('warns of an ignored message, and of a field that it misses after a later restart', () => {
  const model = nodeProtocol<{ servers: { hasSent: boolean; isOpen?: boolean } }, string>({
    crashes: 1,
    nodes: {
      servers: {
        names: ['s'],
        initial: { hasSent: false, isOpen: false },
        steps: {
          knock: ({ hasSent }) =>
            hasSent
              ? []
              : { state: { hasSent: true, isOpen: false }, send: { to: 's', message: 'knock' } },
        },
        receive: (state) => (state.isOpen === true ? { state } : []),
        restart: () => ({ hasSent: true }),
      },
    },
    properties: [],
  });
  const { coverage, missingFields } = exploreProtocol(model, { reduce: true, watchesFields: true });
  expect(coverage.filter(({ effective }) => effective === 0)).toMatchObject([{ kind: 'receive' }]);
  expect(missingFields).toMatchObject([{ kind: 'restart', field: 'isOpen' }]);
});
