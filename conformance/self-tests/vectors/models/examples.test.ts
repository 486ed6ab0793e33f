import { describe, expect, it } from 'vitest';
import epaxos from '../../../../docs/examples/epaxos.js';
import paxosCommit from '../../../../docs/examples/paxos-commit.js';
import viewstampedReplication from '../../../../docs/examples/viewstamped-replication.js';
import type { Protocol } from '../../../../model/protocol.js';
import { exploreProtocol } from '../../../../src/engine/general/protocol.js';

function explore<S, A>(protocol: Protocol<S, A>) {
  const { verdict, distinct, properties } = exploreProtocol(protocol);
  const steps = properties.find(({ holds }) => holds === false)?.run?.transitions.length;
  return { verdict, distinct, steps };
}

describe('EPaxos', () => {
  it(
    "has Sutra's bug if a replica has one ballot variable (3 recoveries)",
    { tags: 'long' },
    () => {
      expect(explore(epaxos())).toMatchObject({ verdict: 'unsafe', steps: 15 });
    },
  );

  it('needs three recovery ballots for that bug', { tags: 'long' }, () => {
    expect(explore(epaxos({ recoveries: 2 }))).toMatchObject({ verdict: 'conforms' });
  });
});

describe('Viewstamped Replication', () => {
  it(
    'loses a committed operation if state transfer truncates the log (views 0 to 2)',
    { tags: 'long' },
    () => {
      expect(explore(viewstampedReplication())).toMatchObject({ verdict: 'unsafe', steps: 11 });
    },
  );

  it(
    'keeps committed operations without the truncation (views 0 to 2, 1 operation)',
    { tags: 'long' },
    () => {
      const protocol = viewstampedReplication({ truncate: false, operations: 1 });
      expect(explore(protocol)).toMatchObject({ verdict: 'conforms' });
    },
  );
});

it('Paxos Commit is consistent, and can commit (1 manager, 2 ballots)', () => {
  expect(explore(paxosCommit({ managers: 1 }))).toMatchObject({ verdict: 'conforms' });
});
