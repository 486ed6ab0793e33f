/** Checks that an adapter declares the role under test. */

import { DriverError } from './error.js';

/** An adapter declares the role `node` for the test that `--role cluster` selects. */
const optionOf = (role: string): string => `--role ${role === 'node' ? 'cluster' : role}`;

export function requireRole(declaredRoles: readonly string[], role: string): void {
  const usableOptions = new Set(declaredRoles.map(optionOf));
  if (usableOptions.has(optionOf(role))) return;
  throw new DriverError(
    'ADAPTER_ERROR',
    `The adapter declares the roles ${declaredRoles.join(', ')}, but not ${role}`,
    {},
    `Run paxcheck drive with ${[...usableOptions].join(' or ')}, or add "${role}" to "roles" in the answer to hello.`,
  );
}
