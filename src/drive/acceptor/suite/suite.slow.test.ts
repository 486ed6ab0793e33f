import { describe, expect, test } from 'vitest';
import { groupCommit } from '../../../../conformance/subjects/group-commit.js';
import { ACCEPTOR_VARIANTS } from '../../../../conformance/subjects/legitimate.js';
import { mutantModule } from '../../../../conformance/subjects/mutant.js';
import * as seed from '../../../../conformance/subjects/seed.js';
import { MUTANTS, mutantNamed } from '../../../../model/mutants/mutants.js';
import type { DriveVote } from '../../../trace/wire/wire.js';
import type { AcceptorModule, LocalAcceptor } from '../../adapter/module/module.js';
import {
  type AcceptorReport,
  type DriveOptions,
  describeReport,
  driveModule,
} from '../../drive.js';

const drive = (id: string, options: DriveOptions = {}): Promise<AcceptorReport> =>
  driveModule(mutantModule(id), id, { length: 3, ...options });

/**
 * Mutants (deliberately faulty acceptors) that have dedicated tests below, because the general test
 * does not detect their bugs in the usual way.
 */
const SEPARATELY_TESTED_MUTANTS = ['A19', 'A20', 'A21', 'D6'];
const unsafeMutants = MUTANTS.filter(
  ({ role, breaks, machine, id }) =>
    machine &&
    breaks === 'agreement' &&
    ['acceptor', 'durability'].includes(role) &&
    !SEPARATELY_TESTED_MUTANTS.includes(id),
);
const violatedRules = ({ symptom, proof, others }: AcceptorReport): string[] =>
  [symptom, proof, ...others].flatMap((result) => result?.rule ?? []);

describe('acceptor suite: mutants', () => {
  test.each(unsafeMutants.map(({ id, title }) => [id, title]))(
    '%s is unsafe: %s (sequences of 3, cluster 3x3x2)',
    async (id) => {
      const report = await drive(id);
      expect(report.verdict).toBe('unsafe');
      expect(report.consequence?.actions).toBe(
        report.consequence?.run.filter((line) => /^ *\d+\. /.test(line)).length,
      );
      expect(violatedRules(report)).toContain(mutantNamed(id)!.rule);
      expect(report.rules.find((rule) => rule.id === mutantNamed(id)!.rule)?.result).toBe('broken');
    },
  );

  test('finds the violations of mutants A19 and A20, whose bugs affect only ballots led by their own node', async () => {
    // Each mutant runs as the acceptor of node 1, which leads ballot 1. Mutant A19 votes in that
    // ballot despite a higher promise, and mutant A20 forgets that it promised that ballot.
    expect((await drive('A19')).symptom?.inputs).toEqual(['prepare(2)', 'accept(1, x)']);
    // With the default ballots 1 to 3, the bug in mutant A20 is invisible: it forgets only its
    // promise of ballot 1, and there is no lower ballot to vote in. The retest with ballots 9 and
    // 10 exposes the bug, because the mutant forgets its promise of ballot 10.
    expect((await drive('A20')).symptom?.inputs).toEqual(['prepare(10)', 'accept(9, x)']);
  });

  test("finds the race in mutant A21 only if the adapter exposes the acceptor's pause as a persist step", async () => {
    const lockStepReport = await drive('A21');
    expect(lockStepReport.verdict).toBe('conforms');
    expect(lockStepReport.notChecked.join()).toMatch(/races.*time/);
    const result = await driveModule(mutantModule('A21', { ownStep: 'persist' }), 'A21', {
      length: 3,
    });
    expect(result.verdict).toBe('unsafe');
    expect(result.symptom).toMatchObject({
      rule: 'promise-kept',
      inputs: ['accept(1, x)', 'prepare(2)', 'persist'],
    });
    expect(result.consequence?.actions).toBe(16);
  });

  test.each([
    ['A23', 'FreshBallotDecides'],
    ['A24', 'FreshBallotDecides'],
    ['A25', 'OneValuePerBallot'],
  ] as [string, string][])(
    '%s deviates rather than being unsafe: it violates %s',
    async (id, property) => {
      const report = await drive(id);
      expect(report.verdict).toBe('deviates');
      expect(report.deviations.map((deviation) => deviation.property)).toContain(property);
    },
  );
});

