import { describe, expect, it } from 'vitest';
import type { LeaderModule } from '../../../src/drive.js';
import { driveRoleModule } from '../../../src/drive/drive.js';
import {
  type Adapter,
  type Message,
  type Summary,
  type VectorFile,
  run,
} from '../../vectors/typescript/runner.js';
import { loadLeaderFiles } from './leader-files.js';
import { type Bug, type Design, BUGS, logLeaderModule } from './log-leader-designs.js';
import { startModule } from './module-adapter.js';
import { loadShipped } from './shipped-files.js';

const [THREE_ACCEPTORS, ...LARGER_CLUSTERS] = loadLeaderFiles('multi-leader') as [VectorFile];
const LONG_LOGS = loadShipped('multi-leader-long');
const FILES = [LONG_LOGS, THREE_ACCEPTORS, ...LARGER_CLUSTERS];
const ABILITIES = ['restart', 'retry', 'trim', 'any-strings', 'wide-ballots'];

type Translation = (adapter: Adapter) => Adapter;

function replay(
  file: VectorFile,
  design: Design,
  bug?: Bug,
  translate: Translation = (adapter) => adapter,
): Promise<Summary> {
  const module = logLeaderModule(design, bug);
  const declarations = [...ABILITIES, ...(design.trustsMatching ? ['matched-replies'] : [])];
  return run(file, async (init) => translate(await startModule(module, init)), declarations);
}

const onlyGroups = (file: VectorFile, prefix: string): VectorFile => ({
  ...file,
  groups: file.groups.filter(({ id }) => id.startsWith(prefix)),
});

const rulesOf = ({ failures }: Summary): string[] => [...new Set(failures.map(({ rule }) => rule))];

const DESIGNS: Design[] = [
  { skipsDecided: true },
  { skipsDecided: true, dropsRequests: true },
  { skipsDecided: true, electionNoop: 'pipelined', requeues: true },
  { skipsDecided: true, electionNoop: 'first', isLazy: true },
  { skipsDecided: true, window: 1, learnsFromPromises: true, isLazy: true, requeues: true },
  { skipsDecided: true, trustsMatching: true, isEager: true },
];

/** Returns false if the bug needs replies or open slots that the design never has. */
function canShow(bug: Bug, { window, isLazy, trustsMatching }: Design): boolean {
  if (/only the votes of earlier|its ballot again/.test(bug))
    return !trustsMatching && window === undefined;
  if (bug.includes('an earlier accept')) return !trustsMatching;
  if (bug === 'stays elected after an idle term') return !isLazy;
  const needsPipeline = /ring of 16|64 votes/.test(bug);
  return window === undefined || !needsPipeline;
}

describe.each(DESIGNS)('a Multi-Paxos leader with %j', (design) => {
  it('passes, and completes a sixth of the cases of each file', async () => {
    for (const file of FILES) {
      const { failures, completed, ended } = await replay(file, design);
      expect(failures.slice(0, 1).map(({ text }) => text)).toEqual([]);
      expect(completed / (completed + ended), file.id).toBeGreaterThan(1 / 6);
    }
  });

  const bugs = BUGS.filter((bug) => canShow(bug, design));
  it.each(bugs)('fails if it %s', async (bug) => {
    const rules = rulesOf(await replay(LONG_LOGS, design, bug));
    for (const group of THREE_ACCEPTORS.groups.filter(({ progress }) => !progress).reverse())
      if (rules.length === 0)
        rules.push(...rulesOf(await replay({ ...THREE_ACCEPTORS, groups: [group] }, design, bug)));
    expect(rules).not.toEqual([]);
  });
});

