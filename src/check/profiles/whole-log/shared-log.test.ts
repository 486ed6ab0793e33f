import fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Stamp, WholeLog } from '../../../../model/whole-log/whole.js';
import { beginningOf, begins, EMPTY_LOG, endOf, inCommon } from '../../../../model/whole-log/whole.js';
import type { SharedLog } from './shared-log.js';
import { cut, endIn, parting, SharedLogs } from './shared-log.js';

/** Leaders in turn go on from some earlier log, cut somewhere, and write some entries. */
const elections = fc.array(fc.record({ from: fc.nat(), drop: fc.nat(3), writes: fc.nat(3) }), {
  minLength: 2,
  maxLength: 40,
});

it('shared logs end and part as the plain ones of the model do, wherever they are cut', () => {
  fc.assert(
    fc.property(
      elections,
      fc.nat(),
      fc.nat(),
      fc.nat(60),
      fc.constantFrom<Stamp>('entry', 'history'),
      (leaders, left, right, upto, stamp) => {
        const logs = new SharedLogs();
        const all: { readonly log: SharedLog; readonly plain: WholeLog }[] = [
          { log: logs.empty, plain: EMPTY_LOG },
        ];
        for (const [index, { from, drop, writes }] of leaders.entries()) {
          const old = all[from % all.length]!;
          const keeps = Math.max(0, old.log.length - drop);
          const [led, { runs }] = [
            logs.ledBy(index + 1, cut(old.log, keeps)),
            beginningOf(old.plain, keeps),
          ];
          all.push({
            log: { ...led, length: keeps + writes },
            plain: { runs: [...runs, { ballot: index + 1, start: keeps }], length: keeps + writes },
          });
        }
        const [one, other] = [all[left % all.length]!, all[right % all.length]!];
        const short = { log: cut(one.log, upto), plain: beginningOf(one.plain, upto) };
        expect([endIn(one.log, stamp), endIn(short.log, stamp)]).toEqual([
          endOf(one.plain, stamp),
          endOf(short.plain, stamp),
        ]);
        for (const each of [one, short]) {
          const [a, b] = parting(each.log, other.log);
          expect([inCommon(a, b), begins(a, b), begins(b, a)]).toEqual([
            inCommon(each.plain, other.plain),
            begins(each.plain, other.plain),
            begins(other.plain, each.plain),
          ]);
          expect(a.runs.length).toBeLessThanOrEqual(2);
        }
      },
    ),
    { numRuns: 500 },
  );
});

it('a log that came back is the one that was written', () => {
  const logs = new SharedLogs();
  const first = { ...logs.ledBy(1, logs.empty), length: 3 };
  const second = { ...logs.ledBy(4, first), length: 5 };
  expect(
    logs.of([
      { ballot: 1, length: 3 },
      { ballot: 4, length: 5 },
    ]),
  ).toEqual(second);
  expect(
    logs.of([
      { ballot: 1, length: 3 },
      { ballot: 4, length: 5 },
    ]).last,
  ).toBe(second.last);
});
