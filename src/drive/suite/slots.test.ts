import { describe, expect, it } from 'vitest';
import type { AcceptorMachine } from '../../../model/acceptor.js';
import { logAcceptor, trimmingAcceptor } from '../../../model/log.js';
import { LOG_MUTANTS } from '../../../model/mutants/log-mutants.js';
import type { DriveReply } from '../../trace/wire/wire.js';
import type { AcceptorModule } from '../drive.js';
import { driveModule } from '../drive.js';

const WORDS = ['x', 'y', 'z'];
/** More slots than anybody asks about, so that nobody can know how many there are. */
const ALL = { slots: 41, values: 41 * WORDS.length };

/** An acceptor of the model's log behind the wire, written apart from the kit's own translation. */
function served(machine: AcceptorMachine, learns = true): AcceptorModule {
  const number = (slot: number, value: unknown): number =>
    (slot - 1) * WORDS.length + WORDS.indexOf(value as string);
  const vote = ({ ballot, value }: { ballot: number; value: number }) => ({
    slot: Math.floor(value / WORDS.length) + 1,
    ballot,
    value: WORDS[value % WORDS.length]!,
  });
  return {
    profiles: ['multi'],
    values: { kind: 'word' },
    ballots: { kind: 'integer', max: 9 },
    capabilities: { snapshot: true, decided: learns },
    createAcceptor() {
      let state = machine.initial;
      return {
        deliver(message) {
          const ballot = Number(message.ballot);
          const step =
            message.kind === 'prepare'
              ? machine.prepare(state, ballot)
              : machine.accept(state, ballot, number(message.slot!, message.value));
          state = step.state;
          const promises = step.replies.filter((reply) => reply.kind === 'promise');
          if (promises.length > 0)
            return {
              kind: 'promise',
              ballot,
              votes: promises.flatMap((promise) =>
                promise.vote === null ? [] : [vote(promise.vote)],
              ),
              ...(promises[0]!.floor !== undefined && { floor: promises[0]!.floor + 1 }),
            };
          return step.replies.flatMap((reply): DriveReply[] =>
            reply.kind === 'accepted' ? [{ kind: 'accepted', ...vote(reply) }] : [],
          );
        },
        decided(slot, value) {
          state = machine.learn?.(state, number(slot, value)) ?? state;
          return [];
        },
        snapshot: () => state,
        restore: (snapshot) => void (state = snapshot),
      };
    },
  };
}

const machineOf = (id: string): AcceptorMachine =>
  LOG_MUTANTS.find((mutant) => mutant.id === id)!.parts(ALL, 1).machines![0]!;

const SLOW = process.env.PAXCHECK_SLOW !== undefined;
const PATIENCE = 60_000;

describe('acceptors of a log', () => {
  it.each(['one that keeps all votes', ...(SLOW ? ['one that trims, and says so'] : [])])(
    '%s conforms, with one slot and with two',
    async (who) => {
      const machine = who.includes('trims') ? trimmingAcceptor(ALL) : logAcceptor(ALL);
      const report = await driveModule(served(machine), who, SLOW ? {} : { length: 3 });
      expect([
        report.verdict,
        report.slots,
        report.besides?.verdict,
        report.besides?.slots,
      ]).toEqual(['conforms', 1, 'conforms', 2]);
    },
    PATIENCE,
  );

  // Whether it was told of slot 1 shows only once it is told of slot 2.
  it.runIf(SLOW)(
    'one that trims a slot when the next one is decided, too, conforms',
    async () => {
      const { createAcceptor, ...module } = served(trimmingAcceptor(ALL));
      const lagging: AcceptorModule = {
        ...module,
        capabilities: { decided: true },
        async createAcceptor(init) {
          const acceptor = await createAcceptor(init);
          let last: readonly [number, unknown] | undefined;
          return {
            deliver: (message) => acceptor.deliver(message),
            decided(slot, value) {
              if (last !== undefined) void acceptor.decided!(...last);
              last = [slot, value];
              return [];
            },
          };
        },
      };
      const report = await driveModule(lagging, 'one that lags');
      expect([report.verdict, report.besides?.verdict]).toEqual(['conforms', 'conforms']);
    },
    PATIENCE,
  );

  it.each(['M2', ...(SLOW ? ['M1', 'M3', 'M8'] : [])])(
    '%s conforms with one slot, and is unsafe with two: a run shows it, and the acceptor repeats its part',
    async (id) => {
      const report = await driveModule(served(machineOf(id)), id);
      expect([report.verdict, report.slots, report.besides?.verdict]).toEqual([
        'unsafe',
        2,
        'conforms',
      ]);
      expect(report.consequence?.replay?.confirmed).toBe(true);
    },
    PATIENCE,
  );

  it.runIf(SLOW)(
    'what is only wrong once a slot is decided is not found where nobody can be told',
    async () => {
      const report = await driveModule(served(machineOf('M8'), false), 'M8');
      expect(report.verdict).toBe('conforms');
    },
    PATIENCE,
  );
});
