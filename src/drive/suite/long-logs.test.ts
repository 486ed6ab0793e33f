import { describe, expect, it } from 'vitest';
import {
  RIGHT_HABITS,
  WRONG_HABITS,
  logAcceptorThat,
} from '../../../conformance/subjects/logs/acceptor.js';
import { check } from '../../check/testing/harness.js';
import { openSubject } from '../acceptor/acceptor.js';
import type { AcceptorModule, AcceptorReport, NamedInputs } from '../drive.js';
import { SUITE_DEFAULTS, driveModule, driveModuleOnce, inputsIn, learnModule } from '../drive.js';
import { namedDisks } from '../adapter/temp-folder.js';
import { LocalConnection } from '../module/module.js';
import { runLongLogs, withLongLogs } from './long-logs.js';

const SLOW = process.env.PAXCHECK_SLOW !== undefined;
const SO_FAR = {
  verdict: 'conforms',
  summary: '',
  bounds: {},
  rules: [],
  others: [],
  notChecked: [],
} as unknown as AcceptorReport;

const longLogs = async (module: AcceptorModule): Promise<AcceptorReport> =>
  withLongLogs(
    SO_FAR,
    await runLongLogs(
      await openSubject(new LocalConnection(module, 'log'), namedDisks(), SUITE_DEFAULTS),
      SUITE_DEFAULTS,
    ),
  );

describe('longer logs', () => {
  it.each(RIGHT_HABITS)('an acceptor that %s conforms', async (habit) => {
    expect(await longLogs(logAcceptorThat(habit))).toMatchObject({
      verdict: 'conforms',
      bounds: { logs: { slots: 40 } },
      notChecked: [],
    });
  });

  it.each(WRONG_HABITS)(
    'an acceptor that %s is unsafe; --inputs and the checker say so, too',
    async (habit) => {
      const { verdict, symptom, consequence } = await longLogs(logAcceptorThat(habit));
      expect(verdict).toBe('unsafe');
      expect(
        await driveModuleOnce(
          logAcceptorThat(habit),
          habit,
          inputsIn(symptom!.inputs.join('; ')) as NamedInputs,
        ),
      ).toMatchObject({ breaksSafety: true });
      const [header, ...events] = consequence!.trace;
      const { findings } = check({
        file: habit,
        headerLine: 1,
        header,
        events: events.map((event, at) => ({ event, line: at + 2 })),
        warnings: [],
      });
      expect(findings.map(({ rule }) => rule)).toContain('agreement');
    },
  );

  it('decisions come in order to whoever does not ask for gaps, and the report says so', async () => {
    const module = logAcceptorThat('forgets a decided slot above a gap');
    expect(
      await longLogs({ ...module, capabilities: { ...module.capabilities, gaps: false } }),
    ).toMatchObject({ verdict: 'conforms', notChecked: [expect.stringContaining('"gaps": true')] });
  });

  it('a log may have an end', async () => {
    const deliver = (message: object): undefined => {
      if ('from' in message && Number(message.from) > 8) throw new Error('the log is full');
    };
    const { verdict, notChecked } = await longLogs({
      profiles: ['multi'],
      capabilities: { from: true },
      createAcceptor: () => ({ deliver }),
    });
    expect([verdict, notChecked.at(-1)]).toEqual([
      'conforms',
      expect.stringMatching(/^logs of 40 slots: .*the log is full/),
    ]);
  });
});

describe.runIf(SLOW)('the whole suite of a log', () => {
  it.each(RIGHT_HABITS.slice(-2))('an acceptor that %s conforms', async (habit) => {
    expect(await driveModule(logAcceptorThat(habit), habit, { length: 3 })).toMatchObject({
      verdict: 'conforms',
    });
  });

  it('the correct acceptors beside it are those of a log: to acknowledge what is decided costs nothing', async () => {
    const report = await driveModule(
      logAcceptorThat('acknowledges what is decided in any ballot'),
      'log',
      { length: 3, maxStates: 200_000 },
    );
    expect([report.symptom === undefined, report.consequence]).toEqual([false, undefined]);
  });

  it('is that of learn, too', async () => {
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
  'a vote and a promise that reports it may be released together: %s',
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
    expect(await driveModuleOnce(module, 'log', inputsIn(text) as NamedInputs)).toMatchObject({
      verdict: 'conforms',
    });
  },
);
