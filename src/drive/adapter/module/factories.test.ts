import { expect, test } from 'vitest';
import { readModule } from './factories.js';
import type { NodeModule } from './module.js';

const create = (): object => ({ propose() {}, deliver() {} });

const startLeader = (moduleExports: object): unknown =>
  (readModule(moduleExports, 'createLeader') as NodeModule).createLeader!({} as never);

test.each([
  { COMMANDS: ['get'] },
  { VALUES: ['x', 'y'] },
  { SPARES: 1 },
  { IMPLEMENTATION: { name: 'mine' } },
  { LINKS: {} },
])("leaves the module's own constant %j alone", (constant) => {
  for (const factory of ['createAcceptor', 'createNode'] as const)
    expect(() => readModule({ ...constant, [factory]: create }, factory)).not.toThrow();
});

test('keeps null as a no-op', () => {
  expect(readModule({ createNode: create, noop: null }, 'createNode')).toHaveProperty('noop', null);
});

test('timers need the method fire, unless they may be meant for the nodes', async () => {
  const leader = { createLeader: create, capabilities: { timers: true } };
  await expect(startLeader(leader)).rejects.toThrow('no method fire');
  const withNodes = { ...leader, createNode: create, links: { fifo: true } };
  await expect(startLeader(withNodes)).resolves.toHaveProperty('propose');
});

test('refuses a static capability of the created class, unless the module overrides it', async () => {
  class Leader {
    static caps = { crash: true };
    propose(): void {}
    deliver(): void {}
  }
  const createLeader = (): Leader => new Leader();
  await expect(startLeader({ createLeader })).rejects.toThrow('crash outside');
  const overriding = { createLeader, capabilities: { crash: false } };
  await expect(startLeader(overriding)).resolves.toBeInstanceOf(Leader);
});
