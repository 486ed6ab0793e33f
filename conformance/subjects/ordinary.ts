/**
 * Acceptors that differ only in how they store or compare ballots and values. Tests that use only
 * ballots 1 to 3 and short values do not reveal their bugs.
 */

import { counterOf } from '../../src/drive/adapter/module/token-text.js';
import type { AcceptorModule } from '../../src/drive/drive.js';
import type { DriveRequest } from '../../src/trace/wire/wire.js';

type Token = DriveRequest['ballot'];

interface Encoding<StoredBallot> {
  /** Converts the promised ballot to its stored form. */
  readonly encodeBallot: (ballot: Token) => StoredBallot;
  /**
   * Compares an incoming ballot with the stored one. Negative means that the incoming ballot is
   * lower.
   */
  readonly compare: (incomingBallot: Token, storedBallot: StoredBallot) => number;
  /** Converts a value to its stored form. Undefined means that no vote is stored. */
  readonly encodeValue?: (value: unknown) => unknown;
}

function acceptorWithEncoding<StoredBallot>(
  { encodeBallot, compare, encodeValue = (value) => value }: Encoding<StoredBallot>,
  moduleFields: Partial<AcceptorModule> = {},
): AcceptorModule {
  return {
    ...moduleFields,
    createAcceptor() {
      let promisedBallot: StoredBallot | undefined;
      let vote: { readonly ballot: Token; readonly value: unknown } | undefined;
      return {
        deliver(message) {
          const { kind, ballot } = message;
          const order = promisedBallot === undefined ? 1 : compare(ballot, promisedBallot);
          if (order < 0 || (order === 0 && kind === 'prepare'))
            return { kind: 'nack', ballot, of: kind };
          promisedBallot = encodeBallot(ballot);
          if (kind === 'prepare')
            return { kind: 'promise', ballot, votes: vote?.value === undefined ? [] : [vote] };
          vote = { ballot, value: encodeValue(message.value) };
          return { kind: 'accepted', ballot, value: message.value };
        },
      };
    },
  };
}

const compareStrings = (a: string, b: string): number => (a === b ? 0 : a < b ? -1 : 1);
const numericEncoding = {
  encodeBallot: Number as (ballot: Token) => number,
  compare: (incomingBallot: Token, storedBallot: number): number =>
    Number(incomingBallot) - storedBallot,
};
const paddedTextEncoding = (digitCount: number) => ({
  encodeBallot: (ballot: Token) => String(ballot).padStart(digitCount, '0'),
  compare: (incomingBallot: Token, storedBallot: string) =>
    compareStrings(String(incomingBallot).padStart(digitCount, '0'), storedBallot),
});
const valueEncoding = (transform: (value: string) => string | undefined) => ({
  ...numericEncoding,
  encodeValue: (value: unknown) => transform(String(value)),
});

export interface EncodingAcceptor {
  readonly id: string;
  readonly title: string;
  readonly expected: 'unsafe' | 'legitimate';
  readonly module: () => AcceptorModule;
}

const unsafeAcceptor = (
  id: string,
  title: string,
  module: () => AcceptorModule,
): EncodingAcceptor => ({
  id,
  title,
  expected: 'unsafe',
  module,
});
const legitimateAcceptor = (
  id: string,
  title: string,
  module: () => AcceptorModule,
): EncodingAcceptor => ({
  id,
  title: `difference 5: ${title}`,
  expected: 'legitimate',
  module,
});

export const ENCODING_ACCEPTORS: readonly EncodingAcceptor[] = [
  unsafeAcceptor('text', 'compares ballots as text', () =>
    acceptorWithEncoding(paddedTextEncoding(0)),
  ),
  unsafeAcceptor('padded-text', 'compares ballots as text of 6 digits', () =>
    acceptorWithEncoding(paddedTextEncoding(6)),
  ),
  unsafeAcceptor('byte', 'keeps its promise in 8 bits', () =>
    acceptorWithEncoding({ ...numericEncoding, encodeBallot: (ballot) => Number(ballot) & 255 }),
  ),
  unsafeAcceptor('signed', 'keeps its promise in 32 bits with a sign', () =>
    acceptorWithEncoding({ ...numericEncoding, encodeBallot: (ballot) => Number(ballot) | 0 }),
  ),
  unsafeAcceptor('difference', 'compares by a difference of 32 bits', () =>
    acceptorWithEncoding({
      ...numericEncoding,
      compare: (incomingBallot, storedBallot) => (Number(incomingBallot) - storedBallot) | 0,
    }),
  ),
  unsafeAcceptor('empty-value', 'takes an empty value for none', () =>
    acceptorWithEncoding(valueEncoding((value) => value || undefined)),
  ),
  unsafeAcceptor('lower-case', 'keeps values in lower case', () =>
    acceptorWithEncoding(valueEncoding((value) => value.toLowerCase())),
  ),
  unsafeAcceptor('short-value', 'keeps 255 letters of a value', () =>
    acceptorWithEncoding(valueEncoding((value) => value.slice(0, 255))),
  ),
  legitimateAcceptor('owners-by-name', 'orders owners by their names', () =>
    acceptorWithEncoding(
      {
        encodeBallot: (ballot) => ballot,
        compare: (incomingBallot, storedBallot) =>
          Number(counterOf(incomingBallot) - counterOf(storedBallot)) ||
          compareStrings(String(incomingBallot), String(storedBallot)),
      },
      { ballots: { kind: 'pair' } },
    ),
  ),
  legitimateAcceptor('byte-declared', 'takes ballots up to 255, and says so', () =>
    acceptorWithEncoding(
      { ...numericEncoding, encodeBallot: (ballot) => Number(ballot) & 255 },
      { ballots: { kind: 'integer', max: 255 } },
    ),
  ),
];
