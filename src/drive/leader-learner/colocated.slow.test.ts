import { describe, expect, it } from 'vitest';
import {
  type NodeDesign,
  COLOCATED_BUGS,
  CORRECT_NODE_DESIGNS,
  colocatedNode,
} from '../../../conformance/subjects/colocated/node.js';
import { check, readTraces } from '../../index.js';
import { declaringRunStart } from '../../trace/wire/versions.js';
import type { DriveCaps, DriveReply, InitCommand } from '../../trace/wire/wire.js';
import { writeTrace } from '../../trace/write.js';
import type { NodeModule } from '../adapter/module/module.js';
import { driveRoleModule } from './drive.js';
import { describeRoleReport } from './report/report-text.js';
import type { RoleCase, RoleReport } from './report/report.js';

const IS_EXHAUSTIVE = process.env.PAXCHECK_SLOW === 'all';

/** A faulty node ends the full suite early. A correct one gets only a sample, which is quicker. */
const drive = (module: NodeModule): Promise<RoleReport> =>
  driveRoleModule('leader', module, 'node');
const driveSample = (module: NodeModule): Promise<RoleReport> =>
  driveRoleModule('leader', module, 'node', IS_EXHAUSTIVE ? {} : { length: 0 });

/** Random scenarios test every design (own-replies.slow.test.ts). `yielding` proposes a no-op. */
const CORRECT_DESIGNS: [string, boolean][] = IS_EXHAUSTIVE
  ? Object.keys(CORRECT_NODE_DESIGNS).flatMap((name): [string, boolean][] => [
      [name, false],
      [name, true],
    ])
  : [['yielding', true]];

const PLAIN_LEADER: NodeDesign = { promisesAt: 'never', votesAt: 'never' };

const plainLeader = (design: NodeDesign, capabilities: DriveCaps = {}): NodeModule =>
  colocatedNode({ ...PLAIN_LEADER, ...design }, { colocated: false, ...capabilities });

/** Pairs each item with single-decree Paxos and Multi-Paxos, in turn unless the run is exhaustive. */
const inBothProfiles = <T extends readonly unknown[]>(items: readonly T[]): [...T, boolean][] =>
  items.flatMap((item, index) =>
    (IS_EXHAUSTIVE ? [false, true] : [index % 2 === 1]).map((isMultiPaxos): [...T, boolean] => [
      ...item,
      isMultiPaxos,
    ]),
  );

async function verdictOfSavedTrace({ trace: [header, ...events] }: RoleCase): Promise<string> {
  const text = writeTrace({ ...declaringRunStart(header), events: events.length }, events);
  for await (const trace of readTraces(text, 'saved.ndjson')) return check(trace).verdict;
  throw new Error('The saved text holds no trace.');
}

describe('a colocated node', () => {
  it.each(CORRECT_DESIGNS)(
    'conforms with the design %s (Multi-Paxos: %s)',
    async (name, isMultiPaxos) => {
      const report = await driveSample(
        colocatedNode({ ...CORRECT_NODE_DESIGNS[name], isMultiPaxos }),
      );
      expect(report).toMatchObject({ verdict: 'conforms', tested: true, others: [] });
      expect(report.rules.find(({ id }) => id === 'promise-kept')?.result).toBe('kept');
      expect(report.assumptions.join()).toContain('capabilities.colocated');
    },
  );

  it.each(inBothProfiles(Object.entries(COLOCATED_BUGS)))(
    'is unsafe with the bug %s, also in its saved trace [%s] (Multi-Paxos: %s)',
    async (bug, rule, isMultiPaxos) => {
      const report = await drive(
        colocatedNode({ bug: bug as keyof typeof COLOCATED_BUGS, isMultiPaxos }),
      );
      expect(report).toMatchObject({ verdict: 'unsafe', consequence: { property: 'Agreement' } });
      // These bugs omit a vote, for which Multi-Paxos has a rule of its own.
      const omitsSlot = isMultiPaxos && rule === 'promise-reports-highest-vote';
      const ruleId = omitsSlot ? 'promise-covers-slots' : rule;
      expect(report.rules.find(({ id }) => id === ruleId)?.result).toBe('broken');
      expect(await verdictOfSavedTrace(report.proof ?? report.symptom!)).toBe('unsafe');
    },
  );

  it('is unsafe if it acknowledges an entry that it has only adopted [promise-kept]', async () => {
    const report = await drive(
      colocatedNode({ passesOnReports: true, acknowledgesHeldEntries: true }),
    );
    expect(report.verdict).toBe('unsafe');
    expect(report.rules.find(({ id }) => id === 'promise-kept')?.result).toBe('broken');
  });

  it('is inconclusive if it decides on the kind of report that it passes on', async () => {
    const report = await driveSample(
      colocatedNode({ passesOnReports: true, decidesOnReports: true }),
    );
    expect(report.verdict).toBe('inconclusive');
    expect(report.next[0]).toContain('Decide only on "accepted" messages');
  });

  it.runIf(IS_EXHAUSTIVE)('conforms if it decides on reports and passes none on', async () => {
    expect((await driveSample(colocatedNode({ decidesOnReports: true }))).verdict).toBe('conforms');
  });

  it('is told to declare caps.colocated', async () => {
    const report = await drive(colocatedNode({}, { colocated: false }));
    expect(report).toMatchObject({ verdict: 'unsafe', symptom: { rule: 'accept-has-quorum' } });
    expect(describeRoleReport(report).join('\n')).toContain('colocated: true');
  });

  it.each(['fast', 'register'] as const)('is refused with the profile %s', async (profile) => {
    await expect(drive({ ...colocatedNode(), profiles: [profile] })).rejects.toThrow(
      `declares capabilities.colocated with the profile "${profile}"`,
    );
  });
});

