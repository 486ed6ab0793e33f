import { describe, expect, it } from 'vitest';
import type { AcceptorMachine } from '../../../../model/acceptor.js';
import { logAcceptor, trimmingAcceptor } from '../../../../model/log.js';
import { LOG_MUTANTS } from '../../../../model/mutants/log-mutants.js';
import type { DriveReply } from '../../../trace/wire/wire.js';
import { type AcceptorModule, driveModule } from '../../drive.js';

const VALUE_NAMES = ['x', 'y', 'z', 'banana', 'fig'];
/**
 * The size limits of the modelled acceptors in these tests. They have more slots than the test
 * suite ever uses, so that the slot limit cannot affect a result.
 */
const LOG_BOUNDS = { slots: 41, values: 41 * VALUE_NAMES.length };

/**
 * Exposes a Multi-Paxos model acceptor as an acceptor module. The translation is written
 * independently of paxcheck's own.
 */
function toAcceptorModule(machine: AcceptorMachine, acceptsDecisions = true): AcceptorModule {
  const valueIndex = (slot: number, value: unknown): number =>
    (slot - 1) * VALUE_NAMES.length + VALUE_NAMES.indexOf(value as string);
  const toWireVote = ({ ballot, value }: { ballot: number; value: number }) => ({
    slot: Math.floor(value / VALUE_NAMES.length) + 1,
    ballot,
    value: VALUE_NAMES[value % VALUE_NAMES.length]!,
  });
  return {
    profiles: ['multi'],
    values: { kind: 'word' },
    ballots: { kind: 'integer', max: 9 },
    capabilities: { snapshot: true, decided: acceptsDecisions },
    createAcceptor() {
      let state = machine.initial;
      return {
        deliver(message) {
          const ballot = Number(message.ballot);
          const step =
            message.kind === 'prepare'
              ? machine.prepare(state, ballot)
              : machine.accept(state, ballot, valueIndex(message.slot!, message.value));
          state = step.state;
          const promises = step.replies.filter((reply) => reply.kind === 'promise');
          if (promises.length > 0)
            return {
              kind: 'promise',
              ballot,
              votes: promises.flatMap((promise) =>
                promise.vote === null ? [] : [toWireVote(promise.vote)],
              ),
              ...(promises[0]!.floor !== undefined && { floor: promises[0]!.floor + 1 }),
            };
          return step.replies.flatMap((reply): DriveReply[] =>
            reply.kind === 'accepted' ? [{ kind: 'accepted', ...toWireVote(reply) }] : [],
          );
        },
        decided(slot, value) {
          state = machine.learn?.(state, valueIndex(slot, value)) ?? state;
          return [];
        },
        snapshot: () => state,
        restore: (snapshot) => void (state = snapshot),
      };
    },
  };
}

const mutantAcceptor = (id: string): AcceptorMachine =>
  LOG_MUTANTS.find((mutant) => mutant.id === id)!.parts(LOG_BOUNDS, 1).machines![0]!;
const TIMEOUT_MS = 60_000;

describe('Multi-Paxos acceptors', () => {
  it.each(['one that keeps all votes', 'one that trims, and says so'])(
    '%s conforms with one slot and with two',
    async (description) => {
      const machine = description.includes('trims')
        ? trimmingAcceptor(LOG_BOUNDS)
        : logAcceptor(LOG_BOUNDS);
      const report = await driveModule(toAcceptorModule(machine), description, {});
      expect([
        report.verdict,
        report.slots,
        report.besides?.verdict,
        report.besides?.slots,
      ]).toEqual(['conforms', 1, 'conforms', 2]);
    },
    TIMEOUT_MS,
  );

  // This acceptor processes each decision one step late: it discards slot 1 only when it learns
  // that slot 2 is decided.
  it(
    'an acceptor that trims a slot only once the next one is decided conforms',
    async () => {
      const { createAcceptor, ...module } = toAcceptorModule(trimmingAcceptor(LOG_BOUNDS));
      const laggingModule: AcceptorModule = {
        ...module,
        capabilities: { decided: true },
        async createAcceptor(init) {
          const acceptor = await createAcceptor(init);
          let previousDecision: readonly [number, unknown] | undefined;
          return {
            deliver: (message) => acceptor.deliver(message),
            decided(slot, value) {
              if (previousDecision !== undefined) void acceptor.decided!(...previousDecision);
              previousDecision = [slot, value];
              return [];
            },
          };
        },
      };
      const report = await driveModule(laggingModule, 'one that lags');
      expect([report.verdict, report.besides?.verdict]).toEqual(['conforms', 'conforms']);
    },
    TIMEOUT_MS,
  );

  it.each(['M2', 'M1', 'M3', 'M8'])(
    '%s conforms with one slot but is unsafe with two, with a confirmed replay',
    async (id) => {
      const report = await driveModule(toAcceptorModule(mutantAcceptor(id)), id);
      expect([report.verdict, report.slots, report.besides?.verdict]).toEqual([
        'unsafe',
        2,
        'conforms',
      ]);
      expect(report.consequence?.replay?.confirmed).toBe(true);
    },
    TIMEOUT_MS,
  );

  it(
    'misses a bug that needs a decided slot if the adapter lacks the decided capability',
    async () => {
      const report = await driveModule(toAcceptorModule(mutantAcceptor('M8'), false), 'M8');
      expect(report.verdict).toBe('conforms');
    },
    TIMEOUT_MS,
  );
});
