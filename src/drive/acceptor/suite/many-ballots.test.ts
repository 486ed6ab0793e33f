import { describe, expect, test } from 'vitest';
import { mutantModule } from '../../../../conformance/subjects/mutant.js';
import {
  RARE_BUG_ACCEPTORS,
  strictCounterAcceptor,
  shortJournal,
} from '../../../../conformance/subjects/occasional.js';
import { driveModule } from '../../drive.js';

const RUN_SLOW_TESTS = process.env.PAXCHECK_SLOW !== undefined;

describe('acceptor suite: bugs that need more than three ballots', () => {
  test.runIf(RUN_SLOW_TESTS).each([
    ['same-value', 3],
    ['map-order', 4],
  ] as const)('%s violates agreement in the fourth ballot', async (id, inputCount) => {
    const report = await driveModule(
      RARE_BUG_ACCEPTORS.find((candidate) => candidate.id === id)!.module(),
      id,
    );
    expect(report).toMatchObject({
      verdict: 'unsafe',
      symptom: { rule: 'promise-reports-highest-vote' },
      bounds: { ballots: 4 },
      consequence: { replay: { confirmed: true } },
    });
    expect(report.symptom!.inputs).toHaveLength(inputCount);
  });

  test.runIf(RUN_SLOW_TESTS)(
    'finds the fourth-ballot violation even if the cluster exceeds the state limit',
    async () => {
      const report = await driveModule(
        RARE_BUG_ACCEPTORS.find((candidate) => candidate.id === 'same-value')!.module(),
        'same-value',
        { maxStates: 100_000 },
      );
      expect(report).toMatchObject({
        verdict: 'unsafe',
        consequence: { replay: { confirmed: true } },
      });
    },
  );

  test(
    'reports a correct acceptor as conforming at the state limit, and lists what was not checked',
    { tags: 'long' },
    async () => {
      const report = await driveModule(mutantModule('H9'), 'H9', {
        length: 2,
        extraStates: 0,
        maxStates: 10_000,
      });
      expect(report).toMatchObject({
        verdict: 'conforms',
        notChecked: expect.arrayContaining([
          expect.stringContaining('whether a new ballot can always decide'),
        ]),
      });
    },
  );

  test(
    'reports a vote lost after many promises as unsafe, with a run that chooses two values',
    { tags: 'long' },
    async () => {
      const report = await driveModule(shortJournal(20), 'journal', { length: 3 });
      expect(report).toMatchObject({
        verdict: 'unsafe',
        symptom: { rule: 'promise-reports-highest-vote' },
        consequence: { property: 'Agreement', replay: { confirmed: true, acceptors: 3 } },
        bounds: { cluster: { faulty: 3, ballots: 22 } },
      });
      expect(report.symptom!.inputs).toHaveLength(22);
    },
  );

  test.runIf(process.env.PAXCHECK_SLOW)(
    'reports an acceptor with a long enough journal as conforming, and states the ballots tested',
    async () => {
      expect(await driveModule(shortJournal(60), 'journal', { length: 3 })).toMatchObject({
        verdict: 'conforms',
        bounds: { histories: { ballots: 30 } },
      });
    },
  );

  test.runIf(RUN_SLOW_TESTS)(
    'reports a violation with no safety impact in four ballots as deviating',
    async () => {
      expect(await driveModule(strictCounterAcceptor(), 'tie', { length: 3 })).toMatchObject({
        verdict: 'deviates',
      });
    },
  );

  test.runIf(RUN_SLOW_TESTS)('reports a torn write (D6) as unsafe', async () => {
    expect(await driveModule(mutantModule('D6'), 'D6')).toMatchObject({ verdict: 'unsafe' });
  });
});
