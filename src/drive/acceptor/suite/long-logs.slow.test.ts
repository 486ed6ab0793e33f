import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  CORRECT_LOG_BEHAVIOURS,
  FAULTY_LOG_BEHAVIOURS,
  logAcceptorThat,
} from '../../../../conformance/subjects/logs/acceptor.js';
import { promiseReportsHighestVote } from '../../../../model/rules/acceptor-rules.js';
import { check } from '../../../check/testing/harness.js';
import { LocalConnection } from '../../adapter/module/module.js';
import { createNameOnlyDisks } from '../../adapter/temp-folder.js';
import {
  type AcceptorModule,
  type NamedInputs,
  SUITE_DEFAULTS,
  driveModule,
  createModuleTarget,
  driveInputs,
  parseInputs,
  learnModule,
} from '../../drive.js';
import { openAcceptorSubject } from '../acceptor.js';
import { type LongLogResults, runLongLogs } from './long-logs.js';

const testLongLogs = async (module: AcceptorModule): Promise<LongLogResults> =>
  runLongLogs(
    await openAcceptorSubject(
      new LocalConnection(module, 'log'),
      createNameOnlyDisks(),
      SUITE_DEFAULTS,
    ),
    SUITE_DEFAULTS,
  );

describe('long replicated logs', () => {
  it.each(CORRECT_LOG_BEHAVIOURS)('an acceptor that %s conforms', async (variant) => {
    expect(await testLongLogs(logAcceptorThat(variant))).toMatchObject({
      failure: undefined,
      testedBounds: { slots: 40 },
      notChecked: [],
    });
  });

  it.each(FAULTY_LOG_BEHAVIOURS)(
    'an acceptor that %s is unsafe, as --inputs and the trace checker confirm',
    async (variant) => {
      const { symptom, consequence } = (await testLongLogs(logAcceptorThat(variant))).failure!;
      expect(consequence).toBeDefined();
      expect(
        await driveInputs(
          createModuleTarget(logAcceptorThat(variant), variant, {}),
          parseInputs(symptom.inputs.join('; ')) as NamedInputs,
        ),
      ).toMatchObject({ breaksSafety: true });
      const [header, ...events] = consequence!.trace;
      const { findings } = check({
        file: variant,
        headerLine: 1,
        header,
        events: events.map((event, index) => ({ event, line: index + 2 })),
        warnings: [],
      });
      expect(findings.map(({ rule }) => rule)).toContain('agreement');
    },
  );

  it.each(FAULTY_LOG_BEHAVIOURS)(
    'an acceptor that %s gets the same inputs however it is worded',
    async (variant) => {
      const findSymptom = async () =>
        (await testLongLogs(logAcceptorThat(variant))).failure!.symptom;
      const { inputs } = await findSymptom();
      let wordingCount = 0;
      for (const conjunct of Object.values(promiseReportsHighestVote))
        vi.spyOn(conjunct, 'numbers').mockImplementation(() => `wording ${wordingCount++}`);
      onTestFinished(() => void vi.restoreAllMocks());
      expect((await findSymptom()).inputs).toEqual(inputs);
    },
  );

  it('sends decisions in order unless the adapter supports gaps, and reports that limit', async () => {
    const module = logAcceptorThat('forgets a decided slot above a gap');
    expect(
      await testLongLogs({ ...module, capabilities: { ...module.capabilities, gaps: false } }),
    ).toMatchObject({
      failure: undefined,
      notChecked: [expect.stringContaining('declare caps.gaps')],
    });
  });

  it('treats a full replicated log as a limit, not as a violation', async () => {
    const deliver = (message: object): undefined => {
      if ('from' in message && Number(message.from) > 8) throw new Error('the log is full');
    };
    const { failure, notChecked } = await testLongLogs({
      profiles: ['multi'],
      capabilities: { from: true },
      createAcceptor: () => ({ deliver }),
    });
    expect([failure, notChecked.at(-1)]).toEqual([
      undefined,
      expect.stringMatching(/^replicated logs of 40 slots: .*the log is full/),
    ]);
  });
});

describe('the full suite for a Multi-Paxos acceptor', () => {
  it.each(CORRECT_LOG_BEHAVIOURS.slice(-2))('an acceptor that %s conforms', async (variant) => {
    expect(await driveModule(logAcceptorThat(variant), variant, { length: 3 })).toMatchObject({
      verdict: 'conforms',
    });
  });

  it('finds no safety impact when an acceptor acknowledges decided slots in any ballot', async () => {
    const report = await driveModule(
      logAcceptorThat('acknowledges what is decided in any ballot'),
      'log',
      { length: 3, maxStates: 200_000 },
    );
    expect([report.symptom === undefined, report.consequence]).toEqual([false, undefined]);
  });

  it('also runs as part of learn', async () => {
    expect(
      (await learnModule(logAcceptorThat('trims one slot more'), 'log', { length: 3 })).report
        .verdict,
    ).toBe('unsafe');
  });
});

it.each([
  ['accept(1, x); prepare(1); persist', 1, 1],
  ['accept(1, x in slot 2); prepare(2); persist', 2, 2],
])(
  'allows a vote and a promise that reports it to be released together: %s',
  async (text, slot, ballot) => {
    const vote = { slot, ballot: 1, value: 'x' };
    const module: AcceptorModule = {
      profiles: ['multi'],
      capabilities: { persist: true },
      createAcceptor: () => ({
        deliver: () => [],
        persist: () => [
          { kind: 'accepted', ...vote },
          { kind: 'promise', ballot, votes: [vote] },
        ],
      }),
    };
    expect(
      await driveInputs(createModuleTarget(module, 'log', {}), parseInputs(text) as NamedInputs),
    ).toMatchObject({
      verdict: 'conforms',
    });
  },
);
