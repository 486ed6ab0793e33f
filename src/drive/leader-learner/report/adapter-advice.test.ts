import { describe, expect, it } from 'vitest';
import { type NodeDesign, colocatedNode } from '../../../../conformance/subjects/colocated/node.js';
import { modelLeader } from '../../../../conformance/subjects/model-leader.js';
import { collapseFixedLimits } from '../../../report/text/fixed-limits.js';
import type { DriveRoleOutput } from '../../../trace/wire/wire.js';
import type { NodeModule } from '../../adapter/module/module.js';
import { driveRoleModule } from '../drive.js';
import type { RoleViolation } from '../explore.js';
import { showsUnsentProposal } from './adapter-advice.js';
import type { RoleReport } from './report.js';

/** The node stores its own vote at once, and sends the proposal at its next timeout. */
function sendingLater(design: NodeDesign, returnsAcceptAt: 'store' | 'send'): NodeModule {
  const module = colocatedNode(design);
  return {
    ...module,
    async createLeader(init) {
      const node = await module.createLeader!(init);
      const unsent: DriveRoleOutput[] = [];
      function holdProposals(answer: unknown): DriveRoleOutput[] {
        const out = answer as DriveRoleOutput[];
        unsent.push(...out.filter(({ kind }) => kind === 'accept'));
        return out.filter(({ kind }) => kind !== 'accept' || returnsAcceptAt === 'store');
      }
      return {
        propose: (value) => holdProposals(node.propose(value)),
        deliver: (message, from) => holdProposals(node.deliver(message, from)),
        fire: (timer) => (unsent.length > 0 ? unsent.splice(0) : holdProposals(node.fire!(timer))),
      };
    },
  };
}

const drive = (module: NodeModule): Promise<RoleReport> =>
  driveRoleModule('leader', module, 'node', { length: 0 });

const ADVICE = 'return the "accept" when the node stores';

describe.each([false, true])('a leader that stores first (Multi-Paxos: %s)', (isMultiPaxos) => {
  it('is told when to return its accept', { tags: 'long' }, async () => {
    const { next } = await drive(sendingLater({ isMultiPaxos }, 'send'));
    expect(next[0]).toContain(ADVICE);
    expect(next.join()).not.toContain('Report the');
  });

  it('conforms after that advice', { tags: 'long' }, async () => {
    expect((await drive(sendingLater({ isMultiPaxos }, 'store'))).verdict).toBe('conforms');
  });

  it('still fails after that advice if it hides its vote', { tags: 'long' }, async () => {
    const { verdict, next } = await drive(
      sendingLater({ isMultiPaxos, bug: 'hides-own-vote' }, 'store'),
    );
    expect(verdict).toBe('unsafe');
    expect(next.join()).not.toContain(ADVICE);
  });
});

it.each([
  [3, 2, true],
  [6, 1, true],
  [3, 1, false],
  [2, 1, false],
])(
  'after accept(3) in slot 1, a vote in ballot %i and slot %i is unsent: %s',
  (ballot, slot, isUnsent) => {
    const ballots = { rankOf: Number, ownerOf: (rank: number) => (rank % 3 === 0 ? 'a3' : 'a1') };
    for (const reply of [
      { kind: 'promise', votes: [{ ballot, slot }] },
      { kind: 'accepted', ballot, slot },
    ]) {
      const outcomes = [
        { out: [{ kind: 'accept', ballot: 3, slot: 1 }] },
        { out: [], replies: [reply] },
      ];
      const scenario = outcomes.map((outcome) => ({ kind: 'input', outcome }));
      const violation = { config: { ballots, node: 'a3' }, scenario } as unknown as RoleViolation;
      expect(showsUnsentProposal(violation)).toBe(isUnsent);
    }
  },
);

/** Its acceptors refuse with an ordinary promise for their current ballot, and list no vote. */
function countingRefusals(namesAnsweredBallot: boolean): NodeModule {
  const module = modelLeader();
  return {
    ...module,
    async createLeader(init) {
      const leader = await module.createLeader!(init);
      return {
        propose: (value) => leader.propose(value),
        fire: (timer) => leader.fire!(timer),
        deliver(message, from) {
          const isRefusal = message.kind === 'nack' && message.promised !== message.ballot;
          if (!isRefusal || namesAnsweredBallot) return leader.deliver(message, from);
          const ballot = message.promised as number;
          return leader.deliver({ kind: 'promise', ballot, votes: [] }, from);
        },
      };
    },
  };
}

it(
  'calls it a real bug if a leader counts a refusal that its acceptors send',
  { tags: 'long' },
  async () => {
    const faulty = await driveRoleModule('leader', countingRefusals(false), 'leader', {});
    expect(faulty.symptom?.rule).toBe('accept-has-quorum');
    expect(faulty.next.join()).toContain('the bug is real: make each reply name');
    const repaired = await driveRoleModule('leader', countingRefusals(true), 'leader', {});
    expect(repaired.verdict).toBe('conforms');
    expect(collapseFixedLimits(repaired.notChecked).join()).toContain('left to the cluster test');
  },
);
