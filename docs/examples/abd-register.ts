// The register of Attiya, Bar-Noy and Dolev (ABD). Each operation asks a majority for the newest
// value, and then stores a value at a majority. Without writeBack, a read skips the second phase.
import { linearizable, nodeProtocol } from 'paxcheck/model';
import type { HistoryInvoke, HistoryReturn, NodeGroup, NodeNetwork } from 'paxcheck/model';

/** `r` reads, and any other letter is written. */
type Op = string;
type Entry = { version: number; writer: string; value: string };
type Message =
  | HistoryInvoke<Op>
  | HistoryReturn<string | null>
  | { type: 'query' | 'stored'; id: number }
  | { type: 'state' | 'store'; id: number; entry: Entry };
type Call = { op: Op; awaits: 'state' | 'stored'; heard: Record<string, true>; entry: Entry };
type Client = { id: number; call: Call | null };
type Params = { scripts?: string; replicas?: number; writeBack?: boolean; network?: NodeNetwork };

const EMPTY: Entry = { version: 0, writer: '', value: '-' };

const newer = (old: Entry, other: Entry): Entry =>
  other.version > old.version || (other.version === old.version && other.writer > old.writer)
    ? other
    : old;

const clientGroup = (
  names: string[],
  to: string[],
  writeBack: boolean,
): NodeGroup<Client, Message> => ({
  names,
  initial: { id: -1, call: null },
  receive(state, message, { self, from }) {
    const { id } = message;
    if (message.type === 'invoke') {
      if (id <= state.id) return undefined;
      const call: Call = { op: message.op, awaits: 'state', heard: {}, entry: EMPTY };
      return { state: { id, call }, send: { to, message: { type: 'query', id } } };
    }
    const { call } = state;
    if (call === null || id !== state.id || message.type !== call.awaits || from in call.heard)
      return undefined;
    const heard = { ...call.heard, [from]: true as const };
    const newest = message.type === 'state' ? newer(call.entry, message.entry) : call.entry;
    if (2 * Object.keys(heard).length <= to.length)
      return { state: { id, call: { ...call, heard, entry: newest } } };
    const isRead = call.op === 'r';
    if (call.awaits === 'state' && (writeBack || !isRead)) {
      const entry = isRead ? newest : { version: newest.version + 1, writer: self, value: call.op };
      return {
        state: { id, call: { ...call, awaits: 'stored', heard: {}, entry } },
        send: { to, message: { type: 'store', id, entry } },
      };
    }
    const result = isRead ? newest.value : null;
    return {
      state: { id, call: null },
      send: { to: 'history', message: { type: 'return', id, result } },
    };
  },
});

const replicaGroup = (names: string[]): NodeGroup<Entry, Message> => ({
  names,
  symmetric: true,
  initial: EMPTY,
  receive(entry, message, { from }) {
    const { id } = message;
    if (message.type !== 'store')
      return { send: { to: from, message: { type: 'state', id, entry } } };
    return {
      state: newer(entry, message.entry),
      send: { to: from, message: { type: 'stored', id } },
    };
  },
});

// `scripts` has each client's operations, separated by commas.
export default ({
  scripts = 'x,rr',
  replicas = 3,
  writeBack = true,
  network = {},
}: Params = {}) => {
  const byClient = Object.fromEntries(
    scripts.split(',').map((ops, index) => [`c${index + 1}`, ops.split('')]),
  );
  const replicaNames = Array.from({ length: replicas }, (_, index) => `r${index + 1}`);
  const history = linearizable({
    scripts: byClient,
    initial: EMPTY.value,
    apply: (value, op) => (op === 'r' ? { result: value } : { value: op }),
  });
  return nodeProtocol({
    nodes: {
      history: history.group,
      clients: clientGroup(Object.keys(byClient), replicaNames, writeBack),
      replicas: replicaGroup(replicaNames),
    },
    network,
    properties: history.properties,
  });
};
