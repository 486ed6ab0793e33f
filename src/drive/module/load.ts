/** Loads a module that exports the function of its role. TypeScript needs the loader of src/cli/loader/register.mjs, which is the caller's to start. */
import { pathToFileURL } from 'node:url';
import { DriverError } from '../adapter/error.js';
import type { AcceptorModule, NodeModule } from './module.js';
import type { NodeModule as ClusterModule } from './node.js';

/** What a module exports, and what that returns. */
const EXPORTS = {
  createAcceptor: '() { return { deliver(message) { ... } }; }',
  createLeader: '() { return { deliver(message) { ... } }; }',
  createLearner: '() { return { deliver(message) { ... } }; }',
  createNode: '(init) { return { propose(value) { ... }, deliver(message, from) { ... } }; }',
} as const;

/** Of Node without a loader: it knows no TypeScript, or only what is nothing but types. */
const NEEDS_COMPILER = ['ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX', 'ERR_UNKNOWN_FILE_EXTENSION'];

/** What the author of a module can do about an error of its import; `usual`: the hint for all others. */
const loadingHint = (error: unknown, usual: string): string =>
  error instanceof Error && 'code' in error && NEEDS_COMPILER.includes(String(error.code))
    ? 'start Node with a loader for TypeScript, or compile the module first'
    : usual;

/** The module. Throws DriverError if it cannot be loaded or exports no function `createAcceptor`. */
export const loadModule = (path: string): Promise<AcceptorModule> =>
  load<AcceptorModule>(path, 'createAcceptor');

/** The same for `createLeader` or `createLearner`. */
export const loadRoleModule = (path: string, role: 'leader' | 'learner'): Promise<NodeModule> =>
  load<NodeModule>(path, role === 'leader' ? 'createLeader' : 'createLearner');

/** The same for `createNode`. */
export const loadNodeModule = (path: string): Promise<ClusterModule> =>
  load<ClusterModule>(path, 'createNode');

async function load<Module>(path: string, create: keyof typeof EXPORTS): Promise<Module> {
  const hint = `export function ${create}${EXPORTS[create]} (spec/driver-protocol.md)`;
  let loaded: Readonly<Record<string, unknown>>;
  try {
    loaded = (await import(pathToFileURL(path).href)) as typeof loaded;
  } catch (error) {
    throw new DriverError(
      'ADAPTER_NOT_FOUND',
      `${path} cannot be loaded: ${error instanceof Error ? error.message : String(error)}`,
      {},
      loadingHint(error, hint),
    );
  }
  if (typeof loaded[create] !== 'function')
    throw new DriverError('ADAPTER_NOT_FOUND', `${path} exports no function ${create}`, {}, hint);
  return loaded as Module;
}
