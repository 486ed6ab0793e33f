/**
 * Loads a module that exports the factory function for its role. For TypeScript modules, the caller
 * must first register src/cli/loader/register.mjs.
 */
import { pathToFileURL } from 'node:url';
import { DriverError } from '../error.js';
import type { AcceptorModule, NodeModule } from './module.js';
import type { NodeModule as ClusterModule } from './node.js';

/** Example signatures of the factory functions, for error hints. */
const FACTORY_EXAMPLES = {
  createAcceptor: '() { return { deliver(message) { ... } }; }',
  createLeader: '() { return { deliver(message) { ... } }; }',
  createLearner: '() { return { deliver(message) { ... } }; }',
  createNode: '(init) { return { propose(value) { ... }, deliver(message, from) { ... } }; }',
} as const;

const ROLES_BY_FACTORY: Readonly<Record<keyof typeof FACTORY_EXAMPLES, string>> = {
  createAcceptor: 'acceptor',
  createLeader: 'leader',
  createLearner: 'learner',
  createNode: 'cluster',
};

/** Names the role of each factory that the module does export. */
const roleHints = (moduleExports: Readonly<Record<string, unknown>>): string[] =>
  Object.entries(ROLES_BY_FACTORY)
    .filter(([name]) => typeof moduleExports[name] === 'function')
    .map(([name, role]) => `It exports ${name}; test that with "paxcheck drive --role ${role}".`);

/** Error codes from Node when it cannot run a TypeScript file without a loader. */
const TYPESCRIPT_ERROR_CODES = ['ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX', 'ERR_UNKNOWN_FILE_EXTENSION'];

/**
 * Returns the hint for a failed import. If Node could not run TypeScript, the hint advises using a
 * loader; otherwise it is `defaultHint`.
 */
const loadingHint = (error: unknown, defaultHint: string): string =>
  error instanceof Error && 'code' in error && TYPESCRIPT_ERROR_CODES.includes(String(error.code))
    ? 'Start Node with a TypeScript loader, or compile the module first.'
    : defaultHint;

/**
 * Loads an acceptor module. Throws DriverError if the import fails or `createAcceptor` is missing.
 */
export const loadModule = (path: string): Promise<AcceptorModule> =>
  importWithFactory<AcceptorModule>(path, 'createAcceptor');

/** Loads a module that exports `createLeader` or `createLearner`. Throws DriverError. */
export const loadRoleModule = (path: string, role: 'leader' | 'learner'): Promise<NodeModule> =>
  importWithFactory<NodeModule>(path, role === 'leader' ? 'createLeader' : 'createLearner');

/** Loads a module that exports `createNode`. Throws DriverError. */
export const loadNodeModule = (path: string): Promise<ClusterModule> =>
  importWithFactory<ClusterModule>(path, 'createNode');

async function importWithFactory<Module>(
  path: string,
  factoryName: keyof typeof FACTORY_EXAMPLES,
): Promise<Module> {
  const hint =
    'Add: export function ' +
    `${factoryName}${FACTORY_EXAMPLES[factoryName]} (see ` +
    'spec/driver-protocol.md)';
  let moduleExports: Readonly<Record<string, unknown>>;
  try {
    moduleExports = (await import(pathToFileURL(path).href)) as typeof moduleExports;
  } catch (error) {
    throw new DriverError(
      'ADAPTER_NOT_FOUND',
      `Cannot load ${path}: ${error instanceof Error ? error.message : String(error)}`,
      {},
      loadingHint(error, hint),
    );
  }
  if (typeof moduleExports[factoryName] !== 'function')
    throw new DriverError(
      'ADAPTER_NOT_FOUND',
      `The module ${path} does not export a function ${factoryName}`,
      {},
      roleHints(moduleExports).join(' ') || hint,
    );
  return moduleExports as Module;
}
