/**
 * A typical user program. It must compile against the packed package with every supported
 * TypeScript version.
 */
import type { CheckResult, Trace } from 'paxcheck';
import {
  ArgumentError,
  check,
  checkAll,
  checkJson,
  clusterOf,
  createChecker,
  describeCheck,
  describeRun,
  explore,
  readTraces,
  shrink,
} from 'paxcheck';
import type { AcceptorModule, LocalAcceptor, LocalNode, NodeModule } from 'paxcheck/drive';
import { describeDrive, driveAcceptor, driveCluster } from 'paxcheck/drive';
import type { AcceptorMachine, AcceptorState } from 'paxcheck/model';
import { MUTANTS, referenceAcceptor, synod } from 'paxcheck/model';

/** A custom acceptor for the model. */
const forgetful: AcceptorMachine<AcceptorState> = {
  ...referenceAcceptor,
  restart: () => referenceAcceptor.initial,
};

export function exploreMine(): string[] {
  const cluster = clusterOf({ acceptors: 3, acceptor: forgetful });
  const { properties } = explore(cluster, {
    properties: [
      { name: 'Mine', kind: 'state', holds: (_protocol, { acceptors }) => acceptors.length === 3 },
    ],
    interrupted: () => null,
  });
  const broken = properties.find(({ holds }) => holds === false);
  return broken?.run === undefined ? MUTANTS.map(({ id }) => id) : describeRun(cluster, broken.run);
}

export const checkMine = async (log: AsyncIterable<Uint8Array>): Promise<CheckResult[]> => {
  const traces: Trace[] = [];
  for await (const trace of readTraces(log, 'run.ndjson')) traces.push(trace);
  const results = traces.length === 1 ? [check(traces[0]!)] : await checkAll(traces);
  const small = await shrink(traces);
  return small === null || checkJson(results[0]!).verdict === 'conforms' ? results : [];
};

/** Code written before `votes` became optional in the trace format must still compile. */
export const reportsIn = ({ events }: Trace): number =>
  events.reduce((sum, { event }) => sum + (event.kind === 'promise' ? event.votes.length : 0), 0);

export function testMine(): string {
  try {
    const checker = createChecker({
      nodes: [{ id: 'a1', roles: ['acceptor'] }],
      complete: ['promise'],
    });
    for (const { rule, line } of checker.add({ at: 'a1', kind: 'promise', ballot: 1, votes: [] }))
      return `${rule} in ${line}`;
    return describeCheck(checker.result()).join('\n');
  } catch (error) {
    return error instanceof ArgumentError ? error.argument : explore(synod(3, 2, 2)).verdict;
  }
}

/** A module for `paxcheck drive --module`. */
export const createAcceptor: AcceptorModule['createAcceptor'] = ({ nodes }): LocalAcceptor => {
  let promised = nodes.length - nodes.length;
  return {
    deliver(message) {
      const ballot = Number(message.ballot);
      if (ballot < promised) return { kind: 'nack', ballot, of: message.kind };
      promised = ballot;
      return message.kind === 'prepare'
        ? { kind: 'promise', ballot, votes: [] }
        : [{ kind: 'accepted', ballot, value: message.value }];
    },
  };
};

const node: LocalNode = {
  propose: (value) => ({ events: [{ kind: 'decided', value }] }),
  deliver: async () => undefined,
};
const nodes: NodeModule = { createNode: () => node, capabilities: { crash: false } };

export const driveMine = async (): Promise<string[]> => [
  ...describeDrive(await driveAcceptor({ createAcceptor })),
  ...describeDrive(await driveCluster(nodes, { seed: 2 })),
];
