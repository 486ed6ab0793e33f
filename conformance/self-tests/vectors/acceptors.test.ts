/** Checks the shipped acceptor vectors as plain JSON, without the code that generates them. */

import { describe, expect, test } from 'vitest';
import { stateCover } from '../../../src/vectors/cases/acceptor-exploration.js';
import * as blogPostAcceptor from '../../subjects/seed.js';
import {
  type Adapter,
  type Message,
  type VectorFile,
  run,
} from '../../vectors/typescript/runner.js';
import { runModule } from './module-adapter.js';
import { loadShipped } from './shipped-files.js';

/** An input, or the message that it delivers. */
interface Event {
  readonly kind: string;
  readonly ballot?: number;
  readonly slot?: number;
  readonly from?: number;
  readonly value?: string;
}

interface History {
  readonly name: string;
  readonly requires: readonly string[];
  readonly events: readonly Event[];
}

const historiesOf = ({ groups, inputs, waits }: VectorFile): History[] =>
  groups.flatMap(({ cases, requires }) =>
    cases.map((name) => ({
      name,
      requires,
      events: name
        .split(' ')
        .flatMap((step) => waits[step]?.retry ?? [step])
        .map((step) => inputs[step]!.input)
        .map((input) => (input.message ?? { ...input, kind: input.command }) as Event),
    })),
  );

const singleDecree = loadShipped('acceptor');
const histories = [singleDecree, loadShipped('multi-acceptor')].flatMap(historiesOf);

const ofKind = (events: readonly Event[], kind: string): Event[] =>
  events.filter((event) => event.kind === kind);
const conflicts = (a: Event, b: Event): boolean => a.slot === b.slot && a.value !== b.value;
const casesWhere = (isWrong: (history: History) => boolean): string[] =>
  histories.filter(isWrong).map(({ name }) => name);

describe('the state cover', () => {
  // A promise for ballot p goes with no vote, or with a vote in one of p ballots.
  test('reaches every single-decree state (B=3 V=2)', () => {
    expect(stateCover({ ballots: 3, hasFreeValues: true })).toHaveLength(1 + 3 + 5 + 7);
  });

  test('reaches every state of two slots (B=2, fixed values)', () => {
    expect(stateCover({ ballots: 2, slots: 2 })).toHaveLength(1 + 2 ** 2 + 3 ** 2);
  });
});

describe('every acceptor case is a history of a correct cluster', () => {
  test('a ballot proposes one value per slot', () => {
    expect(
      casesWhere(({ events }) => {
        const accepts = ofKind(events, 'accept');
        return accepts.some((a) => accepts.some((b) => a.ballot === b.ballot && conflicts(a, b)));
      }),
    ).toEqual([]);
  });

  test('a ballot proposes only in the slots that it prepared', () => {
    expect(
      casesWhere(({ events }) =>
        ofKind(events, 'prepare').some(({ ballot, from = 1 }) =>
          ofKind(events, 'accept').some((a) => a.ballot === ballot && (a.slot ?? 1) < from),
        ),
      ),
    ).toEqual([]);
  });

  test('a prepare for all slots has no `from`', () => {
    expect(casesWhere(({ events }) => events.some(({ from }) => from === 1))).toEqual([]);
  });

  test('a ballot that starts after a decision proposes no other value', () => {
    expect(
      casesWhere(({ events }) =>
        ofKind(events, 'decided').some((decision) => {
          const before = events.slice(0, events.indexOf(decision));
          const latest = Math.max(0, ...before.map(({ ballot = 0 }) => ballot));
          return ofKind(events, 'accept').some((a) => a.ballot! > latest && conflicts(a, decision));
        }),
      ),
    ).toEqual([]);
  });

  test('a slot is decided once, and in slot order unless the case requires decided-gaps', () => {
    expect(
      casesWhere(({ events, requires }) => {
        const slots = ofKind(events, 'decided').map(({ slot }) => slot);
        return requires.includes('decided-gaps')
          ? new Set(slots).size < slots.length
          : slots.some((slot, index) => slot !== index + 1);
      }),
    ).toEqual([]);
  });
});

test(
  "the blog post's acceptor fails [promise-reports-highest-vote]",
  { tags: 'long' },
  async () => {
    const groups = singleDecree.groups.filter(({ id }) => id === 'transitions');
    const { failures } = await runModule({ ...singleDecree, groups }, blogPostAcceptor);
    expect(failures[0]?.rule).toBe('promise-reports-highest-vote');
  },
);

describe.each(['acceptor', 'multi-acceptor'])('%s, with an acceptor that keeps all votes', (id) => {
  type Report = (votes: Message[]) => Message[];
  const file = loadShipped(id);

  function start(report: Report): Adapter {
    const votes: Message[] = [];
    let promised = 0;
    return ({ message }) => {
      const { kind, ...fields } = message as Message;
      if (Number(fields.ballot) < promised) return [];
      promised = Number(fields.ballot);
      if (kind === 'prepare') return [{ kind: 'promise', ...fields, votes: report([...votes]) }];
      votes.push(fields);
      return [{ kind: 'accepted', ...fields }];
    };
  }

  test.each<[string, boolean, Report]>([
    ['lists the oldest first', true, (votes) => votes],
    ['lists the newest first', true, (votes) => votes.reverse()],
    ['lists only two', false, (votes) => votes.slice(0, 2)],
    [
      'invents a higher vote',
      false,
      (votes) => votes.flatMap((vote) => [vote, { ...vote, ballot: Number(vote.ballot) + 1 }]),
    ],
  ])('a promise that %s passes: %s', { tags: 'long' }, async (_, passes, report) => {
    const { completed, failures } = await run(file, () => start(report));
    expect(completed).toBeGreaterThan(0);
    expect(failures.length === 0).toBe(passes);
  });
});
