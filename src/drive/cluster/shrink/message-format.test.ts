import { expect, test } from 'vitest';
import { findFormatMismatch, kindOf, slotOf } from './message-format.js';

test.each([
  [{ kind: 'accept', ballot: 2, slot: 0 }, 0],
  [{ Accept: { slot_num: 7 } }, 7],
  [{ kind: 'promise', votes: [{ slot: 1 }, { slot: 2 }] }, undefined],
  ['accept 2 7', undefined],
])('the slot of the message %j is %s', (message, slot) => {
  expect(slotOf(message)).toBe(slot);
});

test.each([
  [{ type: 'prepare', body: { type: 'write' } }, 'prepare'],
  [{ Prepare: { ballot: 1 } }, 'Prepare'],
  [{ Prepare: [0, 1] }, 'Prepare'],
  [{ phase1a: [0, 1] }, 'phase1a'],
  [{ P2b: { ballot: 1 } }, 'P2b'],
  [{ Decide: 'x' }, 'Decide'],
  ['HeartbeatRequest', 'HeartbeatRequest'],
  [{ from: 1, msg: { Prepare: [0, 1] } }, 'Prepare'],
  [{ rpc: '1.2', body: ['prepare', 1] }, 'prepare'],
  [{ ballot: 1, payload: ['x', 'y'] }, undefined],
  [{ Data: [8, 1, 16] }, undefined],
  [{ Type: 3 }, 'type 3'],
  [['prepare', 1], 'prepare'],
  [{ type: 3, term: 1 }, 'type 3'],
  [{ rpc: '1.2', body: { type: 'prepare' } }, 'prepare'],
  [{ rpcReply: '1.2', body: { Promise: { ballot: 1 } } }, 'Promise'],
  [{ Election: { from: 1, msg: { Request: { round: 1 } } } }, 'Request'],
  [{ rpcReply: '1.2', body: { ok: true } }, undefined],
  [{ n1: { ballot: 1 } }, undefined],
  ['prepare 1', undefined],
])('the kind of the message %j is %s', (message, kind) => {
  expect(kindOf(message)).toBe(kind);
});

test.each<[string, (kind: string) => unknown]>([
  ['a field of a body', (type) => ({ rpc: '1.2', body: { type, ballot: 1 } })],
  ['the key of a body', (kind) => ({ rpc: '1.2', body: { [kind]: { ballot: 1 } } })],
  ['the head of a list', (kind) => [kind, 1]],
])('a saved schedule no longer fits if a kind in %s is renamed', (_, messageOf) => {
  const saved = ['prepare', 'accept'].map(messageOf);
  expect(findFormatMismatch(saved, saved)).toBeUndefined();
  expect(findFormatMismatch(saved, ['prepare', 'propose'].map(messageOf))).toBe(
    'the nodes send "propose" in place of the message "accept"',
  );
});