describe('acceptor suite: legitimate variants', () => {
  test.each(
    MUTANTS.filter(({ id, role, machine }) => role === 'legitimate' && machine && id !== 'H4').map(
      ({ id, title }) => [id, title],
    ),
  )('%s is not unsafe: %s', async (id) => {
    // Slow tests explore more of the cluster's states.
    const report = await drive(id, { maxStates: 120_000 });
    expect(['conforms', 'deviates', 'inconclusive']).toContain(report.verdict);
    expect(
      report.rules.filter(({ severity, result }) => severity === 'safety' && result === 'broken'),
    ).toEqual([]);
    expect(report.bounds.safeAtAnyLength).toBe(true);
  });

  test('variant H4, which truthfully promises lower ballots, deviates even if its cluster exceeds the state limit', async () => {
    const report = await drive('H4', { maxStates: 500 });
    expect(report).toMatchObject({
      verdict: 'deviates',
      symptom: { rule: 'promise-monotone', inputs: ['prepare(2)', 'prepare(1)'] },
    });
    expect(report.bounds).toMatchObject({ safeAtAnyLength: true, cluster: { complete: false } });
    expect(report.rules.filter(({ result }) => result === 'broken').map(({ id }) => id)).toEqual([
      'promise-monotone',
    ]);
  });
});

/** Returns a correct acceptor whose refusals are produced by `refuse`. */
function acceptorWithRefusal(
  refuse: (
    ballot: number,
    promisedBallot: number,
    kind: 'prepare' | 'accept',
    value: unknown,
  ) => ReturnType<LocalAcceptor['deliver']>,
  initialVotes: readonly DriveVote[] = [],
): AcceptorModule {
  return {
    createAcceptor() {
      let promisedBallot = 0;
      const votes = [...initialVotes];
      return {
        deliver(message) {
          const ballot = message.ballot as number;
          const value = message.kind === 'accept' ? message.value : undefined;
          if (message.kind === 'prepare' ? ballot <= promisedBallot : ballot < promisedBallot)
            return refuse(ballot, promisedBallot, message.kind, value);
          promisedBallot = ballot;
          if (message.kind === 'prepare') return { kind: 'promise', ballot, votes };
          votes.push({ ballot, value });
          return { kind: 'accepted', ballot, value };
        },
      };
    },
  };
}

describe('acceptor suite: different forms of refusal', () => {
  const refusalForms: readonly [string, AcceptorModule][] = [
    ['silence', acceptorWithRefusal(() => undefined)],
    [
      'a nack with the ballot promised',
      acceptorWithRefusal((ballot, promisedBallot, of) => ({
        kind: 'nack',
        ballot,
        of,
        promised: promisedBallot,
      })),
    ],
    [
      'a promise of a higher ballot, to both',
      acceptorWithRefusal((ballot, promisedBallot, of) =>
        ballot === promisedBallot
          ? { kind: 'nack', ballot, of }
          : { kind: 'promise', ballot: promisedBallot, votes: [] },
      ),
    ],
    [
      'an accepted message of a higher ballot',
      acceptorWithRefusal((ballot, promisedBallot, of, value) =>
        of === 'prepare' ? [] : { kind: 'accepted', ballot: promisedBallot, value },
      ),
    ],
  ];
  test.each(refusalForms)(
    'allows refusal by %s, and promises that list all votes',
    async (_, module) => {
      const report = await driveModule(module, 'module', { length: 3 });
      expect(report).toMatchObject({ verdict: 'conforms', others: [] });
      expect(report.rules.find(({ id }) => id === 'restart-remembers')?.result).toBe('not tested');
    },
  );

  test('reports a nack that names a ballot nobody used as deviating [TypeOK]', async () => {
    const report = await driveModule(
      acceptorWithRefusal((ballot, _promised, of) => ({ kind: 'nack', ballot, of, promised: 99 })),
      'module',
      { length: 3 },
    );
    expect(report).toMatchObject({ verdict: 'deviates', symptom: { rule: 'TypeOK' } });
    expect(report.symptom?.inputs.length).toBe(3);
  });

  test.each(
    ACCEPTOR_VARIANTS.filter(({ difference }) => difference === 18).map(
      ({ id, title, module }) => [id, title, module] as const,
    ),
  )('%s conforms: %s (3 acceptors, 2 ballots)', async (_id, _title, module) => {
    const report = await driveModule(module(), 'module', { length: 3, ballots: 2 });
    expect(report).toMatchObject({ verdict: 'conforms', others: [], deviations: [] });
    expect(report.assumptions.join()).toContain('Refused leaders retry with higher ballots');
  });

  test('allows an acceptor that promises a rival leader only on its second request', async () => {
    const report = await driveModule(stickyAcceptor(1), 'module', {
      length: 2,
      ballots: 2,
      values: 1,
    });
    expect(report).toMatchObject({ verdict: 'conforms', others: [], deviations: [] });
    expect(report.assumptions.join()).toContain('retry with higher ballots');
  });

  test('allows an acceptor that repeats its earlier answer to a duplicate message [promise-monotone]', async () => {
    const report = await driveModule(
      ACCEPTOR_VARIANTS.find(({ id }) => id === 'kept-answers')!.module(),
      'module',
      { length: 3, ballots: 2 },
    );
    expect(report).toMatchObject({ verdict: 'conforms', others: [], deviations: [] });
  });

  test('reports an acceptor that refuses everything after two votes as deviating [FreshBallotDecides]', async () => {
    const report = await driveModule(acceptorStoppingAfter(2), 'module', { length: 3 });
    expect(report).toMatchObject({
      verdict: 'deviates',
      deviations: [{ property: 'FreshBallotDecides' }],
    });
  });
});

