/** Runs the leader and learner suites on adapters and modules. */

import type { DriverOptions } from '../adapter/driver.js';
import type { NodeModule } from '../adapter/module/module.js';
import {
  type DriveTarget,
  createCommandTarget,
  createModuleTarget,
  withTarget,
} from '../adapter/module/setup.js';
import { SEARCH_DEFAULTS } from '../defaults.js';
import type { RoleReport } from './report/report.js';
import { runRoleSuite } from './roles.js';
import { type RoleName, openRoleSubject } from './scenario/subject.js';
import type { RoleOptions } from './suite-run.js';

export interface RoleDriveOptions extends Omit<DriverOptions, 'record'>, Partial<RoleOptions> {
  readonly transcript?: (line: string) => void;
}

/** Runs the leader or learner suite on an adapter command. Throws DriverError. */
export async function driveRoleCommandLine(
  role: RoleName,
  command: readonly string[],
  options: RoleDriveOptions = {},
): Promise<RoleReport> {
  return driveRole(role, createCommandTarget(command, options), options);
}

/** Runs the leader or learner suite on a module in this process. Throws DriverError. */
export async function driveRoleModule(
  role: RoleName,
  module: NodeModule,
  name: string,
  options: RoleDriveOptions = {},
): Promise<RoleReport> {
  return driveRole(role, createModuleTarget(module, name, options), options, module);
}

function driveRole(
  role: RoleName,
  target: DriveTarget,
  options: RoleDriveOptions,
  module?: NodeModule,
): Promise<RoleReport> {
  const { seed, maxStates } = { ...SEARCH_DEFAULTS, ...options };
  return withTarget(target, async () => {
    const subject = await openRoleSubject(target.connection, target.disks, role, seed, module);
    return runRoleSuite(subject, { ...options, seed, maxStates });
  });
}
