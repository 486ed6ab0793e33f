import { expect, it } from 'vitest';
import { nodeProtocol } from '../../../../../model/nodes/node-protocol.js';
import { sampleOf } from '../../../../testing/sample.js';
import { exploreProtocol } from '../../protocol.js';

interface Flags {
  readonly x: number;
  readonly y: number;
}

/** Reads `y` only where `x` is set, so each renaming reads other fields. */
const digitOf = (flags: Flags): number => (flags.x === 0 ? 0 : 1 + flags.y);

/** Uses more than single fields, but only in late states. */
const digitOfCopy = (flags: Flags): number =>
  digitOf(flags) === 2 ? digitOf({ ...flags }) : digitOf(flags);

function outcomeOf(forbidden: string, read: typeof digitOf, reduce: boolean): string {
  const model = nodeProtocol<{ all: Flags }, never>({
    nodes: {
      all: {
        names: Array.from(forbidden, (_, index) => `n${index}`),
        symmetric: true,
        initial: { x: 0, y: 0 },
        steps: { set: (state) => [{ state: { ...state, x: 1 } }, { state: { ...state, y: 1 } }] },
      },
    },
    properties: [
      {
        name: 'Differs',
        kind: 'state',
        holds: ({ nodes }) =>
          Object.values(nodes.all).some((flags, index) => String(read(flags)) !== forbidden[index]),
      },
    ],
  });
  try {
    return exploreProtocol(model, { reduce }).verdict;
  } catch (error) {
    return (error as { code: string }).code;
  }
}

const PATTERNS = [
  ...Array.from({ length: 27 }, (_, number) => number.toString(3).padStart(3, '0')),
  ...['0212', '2222', '000002', '222212', '222222'],
];

it.each(
  sampleOf(1, [
    [digitOf, false],
    [digitOf, true],
    [digitOfCopy, false],
    [digitOfCopy, true],
  ]),
)('refuses an invariant that fails in only one renaming of a state (%#)', (read, reduce) => {
  for (const pattern of PATTERNS)
    expect(outcomeOf(pattern, read, reduce), pattern).toBe(
      new Set(pattern).size === 1 ? 'unsafe' : 'NOT_A_SYMMETRY',
    );
});
