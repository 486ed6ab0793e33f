/** A small node model's report, as `explore --module FILE --json --verbose` prints it. */

import { nodeProtocol } from '../../../../model/nodes/node-protocol.js';
import type { NodeNetwork } from '../../../../model/nodes/types.js';
import { moduleModel } from '../../../report/explore/general/module-report.js';

interface PingOptions {
  readonly network?: NodeNetwork;
  /** The kinds of the counterexample's actions. The witness is its first action. */
  readonly kinds?: readonly string[];
  readonly server?: string;
  readonly type?: string;
  /** The message's fields besides its type. */
  readonly fields?: object;
}

export function pingReport({
  network = 'persistent',
  kinds = ['step', 'receive'],
  server = 's1',
  type = 'ping',
  fields = { n: 1 },
}: PingOptions = {}) {
  const clients = {
    names: ['c'],
    initial: null,
    steps: { ping: () => ({ send: { to: [server, 's2'], message: { type, ...fields } } }) },
  };
  const initial = { seen: { count: 0 }, role: 'server' };
  const servers = {
    names: [server, 's2'],
    initial,
    receive: ({ seen, role }: typeof initial) => ({
      state: { seen: { count: seen.count + 1 }, role },
    }),
  };
  const protocol = nodeProtocol({ network, nodes: { clients, servers }, properties: [] });
  const runJson = (actionKinds: readonly string[]) => {
    let state = protocol.initial;
    const transitions = actionKinds.map((kind) => {
      const step = [...protocol.next(state)].find(({ action }) => action.kind === kind)!;
      state = step.next;
      return step;
    });
    const run = { start: protocol.initial, transitions };
    return moduleModel(protocol, 'ping.ts', {}).counterexampleJson(run, '');
  };
  return {
    format: 'paxcheck-exploration',
    module: 'ping.ts',
    params: { servers: 2 },
    invariants: [{ name: 'Silent' }, { name: 'CanPing', witness: runJson(kinds.slice(0, 1)) }],
    violation: { invariant: 'Silent', ...runJson(kinds) },
  };
}
