import { describe, expect, it } from 'vitest';
import type { AcceptorModule } from '../drive.js';
import { driveModule } from '../drive.js';

interface Habits {
  /** Votes for another value in a fast ballot. */
  readonly again?: boolean;
  /** Refuses what it has voted for already, when that comes again. */
  readonly once?: boolean;
  readonly silent?: boolean;
  /** Reports a vote of a fast ballot as none. */
  readonly hides?: boolean;
  /** Takes values of clients below its promise. */
  readonly late?: boolean;
}

/** Written apart from the model. */
const acceptor = ({
  again = false,
  once = false,
  silent = false,
  hides = false,
  late = false,
}: Habits = {}): AcceptorModule => ({
  profiles: ['fast'],
  ballots: { kind: 'integer', max: 9 },
  values: { kind: 'word' },
  createAcceptor() {
    let promised = 0;
    let vote:
      { readonly ballot: number; readonly value: unknown; readonly fast: boolean } | undefined;
    return {
      deliver(message) {
        const ballot = Number(message.ballot);
        const no = silent ? [] : { kind: 'nack' as const, ballot, of: message.kind };
        if (message.kind === 'prepare') {
          if (ballot <= promised) return no;
          promised = ballot;
          return {
            kind: 'promise',
            ballot,
            votes:
              vote === undefined || (hides && vote.fast)
                ? []
                : [{ ballot: vote.ballot, value: vote.value }],
          };
        }
        const isFast = message.fast === true;
        if (ballot < promised && !(late && isFast && vote === undefined)) return no;
        if (isFast && vote?.ballot === ballot && !again && (once || vote.value !== message.value))
          return no;
        promised = Math.max(promised, ballot);
        vote = { ballot, value: message.value, fast: isFast };
        return { kind: 'accepted', ballot, value: message.value };
      },
    };
  },
});

describe('acceptors where clients propose in the lowest ballot', () => {
  const correct: readonly [string, Habits][] = [
    ['takes the first value', {}],
    ['refuses by silence', { silent: true }],
    ['votes once, whatever comes again', { once: true }],
  ];
  it.each(correct.slice(0, process.env.PAXCHECK_SLOW ? 3 : 1))(
    'conforms: %s',
    async (who, habits) => {
      const report = await driveModule(acceptor(habits), who);
      expect([
        report.verdict,
        report.profile,
        report.rules.filter(({ result }) => result === 'broken'),
      ]).toEqual(['conforms', 'fast', []]);
    },
    120_000,
  );

  it.each<[string, Habits, string]>([
    ['F3: votes again', { again: true }, 'one-vote-per-ballot'],
    ['leaves votes of the fast ballot out', { hides: true }, 'promise-reports-highest-vote'],
    ['votes for a client below its promise', { late: true }, 'promise-kept'],
  ])(
    'unsafe, with a run that it repeats: %s',
    async (who, habits, rule) => {
      const report = await driveModule(acceptor(habits), who);
      expect([report.verdict, report.consequence?.replay?.confirmed]).toEqual(['unsafe', true]);
      expect(
        report.rules.filter(({ result }) => result === 'broken').map(({ id }) => id),
      ).toContain(rule);
    },
    120_000,
  );
});
