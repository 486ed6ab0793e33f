import { expect, it } from 'vitest';
import { requireRole } from './roles.js';

it.each([
  [['node'], 'acceptor', '--role cluster'],
  [['cluster'], 'leader', '--role cluster'],
  [['acceptor', 'leader'], 'node', '--role acceptor or --role leader'],
])('an adapter with the roles %j that is tested as %s is sent to %s', (roles, role, advice) => {
  expect(() => requireRole(roles, role)).toThrow(
    expect.objectContaining({ hint: expect.stringContaining(advice) }),
  );
});

it.each(['node', 'cluster'])('the cluster test accepts the role %s', (role) => {
  expect(() => requireRole([role], 'node')).not.toThrow();
});