describe('acceptor suite: any number of replies can wait for a write', () => {
  test('learns a conforming acceptor with each write completed immediately, and reports that limit', async () => {
    const report = await driveModule(groupCommit('at once'), 'module', { length: 3, ballots: 2 });
    expect(report).toMatchObject({ verdict: 'conforms', others: [], deviations: [] });
    expect(report.notChecked.join()).toContain('messages that arrive during a disk write');
  });

  test('reports an acceptor that ignores its pending writes as unsafe [promise-reports-highest-vote]', async () => {
    const report = await driveModule(groupCommit('when written'), 'module', { length: 3 });
    expect(report.verdict).toBe('unsafe');
    expect(violatedRules(report)).toContain('promise-reports-highest-vote');
  });
});

/** Wraps an acceptor so that it ignores the first `copies` copies of each message. */
const ignoringFirstCopies = (copies: number, module: AcceptorModule): AcceptorModule => ({
  async createAcceptor(init) {
    const acceptor = await module.createAcceptor(init);
    const copiesReceived = new Map<string, number>();
    return {
      deliver(message) {
        const earlierCopies = copiesReceived.get(JSON.stringify(message)) ?? 0;
        copiesReceived.set(JSON.stringify(message), earlierCopies + 1);
        return earlierCopies < copies ? undefined : acceptor.deliver(message);
      },
    };
  },
});

describe('acceptor suite: ignoring the first copies of each message creates too many states', () => {
  test('learns a conforming acceptor by sending each message three times, and reports that limit', async () => {
    const report = await driveModule(
      ignoringFirstCopies(
        2,
        acceptorWithRefusal(() => undefined),
      ),
      'module',
      { length: 3, extraStates: 0, values: 1 },
    );
    expect(report).toMatchObject({ verdict: 'conforms', others: [], deviations: [] });
    expect(report.notChecked.join()).toContain('messages that are sent only once');
  });

  test("includes both copies of each message in an unsafe acceptor's violating sequence", async () => {
    const report = await driveModule(ignoringFirstCopies(1, seed), 'module', { length: 2 });
    expect(report).toMatchObject({
      verdict: 'unsafe',
      symptom: { inputs: ['accept(2, y)', 'accept(2, y)', 'accept(1, x)', 'accept(1, x)'] },
    });
  });
});

