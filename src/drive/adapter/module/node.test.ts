import { expect, test } from 'vitest';
import { driveCluster } from '../../../library/drive.js';
import type { NodeModule } from './node.js';

const PLAIN = { p1: ['leader'], a1: ['acceptor'], l1: ['learner', 'client'] };
const CONSTANT = { p1: ['leader'], a1: ['acceptor'], l1: ['learner', 'client'] } as const;

test('a module declares nodeRoles with or without "as const", and gets their order', async () => {
  let started = new Map<string, readonly string[]>();
  const createNode: NodeModule['createNode'] = ({ node, nodes }) => {
    started.set(node, nodes);
    return { propose: () => undefined, deliver: () => undefined };
  };
  const modules: NodeModule[] = [
    { createNode, nodeRoles: PLAIN },
    { createNode, nodeRoles: CONSTANT },
  ];
  for (const module of modules) {
    started = new Map();
    await driveCluster(module, { run: 1 });
    const names = ['p1', 'a1', 'l1'];
    expect(started).toEqual(new Map(names.map((name) => [name, names])));
  }
});
