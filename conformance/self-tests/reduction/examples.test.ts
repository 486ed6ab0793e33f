import { expect, it } from 'vitest';
import abdRegister from '../../../docs/examples/abd-register.js';
import counter from '../../../docs/examples/counter.js';
import epaxos from '../../../docs/examples/epaxos.js';
import multiPaxos from '../../../docs/examples/multi-paxos.js';
import paxosCommit from '../../../docs/examples/paxos-commit.js';
import paxosRetry from '../../../docs/examples/paxos-retry.js';
import paxosVariant from '../../../docs/examples/paxos-variant.js';
import paxos from '../../../docs/examples/paxos.js';
import viewstampedReplication from '../../../docs/examples/viewstamped-replication.js';
import type { Protocol } from '../../../model/protocol.js';
import { exploreProtocol } from '../../../src/engine/general/protocol.js';
import { expectSameFacts } from './compare-searches.js';

function outcomeOf<S, A>(protocol: Protocol<S, A>, reduce: boolean) {
  const { verdict, properties } = exploreProtocol(protocol, { reduce });
  const violated = properties.find(({ holds }) => holds === false);
  return { verdict, property: violated?.name, run: violated?.run };
}

function itKeeps<S, A>(verdict: string, title: string, protocol: Protocol<S, A>): void {
  it(`a reduced search keeps the verdict ${verdict} of ${title}`, { tags: 'long' }, () => {
    const reduced = outcomeOf(protocol, true);
    expect(reduced.verdict).toBe(verdict);
    const full = outcomeOf(protocol, false);
    expect([reduced.verdict, reduced.property]).toEqual([full.verdict, full.property]);
    if (reduced.run?.shorterMayExist !== true)
      expect(reduced.run?.transitions.length).toBe(full.run?.transitions.length);
  });
}

itKeeps('unsafe', 'Paxos with promises in memory', paxosVariant());
itKeeps('conforms', 'Paxos with promises on disk', paxosVariant({ syncPromises: true }));
for (const bug of ['nackOnly', 'timerLostInCrash', 'staleSenders', 'timerOffInPhase2'] as const)
  itKeeps('unsafe', `Paxos with the bug ${bug}`, paxosRetry({ bug, ballots: 2 }));
itKeeps('conforms', 'Paxos with timeouts', paxosRetry({ ballots: 2 }));
itKeeps('conforms', 'Paxos Commit', paxosCommit({ managers: 1 }));

function itReaches<S, A>(title: string, protocol: Protocol<S, A>): void {
  it(`a reduced search reaches the same local states of ${title}`, { tags: 'long' }, () =>
    expectSameFacts(protocol),
  );
}

itReaches('Paxos', paxos({ ballots: 2 }));
itReaches('Paxos with promises in memory', paxosVariant());
itReaches('Paxos with timeouts', paxosRetry({ ballots: 2 }));
itReaches('Paxos Commit', paxosCommit({ managers: 1 }));
itReaches('Multi-Paxos with refusals', multiPaxos({ slots: 1, ballots: 2, nacks: true }));
itReaches('EPaxos', epaxos({ recoveries: 1 }));
itReaches('the ABD register', abdRegister({ scripts: 'x,r' }));
itReaches('Viewstamped Replication', viewstampedReplication({ lastView: 1, operations: 1 }));

if (process.env.PAXCHECK_SLOW !== undefined) {
  itKeeps('conforms', 'the counter', counter);
  itReaches('the counter', counter);
  itKeeps(
    'conforms',
    'Multi-Paxos with refusals and a crash',
    multiPaxos({ slots: 1, ballots: 2, nacks: true, crashes: 1 }),
  );
  itKeeps('unsafe', 'EPaxos with one ballot variable', epaxos());
  itKeeps('conforms', 'EPaxos with two', epaxos({ separateBallots: true }));
  itKeeps('unsafe', 'Viewstamped Replication with truncation', viewstampedReplication());
  itKeeps(
    'conforms',
    'Viewstamped Replication without it',
    viewstampedReplication({ truncate: false }),
  );
}
