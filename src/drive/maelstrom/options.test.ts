import { describe, expect, it } from 'vitest';
import { resolveOptions } from './options.js';

const faultsOf = (faults?: string): readonly string[] =>
  resolveOptions({ faults }, true).faultKinds;

describe('the options of a Maelstrom test', () => {
  it('leaves out the faults that Maelstrom never injects', () => {
    expect(faultsOf()).not.toContain('duplicate');
    expect(faultsOf()).not.toContain('crash');
  });

  it('lists, adds and removes faults', () => {
    expect(faultsOf('none')).toEqual([]);
    expect(faultsOf('pause, isolate')).toEqual(['isolate', 'pause']);
    expect(faultsOf('+crash')).toEqual([...faultsOf(), 'crash']);
    expect(faultsOf('-pause')).toEqual(faultsOf().filter((kind) => kind !== 'pause'));
    expect(faultsOf('partition')).toEqual(['isolate', 'split', 'cut-links']);
  });

  it('reads 2n as two clients for each node', () => {
    expect(resolveOptions({ concurrency: '2n' }).concurrencyFor(5)).toBe(10);
    expect(resolveOptions({ concurrency: '7' }).concurrencyFor(5)).toBe(7);
  });

  it('tests two cluster sizes, unless the nodes must keep files or the size is given', () => {
    expect(resolveOptions({}).clusterSizes).toEqual([3, 5]);
    expect(resolveOptions({ faults: '+crash' }).clusterSizes).toEqual([3]);
    expect(resolveOptions({ nodeCount: 7 }).clusterSizes).toEqual([7]);
  });

  it.each([
    { faults: 'constructor' },
    { faults: '' },
    { concurrency: 'n' },
    { concurrency: 0 },
    { nodeCount: 2.5 },
    { nodeCount: 1000 },
    { rate: 0 },
    { timeLimit: NaN },
    { latency: -1 },
  ])('refuses %o', (options) => {
    expect(() => resolveOptions(options)).toThrow(RangeError);
  });
});

it.each([
  ['pause,loss', true, ['pause', 'loss'], false],
  ['pause,loss', false, ['loss'], true],
  ['loss', false, ['loss'], false],
])('plans %s where suspending is possible: %s', (faults, canSuspend, faultKinds, lacksPause) => {
  expect(resolveOptions({ faults }, canSuspend)).toMatchObject({ faultKinds, lacksPause });
});
