import { expect, test } from 'vitest';
import type { DriveReply, DriveRequest } from '../trace/wire/wire.js';
import { driveAcceptor, driveCluster, driveLeader, driveLearner } from './drive.js';

/** Correct until it restarts. It refuses with null. */
class Forgetful {
  private promised = 0;
  private votes: { ballot: number; value: unknown }[] = [];

  deliver(message: DriveRequest): DriveReply | null {
    const ballot = Number(message.ballot);
    if (ballot < this.promised) return null;
    this.promised = ballot;
    if (message.kind === 'prepare') return { kind: 'promise', ballot, votes: this.votes };
    this.votes = [{ ballot, value: message.value }];
    return { kind: 'accepted', ballot, value: message.value };
  }
}

const createAcceptor = (): Forgetful => new Forgetful();
const capabilities = { crash: true };
const BOUNDS = { length: 2, ballots: 2, restartLength: 2 };

class Suite {
  readonly #create = createAcceptor;
  get capabilities(): object {
    return capabilities;
  }
  createAcceptor(): Forgetful {
    return this.#create();
  }
}

test(
  'takes null for no reply, and ignores exports that declare nothing',
  { tags: 'long' },
  async () => {
    const own = {
      ballot: 1,
      value: 'x',
      quorum: 2,
      commands: [],
      NOOP: 0,
      values: null,
      noop() {},
    };
    const module = { ...(own as object), createAcceptor };
    expect(await driveAcceptor({ default: module }, BOUNDS)).toHaveProperty('verdict', 'conforms');
  },
);

test.each<[string, object]>([
  ['a CommonJS object', { createAcceptor, default: { createAcceptor, capabilities } }],
  ['a compiled default export', { default: { capabilities, default: { createAcceptor } } }],
  ['a class instance', { default: new Suite() }],
  [
    'a field of the factory',
    { createAcceptor: Object.assign(() => new Forgetful(), { capabilities }) },
  ],
  ['caps', { createAcceptor, caps: capabilities }],
  ['restart', { createAcceptor, capabilities: { restart: true } }],
])('tests the restarts that are declared by %s', { tags: 'long' }, async (_, module) => {
  expect(await driveAcceptor(module as never, BOUNDS)).toHaveProperty('verdict', 'unsafe');
});

const replying = (reply: unknown) => (): object => ({ deliver: () => reply, propose: () => reply });

async function expectRefusal(run: Promise<unknown>, expected: RegExp): Promise<void> {
  const error = (await run.catch((cause: unknown) => cause)) as Error & { hint: string };
  expect(error).toHaveProperty('code', 'ADAPTER_INVALID_ANSWER');
  expect(`${error.message} ${error.hint}`).toMatch(expected);
  expect(`${error.message} ${error.hint}`).not.toMatch(/to hello|\/out|adapter/);
}

test.each<[object, RegExp]>([
  [{ capabilities, caps: { crash: false } }, /capabilities or caps twice/],
  [{ capabilities, default: { capabilities: {} } }, /twice/],
  [{ capabilites: capabilities }, /Did you mean "capabilities"/],
  [{ CAPS: capabilities }, /Did you mean "capabilities"/],
  [{ profile: 'multi' }, /Did you mean "profiles"/],
  [{ capabilities: { crashes: true } }, /Did you mean "crash"/],
  [{ capabilities: { crash: 'yes' } }, /capabilities\.crash must be boolean/],
  [{ capabilities: { crash: false, restart: true } }, /Remove crash or restart/],
  [{ capabilities: () => capabilities }, /not a plain object/],
  [{ capabilities: Promise.resolve(capabilities) }, /not a plain object/],
  [{ capabilities: new Set(['crash']) }, /not a plain object/],
  [{ capabilities: { state: true } }, /no method state/],
  [{ crash: true }, /crash outside/],
  [{ hello: { caps: capabilities } }, /Export capabilities itself/],
  [{ disks: 'name' }, /"names" or "folders"/],
  [{ links: { fifo: true } }, /only to a cluster/],
  [{ createAcceptor: () => Object.assign(new Forgetful(), { capabilities }) }, /crash outside/],
  [{ createAcceptor: Forgetful }, /new Forgetful\(\)/],
  [{ createAcceptor: () => undefined }, /returned undefined .* no method deliver/],
  [{ createAcceptor: replying(false) }, /returned false from deliver/],
  [{ createAcceptor: replying({ ok: 1 }) }, /\{ ok: 1 \} from .*'kind'.*kind: 'promise'/],
  [{ createAcceptor: replying({ kind: 'promise', ballot: 1, votes: 0 }) }, /result\.votes must be/],
])('refuses an acceptor module with %o', (fields, expected) =>
  expectRefusal(driveAcceptor({ createAcceptor, ...fields }, BOUNDS), expected),
);

test.each([
  ['createLeader', { type: 'prepare' }, /from propose.*kind: 'prepare'/, driveLeader],
  ['createLeader', { kind: 'prepare', ballot: [1, 'p1'] }, /the module's exports/, driveLeader],
  ['createLearner', 'x', /returned 'x' .*kind: 'decided'/, driveLearner],
  ['createNode', { send: [] }, /returned \{ send: \[\] \}.*out: \[/, driveCluster],
  ['createNode', [{ to: 'n1' }], /returned \[ \{ to: 'n1' \} \].*out: \[/, driveCluster],
])('shows a valid reply if the result of %s returns %j', (factory, reply, expected, drive) =>
  expectRefusal(drive({ [factory]: replying(reply) } as never), expected),
);

test('a cluster node may return null', { tags: 'long' }, async () => {
  const createNode = () => ({ propose: () => null, deliver: () => Promise.resolve(null) });
  expect(await driveCluster({ createNode }, { runs: 1 })).toHaveProperty('verdict');
});

test('waits for an async state method', async () => {
  const state = (): Promise<object> => Promise.resolve({ highest: 0 });
  const module = {
    capabilities: { crash: true, state: true },
    createAcceptor: () => Object.assign(new Forgetful(), { state }),
  };
  await expectRefusal(driveAcceptor(module as never, BOUNDS), /\{ highest: 0 \} from state/);
});
