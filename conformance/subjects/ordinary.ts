/** Acceptors that are correct in all but how they keep or compare a ballot or a value: ballots 1 to 3 and short words do not show it. */
import type { DriveRequest } from '../../src/trace/wire/wire.js';
import type { AcceptorModule } from '../../src/drive/drive.js';
import { counterOf } from '../../src/drive/module/token-text.js';

type Token = DriveRequest['ballot'];

interface Habits<Kept> {
  /** How it keeps the ballot promised. */
  readonly keep: (ballot: Token) => Kept;
  /** Below 0: what came is lower than what is kept. */
  readonly compare: (came: Token, kept: Kept) => number;
  /** How it keeps a value; undefined: there is no vote. */
  readonly store?: (value: unknown) => unknown;
}

function acceptor<Kept>(
  { keep, compare, store = (value) => value }: Habits<Kept>,
  more: Partial<AcceptorModule> = {},
): AcceptorModule {
  return {
    ...more,
    createAcceptor() {
      let promised: Kept | undefined;
      let vote: { readonly ballot: Token; readonly value: unknown } | undefined;
      return {
        deliver(message) {
          const { kind, ballot } = message;
          const order = promised === undefined ? 1 : compare(ballot, promised);
          if (order < 0 || (order === 0 && kind === 'prepare'))
            return { kind: 'nack', ballot, of: kind };
          promised = keep(ballot);
          if (kind === 'prepare')
            return { kind: 'promise', ballot, votes: vote?.value === undefined ? [] : [vote] };
          vote = { ballot, value: store(message.value) };
          return { kind: 'accepted', ballot, value: message.value };
        },
      };
    },
  };
}

const inOrder = (one: string, other: string): number => (one === other ? 0 : one < other ? -1 : 1);
const numbers = {
  keep: Number as (ballot: Token) => number,
  compare: (came: Token, kept: number): number => Number(came) - kept,
};
const padded = (digits: number) => ({
  keep: (ballot: Token) => String(ballot).padStart(digits, '0'),
  compare: (came: Token, kept: string) => inOrder(String(came).padStart(digits, '0'), kept),
});
const text = (change: (value: string) => string | undefined) => ({
  ...numbers,
  store: (value: unknown) => change(String(value)),
});

export interface Ordinary {
  readonly id: string;
  readonly title: string;
  readonly expected: 'unsafe' | 'legitimate';
  readonly module: () => AcceptorModule;
}

const wrong = (id: string, title: string, module: () => AcceptorModule): Ordinary => ({
  id,
  title,
  expected: 'unsafe',
  module,
});
const right = (id: string, title: string, module: () => AcceptorModule): Ordinary => ({
  id,
  title: `difference 5: ${title}`,
  expected: 'legitimate',
  module,
});

export const ORDINARY: readonly Ordinary[] = [
  wrong('text', 'compares ballots as text', () => acceptor(padded(0))),
  wrong('padded-text', 'compares ballots as text of 6 digits', () => acceptor(padded(6))),
  wrong('byte', 'keeps its promise in 8 bits', () =>
    acceptor({ ...numbers, keep: (ballot) => Number(ballot) & 255 }),
  ),
  wrong('signed', 'keeps its promise in 32 bits with a sign', () =>
    acceptor({ ...numbers, keep: (ballot) => Number(ballot) | 0 }),
  ),
  wrong('difference', 'compares by a difference of 32 bits', () =>
    acceptor({ ...numbers, compare: (came, kept) => (Number(came) - kept) | 0 }),
  ),
  wrong('empty-value', 'takes an empty value for none', () =>
    acceptor(text((value) => value || undefined)),
  ),
  wrong('lower-case', 'keeps values in lower case', () =>
    acceptor(text((value) => value.toLowerCase())),
  ),
  wrong('short-value', 'keeps 255 letters of a value', () =>
    acceptor(text((value) => value.slice(0, 255))),
  ),
  right('owners-by-name', 'orders owners by their names', () =>
    acceptor(
      {
        keep: (ballot) => ballot,
        compare: (came, kept) =>
          Number(counterOf(came) - counterOf(kept)) || inOrder(String(came), String(kept)),
      },
      { ballots: { kind: 'pair' } },
    ),
  ),
  right('byte-declared', 'takes ballots up to 255, and says so', () =>
    acceptor(
      { ...numbers, keep: (ballot) => Number(ballot) & 255 },
      { ballots: { kind: 'integer', max: 255 } },
    ),
  ),
];