/** Returns a correct acceptor that refuses `refusalCount` prepares after each promise or vote. */
const stickyAcceptor = (refusalCount: number): AcceptorModule => ({
  createAcceptor(init) {
    const correctAcceptor = acceptorWithRefusal(() => undefined).createAcceptor(
      init,
    ) as LocalAcceptor;
    let refusedCount = refusalCount;
    return {
      deliver(message) {
        if (message.kind === 'prepare' && refusedCount++ < refusalCount) return undefined;
        const answer = correctAcceptor.deliver(message);
        if (answer !== undefined) refusedCount = 0;
        return answer;
      },
    };
  },
});

/** Returns a correct acceptor that stops answering after `maxVotes` accepts. */
const acceptorStoppingAfter = (maxVotes: number): AcceptorModule => ({
  createAcceptor(init) {
    const correctAcceptor = acceptorWithRefusal((ballot, _promised, of) => ({
      kind: 'nack',
      ballot,
      of,
    })).createAcceptor(init) as LocalAcceptor;
    let votes = 0;
    return {
      deliver(message) {
        if (votes >= maxVotes) return undefined;
        const answer = correctAcceptor.deliver(message);
        if (message.kind === 'accept') votes++;
        return answer;
      },
    };
  },
});

const moduleFromHandler = (deliver: LocalAcceptor['deliver']): AcceptorModule => ({
  createAcceptor: () => ({ deliver }),
});

describe('acceptor suite: acceptors that cannot be tested', () => {
  test.each<[string, AcceptorModule]>([
    ['skips everything', moduleFromHandler(() => ({ skip: { reason: 'not now' } }))],
    ['is silent', moduleFromHandler(() => undefined)],
    [
      'refuses everything',
      moduleFromHandler(({ kind, ballot }) => ({ kind: 'nack', ballot, of: kind })),
    ],
  ])('an acceptor that %s is reported as not tested', async (_, module) => {
    expect(await driveModule(module, 'module', { length: 2 })).toMatchObject({
      tested: false,
      verdict: 'inconclusive',
    });
  });

  test('reports an acceptor that throws as an adapter error', async () => {
    const pendingReport = driveModule(
      moduleFromHandler(() => {
        throw new Error('no such table');
      }),
      'module',
      { length: 2 },
    );
    await expect(pendingReport).rejects.toMatchObject({
      name: 'DriverError',
      code: 'ADAPTER_ERROR',
      message: expect.stringMatching(/no such table.*in the first test/s),
    });
  });

  test('an acceptor that reports a vote it never announced deviates, and its cluster chooses nothing', async () => {
    const correctModule = mutantModule('H9');
    const module: AcceptorModule = {
      ...correctModule,
      createAcceptor: async (init) => {
        const acceptor = await correctModule.createAcceptor(init);
        const deliver: LocalAcceptor['deliver'] = async (message) => {
          const replies = await acceptor.deliver(message);
          return message.kind === 'accept' ? undefined : replies;
        };
        return { deliver };
      },
      capabilities: {},
    };
    const report = await driveModule(module, 'module', { length: 3 });
    expect(report).toMatchObject({
      verdict: 'deviates',
      symptom: { rule: 'promise-reports-highest-vote', conjunct: 'reported-vote-was-cast' },
    });
  });
});

