/**
 * Generates long Multi-Paxos traces in which almost every slot follows the same pattern, as in
 * typical production logs.
 */
import type { TraceEvent } from '../trace/wire/wire.js';

/**
 * Generates a trace that repeats the same events for each slot. Each kind of deviation from that
 * pattern, harmless or faulty, occurs with probability `anomalyRate`.
 */
export function regularRun(
  slots: number,
  anomalyRate: number,
  values: readonly unknown[],
  random: () => number,
): TraceEvent[] {
  const events: TraceEvent[] = [];
  const occursWithChance = (chance: number): boolean => random() < chance;
  const pick = <T>(items: readonly T[]): T => items[Math.floor(random() * items.length)]!;
  let [ballot, leader] = [0, 'p1'];
  for (let slot = 0; slot < slots; slot++) {
    if (slot === 0 || occursWithChance(anomalyRate)) {
      ballot += 1;
      leader = pick(['p1', 'p2']);
      const from = slot === 0 ? {} : { from: Math.max(0, slot - pick([0, 0, 1])) };
      events.push(
        { at: leader, kind: 'prepare', ballot, ...from },
        ...['a1', 'a2', 'a3'].map((node): TraceEvent => ({
          at: node,
          kind: 'promise',
          ballot,
          ...from,
          votes: [],
        })),
      );
    }
    const value =
      slot > slots / 2 && occursWithChance(anomalyRate) ? 'something else' : pick(values);
    if (anomalyRate < 0.05) events.push({ at: 'p1', kind: 'propose', value });
    const emit = (node: string, kind: string): void => {
      if (occursWithChance(anomalyRate)) return;
      const corruption = occursWithChance(anomalyRate)
        ? { value: 'another' }
        : occursWithChance(anomalyRate)
          ? { slot: Math.max(0, slot - pick([1, 6])) }
          : {};
      events.push({
        at: node,
        kind,
        ...((kind === 'accept' || kind === 'accepted') && {
          ballot: occursWithChance(anomalyRate) ? pick([1, ballot + 1]) : ballot,
        }),
        value,
        slot,
        ...corruption,
      } as TraceEvent);
    };
    emit(occursWithChance(anomalyRate) ? pick(['p1', 'p2']) : leader, 'accept');
    for (const node of ['a1', 'a2', 'a3']) emit(node, 'accepted');
    for (const kind of ['decided', 'applied']) for (const node of ['l1', 'l2']) emit(node, kind);
    const node = pick(['a1', 'p1', 'p2', 'l1']);
    if (occursWithChance(anomalyRate))
      events.push(
        { at: node, kind: 'crash' },
        ...(occursWithChance(0.8) ? [{ at: node, kind: 'restart' } as const] : []),
      );
    if (occursWithChance(anomalyRate)) events.push({ at: node, kind: 'lost' });
    if (occursWithChance(anomalyRate))
      events.push(
        ...['a1', 'a2', 'a3'].map((acceptor): TraceEvent => ({
          at: acceptor,
          kind: 'trim',
          upto: Math.max(0, slot - 3),
        })),
      );
    if (occursWithChance(anomalyRate / 4))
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

/** Replaces each integer ballot with a [number, leader] pair, alternating between p1 and p2. */
export const withPairBallots = (events: readonly TraceEvent[]): TraceEvent[] =>
  events.map((event) =>
    'ballot' in event
      ? ({
          ...event,
          ballot: [event.ballot, Number(event.ballot) % 2 === 0 ? 'p1' : 'p2'],
        } as TraceEvent)
      : event,
  );
