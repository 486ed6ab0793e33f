import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { History } from './history.js';
import type { MessageBody } from './network/types.js';
import { interpretReply } from './replies.js';

const folder = temporaryFolder();
const file = join(folder, 'history.edn');

/** Invokes a read, or a write of the value. Returns the function that completes it. */
function start(history: History, value: number | null): (reply?: MessageBody) => void {
  const type = value === null ? 'read' : 'write';
  const fields = { client: 'c1', messageId: 1, node: 'n0', key: 7, startMs: 1 };
  const operation = history.invoke(0, { ...fields, type, value });
  return (reply) => history.complete(0, operation, interpretReply(type, reply), 2);
}

function violationOf(history: History): unknown {
  history.checkNewReplies();
  return history.violation?.operations.map(({ type, value }) => `${type} ${String(value)}`);
}

describe('the history of a Maelstrom test', () => {
  it('allows a read of a pending write, until the write fails definitely', () => {
    const history = new History(file);
    const finishWrite = start(history, 1);
    start(history, null)({ type: 'read_ok', value: 1 });
    expect(violationOf(history)).toBeUndefined();
    finishWrite({ type: 'error', code: 11 });
    expect(violationOf(history)).toEqual(expect.arrayContaining(['write 1', 'read 1']));
  });

  it('allows a timed-out write to take effect after a later write', () => {
    const history = new History(file);
    start(history, 1)();
    start(history, 2)({ type: 'write_ok' });
    start(history, null)({ type: 'read_ok', value: 1 });
    expect(violationOf(history)).toBeUndefined();
  });

  it('shows both writes of a stale read', () => {
    const history = new History(file);
    for (const value of [1, 2, 3]) start(history, value)({ type: 'write_ok' });
    start(history, null)({ type: 'read_ok', value: 2 });
    expect(violationOf(history)).toEqual(['write 2', 'write 3', 'read 2']);
  });

  it("writes Jepsen's format", () => {
    const history = new History(file);
    start(history, 4)({ type: 'error', code: 13 });
    history.flush();
    expect(readFileSync(file, 'utf8')).toBe(
      '{:index 0, :time 1000000, :process 0, :type :invoke, :f :write, :value [7 4], :node "n0", :initial-value nil}\n' +
        '{:index 1, :time 2000000, :process 0, :type :info, :f :write, :value [7 4], :node "n0", :error 13}\n',
    );
  });
});