describe('acceptor suite: safety impact of violations', () => {
  /**
   * Returns an acceptor that votes regardless of its promises. `report` determines the votes that a
   * promise reports.
   */
  const promiseIgnoringAcceptor = (
    report: (vote: DriveVote | undefined) => DriveVote[],
  ): AcceptorModule => ({
    createAcceptor() {
      let [promisedBallot, vote]: [number, DriveVote | undefined] = [0, undefined];
      return {
        deliver(message) {
          const ballot = message.ballot as number;
          if (message.kind === 'accept') {
            if (ballot < ((vote?.ballot ?? 0) as number)) return undefined;
            return { kind: 'accepted', ...(vote = { ballot, value: message.value }) };
          }
          if (ballot <= Math.max(promisedBallot, (vote?.ballot ?? 0) as number)) return undefined;
          promisedBallot = ballot;
          return { kind: 'promise', ballot, votes: report(vote) };
        },
      };
    },
  });

  test('shows the rule that the cluster run violates, even if the shortest failing input violates another rule', async () => {
    const twoBugReport = await driveModule(
      promiseIgnoringAcceptor(() => []),
      'two',
      { length: 3 },
    );
    expect(twoBugReport).toMatchObject({
      verdict: 'unsafe',
      symptom: { rule: 'promise-kept' },
      proof: { rule: 'promise-reports-highest-vote', inputs: ['accept(1, x)', 'prepare(2)'] },
    });
    expect(twoBugReport.consequence?.breaks.map(({ rule }) => rule)).toEqual([
      'promise-reports-highest-vote',
    ]);
    expect(describeReport(twoBugReport).join('\n')).toContain(
      'This run does not violate promise-kept',
    );
    const oneBugReport = await driveModule(
      promiseIgnoringAcceptor((vote) => (vote === undefined ? [] : [vote])),
      'one',
      { length: 3 },
    );
    expect(oneBugReport).toMatchObject({ verdict: 'unsafe', symptom: { rule: 'promise-kept' } });
    expect(oneBugReport.proof).toBeUndefined();
    expect(oneBugReport.consequence?.breaks[0]?.rule).toBe('promise-kept');
  });

  test('reports an acceptor that encodes "never voted" as a vote in ballot 0 as unsafe [Validity]', async () => {
    const report = await driveModule(
      acceptorWithRefusal(() => undefined, [{ ballot: 0, value: 'none yet' }]),
      'zero',
      { length: 2 },
    );
    expect(report).toMatchObject({
      verdict: 'unsafe',
      symptom: { inputs: ['prepare(1)'] },
      consequence: { property: 'Validity', actions: 6, replay: { confirmed: true } },
    });
    expect(report.consequence?.because).toBe('"none yet" is chosen, but no client proposed it');
  });
});

describe('acceptor suite: nondeterminism', () => {
  const flakyAcceptor = (reliablePrepares: number): AcceptorModule => {
    let promises = 0;
    const innerModule = mutantModule('H9');
    return {
      ...innerModule,
      capabilities: {},
      createAcceptor: async (init) => {
        const acceptor = await innerModule.createAcceptor(init);
        return {
          deliver: async (message) =>
            message.kind === 'prepare' && ++promises > reliablePrepares
              ? { kind: 'nack', ballot: message.ballot, of: 'prepare' }
              : acceptor.deliver(message),
        };
      },
    };
  };

  test('shows both answers to the same inputs and reports inconclusive', async () => {
    const report = await driveModule(flakyAcceptor(40), 'flaky', { length: 3 });
    expect(report.verdict).toBe('inconclusive');
    expect(report.nondeterministic?.first).not.toEqual(report.nondeterministic?.second);
    expect(report.nondeterministic?.inputs.length).toBe(report.nondeterministic?.first.length);
  });

  test(
    'reports a flaky acceptor as unsafe if one observed violation ' +
      'breaks agreement among correct acceptors',
    async () => {
      let callCount = 0;
      const innerModule = mutantModule('A2');
      const module: AcceptorModule = {
        ...innerModule,
        capabilities: {},
        createAcceptor: async (init) => {
          const acceptor = await innerModule.createAcceptor(init);
          return {
            deliver: async (message) =>
              message.kind === 'prepare' && message.ballot === 3 && ++callCount % 2 === 0
                ? undefined
                : acceptor.deliver(message),
          };
        },
      };
      const report = await driveModule(module, 'flaky', { length: 3 });
      expect(report).toMatchObject({
        verdict: 'unsafe',
        symptom: { inputs: ['prepare(2)', 'accept(1, x)'] },
      });
      expect(report.nondeterministic).toBeDefined();
      expect(report.consequence?.cluster).toContain('only repeats the observed answers');
    },
  );
});

