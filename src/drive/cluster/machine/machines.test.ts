import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.js';
import { Machines } from './machines.js';

/** `out` counts the messages before the write and its sync. */
function markReply(recipients: string[], out: number, hasSync = true) {
  const machines = new Machines({}, new Map([['n1', temporaryFolder()]]));
  const kinds = hasSync ? (['create', 'sync'] as const) : (['create'] as const);
  const answer = {
    id: 1,
    out: recipients.map((to) => ({ to, message: { type: 'accepted' } })),
    files: kinds.map((kind) => ({ do: kind, path: 'log', out, events: 0 })),
  };
  const action = { do: 'deliver', from: 'n2', to: 'n1', message: {} } as const;
  return machines.takeStep('n1', answer, 0, action).points[0]!.unsyncedReply;
}

test('marks the point between a reply and its sync', () => {
  expect(markReply(['n2'], 1)).toBe('accepted');
});

test('marks no sync before a reply, none after a broadcast, and no step without a sync', () => {
  const marks = [markReply(['n2'], 0), markReply(['n2', 'n3'], 2), markReply(['n2'], 1, false)];
  expect(marks).toEqual([undefined, undefined, undefined]);
});
