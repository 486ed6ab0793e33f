import { describe, expect, test } from 'vitest';
import { LocalConnection } from '../adapter/module/module.js';
import { createNameOnlyDisks } from '../adapter/temp-folder.js';
import {
  type AcceptorModule,
  type NamedInputs,
  SUITE_DEFAULTS,
  createModuleTarget,
  driveInputs,
  driveModule,
  parseInputs,
} from '../drive.js';
import { openAcceptorSubject } from './acceptor.js';
import { runLogSchedule } from './suite/log-schedule-runner.js';
import { SUBJECT_INDEX } from './suite/log-schedules.js';

/** Each fault adds a slot that no test uses to one kind of answer. */
type Fault = 'vote' | 'reported vote' | 'reported vote above a floor' | 'decision';

const acceptorWith = (fault?: Fault): AcceptorModule => ({
  profiles: ['multi'],
  createAcceptor() {
    let promised = 0;
    const votes = new Map<number, { slot: number; ballot: number; value: string }>();
    return {
      deliver(message) {
        const ballot = message.ballot as number;
        if (ballot < promised) return undefined;
        promised = ballot;
        if (message.kind === 'accept') {
          const vote = { slot: message.slot!, ballot, value: message.value as string };
          votes.set(vote.slot, vote);
          return { kind: 'accepted', ...vote, ...(fault === 'vote' && { slot: 99 }) };
        }
        const reported = [...votes.values()];
        const copies = reported.map((vote) => ({ ...vote, slot: 99 }));
        const promise = { kind: 'promise', ballot, votes: reported } as const;
        if (fault === 'reported vote') return { ...promise, votes: [...reported, ...copies] };
        if (fault === 'reported vote above a floor' && copies.length > 0)
          return { ...promise, votes: copies, floor: 99 };
        return promise;
      },
      tells: (message) =>
        fault === 'decision' && message?.kind === 'prepare' ? [{ slot: 99, value: 'x' }] : [],
    };
  },
});

const CASES = [
  ['vote', 'vote-has-proposal'],
  ['reported vote', 'promise-reports-highest-vote'],
  ['reported vote above a floor', 'promise-reports-highest-vote'],
  ['decision', 'decision-has-quorum'],
  [undefined, undefined],
] as const;

describe.each(CASES)('with the fault "%s" in an untested slot', (fault, rule) => {
  test.each([1, 2])(`a sequence in slot %i violates ${rule ?? 'no rule'}`, async (slot) => {
    const { steps, breaksSafety } = await driveInputs(
      createModuleTarget(acceptorWith(fault), 'acceptor', {}),
      parseInputs(`accept(1, x in slot ${slot}); prepare(2)`) as NamedInputs,
    );
    const violatingStep = steps.find(({ broken }) => broken.length > 0);
    expect(violatingStep?.broken.at(-1)!.rule).toBe(rule);
    expect(steps.some(({ step }) => step.includes('x in slot 99'))).toBe(fault !== undefined);
    expect(breaksSafety).toBe(fault !== undefined);
  });

  test(`a long replicated log violates ${rule ?? 'no rule'}`, async () => {
    const subject = await openAcceptorSubject(
      new LocalConnection(acceptorWith(fault), 'acceptor'),
      createNameOnlyDisks(),
      SUITE_DEFAULTS,
    );
    subject.setSlotCount(3);
    const to = SUBJECT_INDEX;
    const { violation } = await runLogSchedule(subject, [
      { kind: 'prepare', to, ballot: 1, from: 0 },
      { kind: 'prepare', to: to + 1, ballot: 1, from: 0 },
      { kind: 'accept', to, ballot: 1, slot: 2, preferredValue: 0 },
      { kind: 'prepare', to, ballot: 2, from: 0 },
    ]);
    expect(violation?.ruleViolation.rule).toBe(rule);
  });
});

test.each(['vote', 'reported vote'] as const)(
  'a %s in an untested slot violates validity, not agreement',
  { tags: 'long' },
  async (fault) => {
    const { verdict, consequence } = await driveModule(acceptorWith(fault), 'm', { length: 2 });
    expect([verdict, consequence?.property]).toEqual(['unsafe', 'Validity']);
  },
);
