import { expect, it } from 'vitest';
import { heapFill } from './heap.nodejs.js';

const MB = 2 ** 20;
/** Leaves 100 MB to the old generation, after three semispaces of 16 MB. */
const HEAP_LIMIT_BYTES = 148 * MB;

const space = (name: string, megabytes: number, usedMegabytes: number) => ({
  space_name: name,
  space_size: megabytes * MB,
  space_used_size: usedMegabytes * MB,
  space_available_size: (megabytes - usedMegabytes) * MB,
  physical_space_size: megabytes * MB,
});

it.each([
  { pages: 80, used: 70, young: 0, isFull: false },
  { pages: 80, used: 78, young: 0, isFull: true },
  { pages: 90, used: 60, young: 0, isFull: true },
  { pages: 80, used: 60, young: 10, isFull: true },
  { pages: 70, used: 70, young: 10, isFull: false },
])(
  'with $used MB in $pages MB of pages and $young MB of young objects, a heap of 100 MB is full: $isFull',
  ({ pages, used, young, isFull }) => {
    const spaces = [space('old_space', pages, used), space('new_space', 32, young)];
    expect(heapFill(0.75, spaces, HEAP_LIMIT_BYTES) > 1).toBe(isFull);
  },
);

it('takes a heap for full if it has no room beside the usual young generation', () => {
  expect(heapFill(0.75, [space('old_space', 10, 10)], 35 * MB)).toBeGreaterThan(1);
});
