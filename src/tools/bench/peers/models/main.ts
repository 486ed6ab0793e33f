/**
 * The measured program: explores one custom model with a built package, as a user's script would,
 * and prints the result as JSON. Its only argument is a `ModelRequest` as JSON.
 */

import type { Protocol } from '../../../../../model/protocol.js';
import type { exploreProtocol } from '../../../../engine/general/protocol.js';
import { commitProtocol } from './commit.js';
import { paxosProtocol } from './paxos.js';
import type { ModelForm, ModelSize } from './workloads.js';

export interface ModelRequest {
  /** The URL of the built package's main entry point. */
  readonly packageUrl: string;
  readonly form: ModelForm;
  readonly size: ModelSize;
}

/** Lifts the library's default limit above the largest workload. */
const MAX_STATES = 100_000_000;

const { packageUrl, form, size } = JSON.parse(process.argv[2]!) as ModelRequest;
const paxcheck = (await import(packageUrl)) as { exploreProtocol: typeof exploreProtocol };

function explore<S, A>(protocol: Protocol<S, A>): void {
  const { verdict, complete, distinct, depth } = paxcheck.exploreProtocol(protocol, {
    maxStates: MAX_STATES,
  });
  process.stdout.write(`${JSON.stringify({ verdict, complete, distinct, depth })}\n`);
}

/** The Stateright versions of the example models check only the invariants. */
const withoutPossibilities = <S, A>(protocol: Protocol<S, A>): Protocol<S, A> => ({
  ...protocol,
  properties: protocol.properties.filter(({ kind }) => kind !== 'possibility'),
});

// Node models are imported on demand, so that the time of a plain `Protocol` does not include them.
if (size.model === 'paxos-commit') {
  const { default: paxosCommit } = await import('../../../../../docs/examples/paxos-commit.js');
  const [managers, ballots] = size.bounds;
  explore(withoutPossibilities(paxosCommit({ managers, ballots })));
} else if (size.model === 'epaxos') {
  const { default: epaxos } = await import('../../../../../docs/examples/epaxos.js');
  explore(withoutPossibilities(epaxos({ recoveries: size.bounds[0], separateBallots: true })));
} else if (size.model === 'raft') {
  const { default: raft } = await import('./raft.js');
  const [terms, entries] = size.bounds;
  explore(raft({ terms, entries }));
} else if (form === 'node model') {
  const { paxosNodes, commitNodes } = await import('../node-models.js');
  if (size.model === 'paxos') explore(paxosNodes(...size.bounds));
  else explore(commitNodes(...size.bounds));
} else if (size.model === 'paxos') explore(paxosProtocol(...size.bounds));
else explore(commitProtocol(...size.bounds));
