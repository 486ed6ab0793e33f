import { expect, test } from 'vitest';
import {
  type AcceptorMachine,
  type AcceptorState,
  referenceAcceptor,
} from '../../../model/acceptor.js';
import { modelAcceptor } from '../adapter/module/model-acceptor.js';
import { LocalConnection } from '../adapter/module/module.js';
import { createNameOnlyDisks } from '../adapter/temp-folder.js';
import { type AcceptorSubject, openAcceptorSubject } from './acceptor.js';
import { runAcceptorSuite } from './suite/suite.js';

const options = { ballots: 3, values: 2, seed: 1 };

/** Returns an acceptor under test that can be restarted only by killing its process. */
async function openKillOnlySubject(
  machine: AcceptorMachine<AcceptorState>,
): Promise<AcceptorSubject> {
  const innerSubject = await openAcceptorSubject(
    new LocalConnection(modelAcceptor(machine), 'test'),
    createNameOnlyDisks(),
    options,
  );
  const { implementation, roles, terms, profile, maxBallot, valueKind } = innerSubject;
  return {
    implementation,
    roles,
    terms,
    profile,
    maxBallot,
    valueKind,
    get tokens() {
      return innerSubject.tokens;
    },
    setNaming: (naming) => innerSubject.setNaming(naming),
    setSlotCount: (slots) => innerSubject.setSlotCount(slots),
    caps: { restart: true },
    restartAfterFailure: () => innerSubject.restartAfterFailure(),
    startFresh: (upcomingInputs) => innerSubject.startFresh(upcomingInputs),
    sendInput: (input) => innerSubject.sendInput(input),
    snapshot: () => innerSubject.snapshot(),
    restore: (snapshot) => innerSubject.restore(snapshot),
    close: () => innerSubject.close(),
  };
}

/**
 * Acceptors that lose state in a restart only after two earlier inputs. The exhaustive search does
 * not go that deep when each restart starts a new process.
 */
const LOSSY_RESTARTS: Readonly<Record<string, AcceptorMachine<AcceptorState>['restart']>> = {
  'a promise given after a vote': (state) =>
    state.vote === null ? state : { ...state, promised: state.vote.ballot },
  'a vote cast before a promise': (state) =>
    state.promised > (state.vote?.ballot ?? 0) ? { ...state, vote: null } : state,
};

test.each(Object.entries(LOSSY_RESTARTS))(
  'with SIGKILL restarts, an acceptor that forgets %s is unsafe (A=3 B=3 V=2) [restart-remembers]',
  async (_description, restart) => {
    const report = await runAcceptorSuite(
      await openKillOnlySubject({ ...referenceAcceptor, restart }),
      options,
    );
    expect(report).toMatchObject({
      verdict: 'unsafe',
      symptom: { rule: 'restart-remembers' },
      consequence: { replay: { confirmed: true } },
    });
  },
);

test('with SIGKILL restarts, an acceptor that forgets nothing conforms (A=3 B=3 V=2) [restart-remembers]', async () => {
  expect(
    await runAcceptorSuite(await openKillOnlySubject(referenceAcceptor), options),
  ).toMatchObject({
    verdict: 'conforms',
    bounds: { restarts: 'kill' },
  });
});