describe('acceptor suite: the faulty example acceptor in seed.ts', () => {
  test('is unsafe, with a violation after 2 deliveries, a wrong promise and a 17-action counterexample', async () => {
    const report = await driveModule(seed, 'seed');
    expect(report.verdict).toBe('unsafe');
    expect(report.symptom).toMatchObject({
      rule: 'vote-monotone',
      inputs: ['accept(2, y)', 'accept(1, x)'],
      expected: 'a refusal',
      got: 'accepted(1, x)',
    });
    expect(report.proof).toMatchObject({
      rule: 'promise-reports-highest-vote',
      inputs: ['accept(2, y)', 'accept(1, x)', 'prepare(3)'],
      expected: 'promise(3) that reports y in ballot 2, or a refusal',
      got: 'promise(3) that reports x in ballot 1',
    });
    expect(report.consequence).toMatchObject({ property: 'Agreement', actions: 17 });
  });

  test('has a report that includes the command for rerunning the violating sequence', async () => {
    const lines = describeReport(await driveModule(seed, 'seed', { length: 2 })).join('\n');
    expect(lines).toContain(
      'paxcheck drive --inputs "accept(2, y); accept(1, x); prepare(3)" -- ./my-adapter',
    );
  });

  test('produces the same transcript for the same random seed, and a different one for another', async () => {
    const transcript = async (options: DriveOptions): Promise<string[]> => {
      const lines: string[] = [];
      await driveModule(seed, 'seed', {
        length: 2,
        maxStates: 1,
        ...options,
        transcript: (line) => lines.push(line),
      });
      return lines;
    };
    const firstTranscript = await transcript({});
    expect(await transcript({})).toEqual(firstTranscript);
    expect(await transcript({ seed: 2 })).not.toEqual(firstTranscript);
  });
});

describe('acceptor suite: adapter capabilities', () => {
  test('gives the same verdict without snapshots and restarts, and with pair ballots', async () => {
    const { createAcceptor, implementation } = mutantModule('A1');
    const noCapabilityReport = await driveModule(
      { createAcceptor, ...(implementation && { implementation }) },
      'A1',
      { length: 3 },
    );
    const pairBallotReport = await driveModule(mutantModule('A1', { ballotKind: 'pair' }), 'A1', {
      length: 3,
    });
    expect(noCapabilityReport).toMatchObject({
      verdict: 'unsafe',
      consequence: { actions: 17 },
      symptom: { inputs: ['accept(2, y)', 'accept(1, x)'] },
      bounds: { restarts: 'none' },
    });
    expect(pairBallotReport).toMatchObject({
      verdict: 'unsafe',
      consequence: { actions: 17 },
      symptom: { inputs: ['accept([1,p2], y)', 'accept([1,p1], x)'] },
    });
    expect(pairBallotReport.assumptions.join()).toContain(
      'share a counter: [1,p1], [1,p2], [2,p1]',
    );
  });

  test('checks the state that an acceptor reports right after a restart [restart-remembers]', async () => {
    const { createAcceptor, disks } = mutantModule('D3');
    const module: AcceptorModule = {
      ...(disks && { disks }),
      capabilities: { crash: true, state: true },
      createAcceptor: async (init) => {
        const acceptor = await createAcceptor(init);
        return {
          deliver: (message) => acceptor.deliver(message),
          state: () => ({ promised: [], votes: [] }),
        };
      },
    };
    const report = await driveModule(module, 'module', { length: 2, ballots: 2 });
    expect(report).toMatchObject({
      verdict: 'unsafe',
      symptom: {
        rule: 'restart-remembers',
        got: 'recovered state {"promised":0,"vote":null}',
      },
    });
    expect(report.symptom?.inputs).toHaveLength(2);
  });

  test('detects asymmetric handling of values, and then runs every sequence with each value', async () => {
    const referenceModule = mutantModule('H9');
    const module: AcceptorModule = {
      ...referenceModule,
      capabilities: {},
      createAcceptor: async (init) => {
        const acceptor = await referenceModule.createAcceptor(init);
        return {
          deliver: (message) =>
            message.kind === 'accept' && message.value === 'y'
              ? { kind: 'nack', ballot: message.ballot, of: 'accept' }
              : acceptor.deliver(message),
        };
      },
    };
    const length = 3;
    const report = await driveModule(module, 'module', { length });
    expect(report.assumptions.join()).toContain('treats values differently');
    // The expected count is all sequences over the 9 inputs, minus those that propose two values
    // in one of the 3 ballots. For length 3 that is 9^3 - 3
    // * (9^3 - 2 * 8^3 + 7^3) = 585.
    expect(report.bounds.sequences).toBe(585);
  });
});
