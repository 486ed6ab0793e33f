/** Runs a program that prepares a test, such as a compiler. */

import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { DriverError } from './error.js';
import { startProcessGroup } from './process-group.js';

interface ToolResult {
  readonly hasSucceeded: boolean;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a tool in a process group that ends with paxcheck. `advice` says how to install it. */
export async function runTool(command: readonly string[], advice: string): Promise<ToolResult> {
  const { child } = startProcessGroup(command, 'tool');
  const output = Promise.all([text(child.stdout), text(child.stderr)]);
  try {
    const [[stdout, stderr]] = await Promise.all([output, once(child, 'exit')]);
    return { hasSucceeded: child.exitCode === 0, stdout, stderr };
  } catch {
    throw new DriverError('ADAPTER_NOT_FOUND', `Cannot run ${command[0]!}`, {}, advice);
  }
}
