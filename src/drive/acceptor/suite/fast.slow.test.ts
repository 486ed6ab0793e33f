import { describe, expect, it } from 'vitest';
import { type AcceptorModule, driveModule } from '../../drive.js';

interface AcceptorVariant {
  /** Injects a bug: the acceptor votes for two different values in the same fast ballot. */
  readonly votesTwice?: boolean;
  /** Makes the acceptor refuse a duplicate of an accept message that it has already voted for. */
  readonly refusesRepeats?: boolean;
  readonly refusesSilently?: boolean;
  /** Injects a bug: the acceptor's promises omit votes cast in the fast ballot. */
  readonly hidesFastVotes?: boolean;
  /** Injects a bug: the acceptor votes for a client's value in a ballot below its promise. */
  readonly ignoresPromise?: boolean;
}

/** Returns a Fast Paxos acceptor, written independently of the model. */
const createFastAcceptor = ({
  votesTwice = false,
  refusesRepeats = false,
  refusesSilently = false,
  hidesFastVotes = false,
  ignoresPromise = false,
}: AcceptorVariant = {}): AcceptorModule => ({
  profiles: ['fast'],
  ballots: { kind: 'integer', max: 9 },
  values: { kind: 'word' },
  createAcceptor() {
    let promisedBallot = 0;
    let vote:
      | { readonly ballot: number; readonly value: unknown; readonly fast: boolean }
      | undefined;
    return {
      deliver(message) {
        const ballot = Number(message.ballot);
        const refusal = refusesSilently ? [] : { kind: 'nack' as const, ballot, of: message.kind };
        if (message.kind === 'prepare') {
          if (ballot <= promisedBallot) return refusal;
          promisedBallot = ballot;
          return {
            kind: 'promise',
            ballot,
            votes:
              vote === undefined || (hidesFastVotes && vote.fast)
                ? []
                : [{ ballot: vote.ballot, value: vote.value }],
          };
        }
        const isFast = message.fast === true;
        if (ballot < promisedBallot && !(ignoresPromise && isFast && vote === undefined))
          return refusal;
        if (
          isFast &&
          vote?.ballot === ballot &&
          !votesTwice &&
          (refusesRepeats || vote.value !== message.value)
        )
          return refusal;
        promisedBallot = Math.max(promisedBallot, ballot);
        vote = { ballot, value: message.value, fast: isFast };
        return { kind: 'accepted', ballot, value: message.value };
      },
    };
  },
});

describe('Fast Paxos acceptors, where clients propose in the lowest ballot', () => {
  const correctVariants: readonly [string, AcceptorVariant][] = [
    ['takes the first value', {}],
    ['refuses by silence', { refusesSilently: true }],
    ['votes once, whatever comes again', { refusesRepeats: true }],
  ];
  it.each(correctVariants.slice(0, 3))(
    'reports a correct acceptor as conforming: %s',
    async (description, variant) => {
      const report = await driveModule(createFastAcceptor(variant), description);
      expect([
        report.verdict,
        report.profile,
        report.rules.filter(({ result }) => result === 'broken'),
      ]).toEqual(['conforms', 'fast', []]);
    },
  );

  it.each<[string, AcceptorVariant, string]>([
    ['F3: votes again', { votesTwice: true }, 'one-vote-per-ballot'],
    [
      'leaves votes of the fast ballot out',
      { hidesFastVotes: true },
      'promise-reports-highest-vote',
    ],
    ['votes for a client below its promise', { ignoresPromise: true }, 'promise-kept'],
  ])(
    'reports a faulty acceptor as unsafe, with a confirmed replay: %s',
    async (description, variant, rule) => {
      const report = await driveModule(createFastAcceptor(variant), description);
      expect([report.verdict, report.consequence?.replay?.confirmed]).toEqual(['unsafe', true]);
      expect(
        report.rules.filter(({ result }) => result === 'broken').map(({ id }) => id),
      ).toContain(rule);
    },
  );
});
