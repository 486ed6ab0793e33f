/** Logs of many slots in which nearly always the same happens, as in most that people have. */
import type { TraceEvent } from '../trace/wire/wire.js';

/** Slot after slot the same, but for what goes wrong, or otherwise, with this chance. */
export function regularRun(
  slots: number,
  odd: number,
  values: readonly unknown[],
  random: () => number,
): TraceEvent[] {
  const events: TraceEvent[] = [];
  const is = (chance: number): boolean => random() < chance;
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)]!;
  let [ballot, leader] = [0, 'p1'];
  for (let slot = 0; slot < slots; slot++) {
    if (slot === 0 || is(odd)) {
      ballot += 1;
      leader = pick(['p1', 'p2']);
      const from = slot === 0 ? {} : { from: Math.max(0, slot - pick([0, 0, 1])) };
      events.push(
        { at: leader, kind: 'prepare', ballot, ...from },
        ...['a1', 'a2', 'a3'].map((at): TraceEvent => ({
          at,
          kind: 'promise',
          ballot,
          ...from,
          votes: [],
        })),
      );
    }
    const value = slot > slots / 2 && is(odd) ? 'something else' : pick(values);
    if (odd < 0.05) events.push({ at: 'p1', kind: 'propose', value });
    const said = (at: string, kind: string): void => {
      if (is(odd)) return;
      const other = is(odd)
        ? { value: 'another' }
        : is(odd)
          ? { slot: Math.max(0, slot - pick([1, 6])) }
          : {};
      events.push({
        at,
        kind,
        ...((kind === 'accept' || kind === 'accepted') && {
          ballot: is(odd) ? pick([1, ballot + 1]) : ballot,
        }),
        value,
        slot,
        ...other,
      } as TraceEvent);
    };
    said(is(odd) ? pick(['p1', 'p2']) : leader, 'accept');
    for (const at of ['a1', 'a2', 'a3']) said(at, 'accepted');
    for (const kind of ['decided', 'applied']) for (const at of ['l1', 'l2']) said(at, kind);
    const at = pick(['a1', 'p1', 'p2', 'l1']);
    if (is(odd))
      events.push({ at, kind: 'crash' }, ...(is(0.8) ? [{ at, kind: 'restart' } as const] : []));
    if (is(odd)) events.push({ at, kind: 'lost' });
    if (is(odd))
      events.push(
        ...['a1', 'a2', 'a3'].map((acceptor): TraceEvent => ({
          at: acceptor,
          kind: 'trim',
          upto: Math.max(0, slot - 3),
        })),
      );
    if (is(odd / 4))
      events.push({
        at: 'p1',
        kind: 'configure',
        epoch: 1,
        from: slot + pick([0, 2]),
        members: pick([
          ['a1', 'a2', 'a3'],
          ['a1', 'a2'],
        ]),
        quorums: { kind: 'majority' },
      });
  }
  return events;
}

/** Ballots are pairs, and those of an event are of the leader that is due. */
export const withPairs = (events: readonly TraceEvent[]): TraceEvent[] =>
  events.map((event) =>
    'ballot' in event
      ? ({
          ...event,
          ballot: [event.ballot, Number(event.ballot) % 2 === 0 ? 'p1' : 'p2'],
        } as TraceEvent)
      : event,
  );
