import { describe, expect, test } from 'vitest';
import {
  OCCASIONAL,
  countersOnce,
  shortJournal,
} from '../../../conformance/subjects/occasional.js';
import { mutantModule } from '../../../conformance/subjects/mutant.js';
import { driveModule } from '../drive.js';

const SLOW = process.env.PAXCHECK_SLOW !== undefined;

describe('acceptor suite: what three ballots do not show', () => {
  test.runIf(SLOW).each([
    ['same-value', 3],
    ['map-order', 4],
  ] as const)('%s costs agreement in the fourth ballot', async (id, inputs) => {
    const report = await driveModule(OCCASIONAL.find((one) => one.id === id)!.module(), id);
    expect(report).toMatchObject({
      verdict: 'unsafe',
      symptom: { rule: 'promise-reports-highest-vote' },
      bounds: { ballots: 4 },
      consequence: { replay: { confirmed: true } },
    });
    expect(report.symptom!.inputs).toHaveLength(inputs);
  });

  test.runIf(SLOW)(
    'so it does where the cluster has more states than are explored one by one',
    async () => {
      const report = await driveModule(
        OCCASIONAL.find((one) => one.id === 'same-value')!.module(),
        'same-value',
        { maxStates: 100_000 },
      );
      expect(report).toMatchObject({
        verdict: 'unsafe',
        consequence: { replay: { confirmed: true } },
      });
    },
  );

  test('a correct one conforms there, and the report says what is not known', async () => {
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
  });

  test('a vote that is lost after many promises is unsafe: three acceptors choose two values, in as many ballots', async () => {
    const report = await driveModule(shortJournal(20), 'journal', { length: 3 });
    expect(report).toMatchObject({
      verdict: 'unsafe',
      symptom: { rule: 'promise-reports-highest-vote' },
      consequence: { property: 'Agreement', replay: { confirmed: true, acceptors: 3 } },
      bounds: { cluster: { faulty: 3, ballots: 22 } },
    });
    expect(report.symptom!.inputs).toHaveLength(22);
  });

  test.runIf(process.env.PAXCHECK_SLOW)(
    'a journal that is long enough conforms, and the report says how long',
    async () => {
      expect(await driveModule(shortJournal(60), 'journal', { length: 3 })).toMatchObject({
        verdict: 'conforms',
        bounds: { histories: { ballots: 30 } },
      });
    },
  );

  test.runIf(SLOW)('what costs nothing in four ballots either deviates', async () => {
    expect(await driveModule(countersOnce(), 'tie', { length: 3 })).toMatchObject({
      verdict: 'deviates',
    });
  });

  test.runIf(SLOW)('D6, a torn write', async () => {
    expect(await driveModule(mutantModule('D6'), 'D6')).toMatchObject({ verdict: 'unsafe' });
  });
});
