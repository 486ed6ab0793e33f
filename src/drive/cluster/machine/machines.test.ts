import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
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

test.each([
  [1, 'earlyReply'],
  [0, undefined],
])('a kill before a write that is never synced, after %i replies, shows %s', (out, damage) => {
  const folder = temporaryFolder();
  const machines = new Machines({}, new Map([['n1', folder]]));
  const answer = {
    id: 1,
    out: [{ to: 'n2', message: { type: 'accepted' } }],
    files: [{ do: 'create' as const, path: 'log', out, events: 0 }],
  };
  writeFileSync(join(folder, 'log'), '');
  machines.takeStep('n1', answer, 0, { do: 'deliver', from: 'n2', to: 'n1', message: {} });
  machines.crash('n1', 0, 1);
  expect(machines.metIn(0)?.map((met) => [met.fault, met.damage])).toEqual([['kill', damage]]);
});