describe('drive', () => {
  it('finds a late refusal that misleads a leader that drops requests [accept-has-quorum]', async () => {
    const bug = 'moves its ballot in phase 1 when an earlier accept is refused';
    const module = logLeaderModule({ dropsRequests: true }, bug);
    expect((await driveRoleModule('leader', module, 'leader', {})).verdict).toBe('unsafe');
  });

  it('passes a leader that proposes a repeated request twice, and names the slots that it refuses', async () => {
    const module = logLeaderModule({ batches: true });
    const refusals = new Set<string>();
    const observed: LeaderModule = {
      ...module,
      async createLeader(init) {
        const leader = await module.createLeader(init);
        return {
          ...leader,
          deliver(message, from) {
            if (message.kind === 'nack') refusals.add(`${message.of} ${message.slot ?? 'none'}`);
            return leader.deliver(message, from);
          },
        };
      },
    };
    const { verdict } = await driveRoleModule('leader', observed, 'leader', { length: 1 });
    expect(verdict).toBe('conforms');
    expect([...refusals]).toEqual(expect.arrayContaining(['prepare none', 'accept 1', 'accept 2']));
    expect(refusals).not.toContain('accept none');
  });
});

describe('the Multi-Paxos leader vectors', () => {
  it.each<Design>([{ dropsRequests: true }, { batches: true }])(
    'follow a leader with %j through most cases',
    async (design) => {
      const { failures, completed, ended } = await replay(THREE_ACCEPTORS, design);
      expect(failures).toEqual([]);
      expect(completed).toBeGreaterThan(ended);
    },
  );

  it('follow a leader with an election no-op through most of its own cases', async () => {
    const file = onlyGroups(THREE_ACCEPTORS, 'election-noop');
    const { completed, ended } = await replay(file, { electionNoop: 'pipelined' });
    expect(completed / (completed + ended)).toBeGreaterThan(0.6);
  });

  it('fail a leader that relies on matched replies and does not declare it', async () => {
    const module = logLeaderModule({ trustsMatching: true });
    const summary = await run(THREE_ACCEPTORS, (init) => startModule(module, init), ABILITIES);
    expect(rulesOf(summary)).toContain('accept-has-quorum');
  });

  it('name the rule of a request in a reported slot of a long log [accept-takes-highest-vote]', async () => {
    const summary = await replay(LONG_LOGS, {}, 'reads 64 votes of a promise');
    expect(rulesOf(summary)).toEqual(['accept-takes-highest-vote']);
  });

  it('name the rule of a value that nobody requested [validity]', async () => {
    const inCapitals: Translation = (adapter) => (input) =>
      adapter(input.command === 'propose' ? { ...input, value: 'X' } : input);
    const file = onlyGroups(THREE_ACCEPTORS, 'adoption');
    expect(rulesOf(await replay(file, {}, undefined, inCapitals))).toEqual(['validity']);
  });

  it('name the rule of a proposal without a quorum in every ballot [accept-has-quorum]', async () => {
    const file = { ...THREE_ACCEPTORS, groups: THREE_ACCEPTORS.groups.slice(0, 1) };
    for (let own = 1; own <= file.ownBallots!.count; own++) {
      const prepares = Array.from({ length: own }, (_, index) => ({
        kind: 'prepare',
        ballot: 3 * (index + 1),
      }));
      // A runner sorts the messages of one input by kind, so the proposal needs another input.
      const start = (): Adapter => (input) =>
        input.command === 'propose'
          ? prepares
          : [{ kind: 'accept', slot: 4, ballot: 3 * own, value: 'x' }];
      expect(rulesOf(await run(file, start))).toEqual(['accept-has-quorum']);
    }
  });

  /** Presents a refusal as a promise for the acceptor's current ballot. */
  const refusalsAsPromises =
    (dropsEqualBallot: boolean): Translation =>
    (adapter) =>
    (input) => {
      const { kind, ballot, promised } = (input.message ?? {}) as Message;
      if (kind !== 'nack') return adapter(input);
      if (dropsEqualBallot && promised === ballot) return [];
      return adapter({ ...input, message: { kind: 'promise', ballot: promised, votes: [] } });
    };

  it('pass a leader whose refusals are promises, if its adapter follows the specification', async () => {
    const rulesWith = async (translate: Translation): Promise<string[]> =>
      rulesOf(await replay(THREE_ACCEPTORS, {}, undefined, translate));
    expect(await rulesWith(refusalsAsPromises(true))).toEqual([]);
    expect(await rulesWith(refusalsAsPromises(false))).not.toEqual([]);
  });
});
