import { describe, expect, it } from 'vitest';
import { logAcceptorThat } from '../../conformance/subjects/logs/acceptor.js';
import { modelLeader } from '../../conformance/subjects/model-leader.js';
import { mutantNamed } from '../../model/mutants/mutants.js';
import type { DriveReply } from '../trace/wire/wire.js';
import {
  type AcceptorModule,
  type NodeModule,
  type RuleResult,
  describeAnyReport,
  driveModule,
  driveRoleModule,
} from './drive.js';

const brokenRules = ({ rules }: { readonly rules: readonly RuleResult[] }): string[] =>
  rules.filter(({ result }) => result === 'broken').map(({ id }) => id);

/** Announces every vote as a decision, for the value that `decide` returns, if any. */
const hastyLearner = (decide: (value: unknown, acceptors: number) => unknown): NodeModule => ({
  disks: 'names',
  createLearner: ({ nodes }) => ({
    deliver(message) {
      const value = message.kind === 'accepted' ? decide(message.value, nodes.length) : undefined;
      return value === undefined ? [] : [{ kind: 'decided', value }];
    },
  }),
});

describe('a learner with a known failure', () => {
  const options = { length: 1, knownFailures: ['decision-has-quorum'] };

  it(
    'is not blamed for its consequences, and the report names what was left out',
    { tags: 'long' },
    async () => {
      const learner = hastyLearner((value, acceptors) => (acceptors < 5 ? value : undefined));
      const report = await driveRoleModule('learner', learner, 'l', options);
      expect([report.verdict, brokenRules(report)]).toEqual(['unsafe', options.knownFailures]);
      const text = describeAnyReport(report, { hasKnownFailures: true }).join('\n');
      expect(text).toContain('decision-stable after a known failure');
      expect(text.match(/decisions with \d acceptors/g)).toEqual(['decisions with 5 acceptors']);
    },
  );

  it('still fails for a new bug in the last scenario', { tags: 'long' }, async () => {
    const learner = hastyLearner((value, acceptors) => (acceptors < 5 ? value : 'invented'));
    expect(brokenRules(await driveRoleModule('learner', learner, 'l', options))).toContain(
      'validity',
    );
  });
});

describe('a leader with a known failure', () => {
  it('still fails for a new bug', { tags: 'long' }, async () => {
    const leader = modelLeader({ leader: mutantNamed('P1')!.leader!, forgetsBallot: true });
    const knownFailures = ['accept-takes-highest-vote'];
    const report = await driveRoleModule('leader', leader, 'p', { length: 1, knownFailures });
    expect((report.proof ?? report.symptom)?.rule).toBe('one-value-per-ballot');
  });
});

/** Reports no votes, and keeps only the promises up to `highestKept`. */
const secretiveAcceptor = (highestKept: number): AcceptorModule => ({
  disks: 'names',
  createAcceptor() {
    let promised = 0;
    return {
      deliver(message) {
        const ballot = Number(message.ballot);
        if (ballot < promised) return { kind: 'nack', ballot, of: message.kind };
        promised = Math.min(ballot, highestKept);
        return message.kind === 'prepare'
          ? { kind: 'promise', ballot, votes: [] }
          : { kind: 'accepted', ballot, value: message.value };
      },
    };
  },
});

describe('an acceptor with a known failure', () => {
  const options = { length: 2, knownFailures: ['promise-reports-highest-vote'] };

  it('is tested with large ballots, and blamed for nothing else', async () => {
    const report = await driveModule(secretiveAcceptor(Infinity), 'a', options);
    expect([report.verdict, brokenRules(report)]).toEqual(['unsafe', options.knownFailures]);
    expect(report.notChecked).not.toContain('large ballots and unusual values');
  });

  it('still fails for a new bug with large ballots', { tags: 'long' }, async () => {
    const report = await driveModule(secretiveAcceptor(255), 'a', options);
    expect(brokenRules(report)).toContain('promise-kept');
    expect(report.others.map(({ rule }) => rule)).toContain('promise-kept');
  });

  it('still fails for a new bug in a long log', { tags: 'long' }, async () => {
    const module = logAcceptorThat('drops its promise for a snapshot');
    const createAcceptor: AcceptorModule['createAcceptor'] = async (init) => {
      const acceptor = await module.createAcceptor(init);
      const deliver = acceptor.deliver.bind(acceptor);
      acceptor.deliver = (...inputs) =>
        (deliver(...inputs) as DriveReply[]).map((reply) =>
          reply.kind === 'promise' && reply.ballot === 2 ? { ...reply, votes: [] } : reply,
        );
      return acceptor;
    };
    const report = await driveModule({ ...module, createAcceptor }, 'a', options);
    expect(brokenRules(report)).toContain('promise-kept');
  });
});