/** Returns an adapter that translates each delivered message, and skips those without a translation. */
const translating = (
  module: NodeModule,
  translate: (message: DriveReply, init: InitCommand) => DriveReply | undefined,
): NodeModule => ({
  ...module,
  async createLeader(init) {
    const leader = await module.createLeader!(init);
    return {
      propose: (value) => leader.propose(value),
      fire: (timer) => leader.fire!(timer),
      deliver(message, from) {
        const translation = translate(message, init);
        return translation === undefined
          ? { skip: { reason: 'the protocol has no such message' } }
          : leader.deliver(translation, from);
      },
    };
  },
});

/** Wraps a leader whose protocol refuses with a promise for the acceptor's current ballot. */
const refusedByPromises = (dropsNacksOfOwnBallots: boolean): NodeModule =>
  translating(plainLeader({}), (message, init) => {
    if (message.kind !== 'nack') return message;
    const leaders: readonly string[] = init.leaders!;
    const ballot = Number(message.promised);
    if (leaders[(ballot - 1) % leaders.length] !== init.node) return message;
    return dropsNacksOfOwnBallots ? undefined : { kind: 'promise', ballot, votes: [] };
  });

/** Wraps a Multi-Paxos node whose protocol has no `floor`. */
const withoutFloors = (skipsThem: boolean): NodeModule =>
  translating(colocatedNode({ isMultiPaxos: true }), (message) => {
    if (message.kind !== 'promise' || message.floor === undefined) return message;
    return skipsThem ? undefined : { ...message, floor: 1 };
  });

describe('a colocated node with a long log', () => {
  it('is unsafe if it reads only the first 64 votes of a promise', async () => {
    const report = await driveSample(
      translating(colocatedNode({ isMultiPaxos: true }), (message) =>
        message.kind === 'promise' ? { ...message, votes: message.votes.slice(0, 64) } : message,
      ),
    );
    expect(report).toMatchObject({
      verdict: 'unsafe',
      symptom: { rule: 'accept-takes-highest-vote' },
    });
  });
});

describe('other correct leader designs', () => {
  it('tells a leader that ignores "floor" first how to skip such promises', async () => {
    const report = await driveSample(withoutFloors(false));
    expect(describeRoleReport(report)[0]).toMatch(/^UNSAFE .* if its acceptors trim their logs$/);
    expect(report.next[0]).toContain('Answer "skip" to each promise that has a "floor"');
  });

  it.runIf(IS_EXHAUSTIVE)('passes a leader whose adapter skips promises with "floor"', async () => {
    expect((await driveSample(withoutFloors(true))).verdict).toBe('conforms');
  });

  it('passes a leader that relies on blocking RPC only if it declares caps.matchedReplies', async () => {
    // The colocated cases are already generated, so a colocated node is quicker to test.
    const create = IS_EXHAUSTIVE ? plainLeader : colocatedNode;
    const report = await driveSample(create({ reliesOnRpc: true }));
    expect(report.verdict).toBe('conforms');
    expect(describeRoleReport(report).join('\n')).toMatch(
      /Each reply is matched .*capabilities\.matchedReplies/,
    );
    const module = create({ reliesOnRpc: true }, { matchedReplies: false });
    const undeclared = await driveRoleModule('leader', module, 'node', { length: 1 });
    expect(undeclared.verdict).toBe('unsafe');
    expect(undeclared.next.join()).toContain('matchedReplies: true');
  });

  it.runIf(IS_EXHAUSTIVE)('passes a leader that proposes a no-op when it is elected', async () => {
    const report = await driveSample(
      plainLeader({ isMultiPaxos: true, proposesNoopWhenElected: true }),
    );
    expect(report).toMatchObject({ verdict: 'conforms', tested: true });
  });

  it.runIf(IS_EXHAUSTIVE)(
    'passes a leader that is refused by promises, if its adapter drops nacks of its own ballots',
    async () => {
      expect((await driveSample(refusedByPromises(true))).verdict).toBe('conforms');
      expect((await drive(refusedByPromises(false))).next.join()).toContain('drop such a nack');
    },
  );
});
