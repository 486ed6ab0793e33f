import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { EMPTY_HISTORY, say } from '../../../model/history.js';
import { majorities } from '../../../model/quorum.js';
import type { Reply } from '../../../model/words.js';
import { mentionedIn } from './mentioned-ballots.js';
import { CheckState } from './state.js';

const ballot = fc.integer({ min: 1, max: 6 });
const vote = fc.record({ ballot, value: fc.nat(1) });
const reply: fc.Arbitrary<Reply> = fc.oneof(
  fc.record({ kind: fc.constant('promise' as const), ballot, vote: fc.option(vote) }),
  vote.map((cast) => ({ kind: 'accepted' as const, ...cast })),
);
const act = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({ kind: fc.constant('hear' as const), acceptor: fc.nat(2), reply }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ kind: fc.constantFrom('open' as const, 'own' as const), ballot }),
  },
  { weight: 2, arbitrary: fc.record({ kind: fc.constant('propose' as const), vote }) },
  {
    weight: 1,
    arbitrary: fc.record({
      kind: fc.constantFrom('copy' as const, 'cluster' as const, 'identity' as const),
    }),
  },
);
const acts = fc.array(act, { maxLength: 40 });

const plain = (data: unknown): unknown => JSON.parse(JSON.stringify(data)) as unknown;

describe('what a checker knows', () => {
  it('does not change any more for those who took a copy, whatever either of them hears (100 runs)', () => {
    fc.assert(
      fc.property(acts, acts, (before, after) => {
        const taken: { readonly held: unknown; readonly then: unknown }[] = [];
        const run = (state: CheckState, steps: typeof before): CheckState => {
          for (const step of steps) {
            switch (step.kind) {
              case 'hear':
                state.hear(step.acceptor, step.reply, 1);
                break;
              case 'open':
                state.open(step.ballot);
                break;
              case 'own':
                state.own(step.ballot, { node: 'p1', at: 'p1' }, 1);
                break;
              case 'propose':
                state.propose(step.vote, 1);
                break;
              case 'cluster':
                taken.push({ held: state.cluster, then: plain(state.cluster) });
                break;
              case 'copy': {
                const copy = state.copy();
                taken.push({ held: copy, then: plain(copy) });
                break;
              }
              case 'identity':
                state.identity((list) => taken.push({ held: list, then: plain(list) }));
                break;
            }
          }
          return state;
        };
        const state = run(new CheckState(majorities(3)), before);
        const copy = state.copy();
        const then = plain(state);
        run(copy, after);
        expect(plain(state)).toEqual(then);
        run(state, after);
        for (const each of taken) expect(plain(each.held)).toEqual(each.then);
        // The lists are those of the model, which changes none.
        state.acceptors.forEach(({ history }, acceptor) => {
          const said = [...before, ...after].flatMap((step) =>
            step.kind === 'hear' && step.acceptor === acceptor ? [step.reply] : [],
          );
          expect(history).toEqual(said.reduce(say, EMPTY_HISTORY));
        });
      }),
    );
  });

  it('mentions the ballots that it can rename', () => {
    fc.assert(
      fc.property(acts, (steps) => {
        const state = new CheckState(majorities(3));
        for (const step of steps) {
          if (step.kind === 'hear') state.hear(step.acceptor, step.reply, 1);
          else if (step.kind === 'open') state.open(step.ballot);
          else if (step.kind === 'own') state.own(step.ballot, { node: 'p1', at: 'p1' }, 1);
          else if (step.kind === 'propose') state.propose(step.vote, 1);
        }
        const renamed = new Set<number>();
        state.renamed((given) => (renamed.add(given), given));
        expect(new Set([0, ...mentionedIn(state)])).toEqual(renamed.add(0));
      }),
    );
  });
});
