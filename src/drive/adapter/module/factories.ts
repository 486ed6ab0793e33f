/** Turns a user's exports into the module that the suites drive, and checks what it creates. */

import { type ExportHolder, isClass, listExportHolders } from '../../../base/module-exports.js';
import { isObject } from '../../../base/objects.js';
import { findClosestWord } from '../../../trace/parse/spelling.js';
import type { DriveCaps } from '../../../trace/wire/wire.js';
import { type FactoryName, ROLES } from '../../terms.js';
import { readDeclarations, readSingleExport, refuseLooseCapability } from './declarations.js';
import { moduleError, showValue } from './error-text.js';

interface FactoryContract {
  /** The parameters of each required method. */
  readonly methods: Readonly<Record<string, string>>;
  /** The capability that makes each further method necessary. */
  readonly optionalMethods?: Readonly<Record<string, keyof DriveCaps>>;
}

const CONTRACTS: Readonly<Record<FactoryName, FactoryContract>> = {
  createAcceptor: {
    methods: { deliver: 'message' },
    optionalMethods: {
      state: 'state',
      persist: 'persist',
      decided: 'decided',
      trim: 'trim',
      install: 'install',
      snapshot: 'snapshot',
      restore: 'snapshot',
    },
  },
  createLeader: {
    methods: { propose: 'value', deliver: 'message, from' },
    optionalMethods: { fire: 'timers' },
  },
  createLearner: { methods: { deliver: 'message, from' } },
  createNode: { methods: { propose: 'value', deliver: 'message, from' } },
};

export const exportsFactory = (moduleExports: unknown, name: FactoryName): boolean =>
  listExportHolders(moduleExports).some((holder) => typeof holder[name] === 'function');

/** Reads a module that exports the factory `tested`. Throws DriverError. */
export function readModule(moduleExports: unknown, tested: FactoryName): object {
  const holders = listExportHolders(moduleExports);
  const create = readSingleExport(holders, tested) as (init: unknown) => unknown;
  if (isClass(create))
    throw moduleError(`exports a class as ${tested}`, adviseOnClass(tested, create.name));
  // A declaration may also be attached to the factory.
  const factories = holders.flatMap((holder) => listExportHolders(holder[tested]));
  const declarations = readDeclarations([...holders, ...factories], tested === 'createNode');
  // All roles share the capabilities, so these two may be meant for the cluster's nodes alone.
  const capabilities = {
    ...declarations.capabilities,
    ...(tested !== 'createNode' &&
      exportsFactory(moduleExports, 'createNode') && { state: false, timers: false }),
  };
  return {
    ...declarations,
    ...Object.fromEntries(
      ROLES.map(({ factory }) => [factory, readSingleExport(holders, factory)]),
    ),
    [tested]: async (init: unknown): Promise<unknown> => {
      const instance = await create(init);
      checkInstance(tested, instance, capabilities);
      return instance;
    },
  };
}

function checkInstance(factory: FactoryName, instance: unknown, declared: DriveCaps): void {
  const fields = Object(instance) as ExportHolder;
  const { methods, optionalMethods = {} } = CONTRACTS[factory];
  for (const method of Object.keys(methods))
    if (typeof fields[method] !== 'function')
      throw moduleError(
        `returned ${showValue(instance)} from ${factory}, which has no method ${method}`,
        `Return ${showInstance(factory)}, and call your own code from there.`,
      );
  for (const [method, capability] of Object.entries(optionalMethods))
    if (declared[capability] === true && typeof fields[method] !== 'function')
      throw moduleError(
        `declares capabilities.${capability}, but the result of ${factory} has no method ${method}`,
        'Add the method, or remove the capability.',
      );
  for (const holder of [fields, Object(fields.constructor) as ExportHolder]) {
    const misplaced = holder.capabilities ?? holder.caps;
    if (!isObject(misplaced)) continue;
    for (const [name, value] of Object.entries(misplaced))
      refuseLooseCapability(name, value, declared);
  }
}

function showInstance(factory: FactoryName): string {
  const methods = Object.entries(CONTRACTS[factory].methods);
  return `{ ${methods.map(([name, parameters]) => `${name}(${parameters}) { ... }`).join(', ')} }`;
}

function adviseOnClass(factory: FactoryName, className: string): string {
  const isNamed = !['', 'default', factory].includes(className);
  return (
    `Export a function instead: export function ${factory}(init) { const own = new ` +
    `${isNamed ? className : 'YourClass'}(); return ${showInstance(factory)}; }. ` +
    adviseOnCommonJs(factory)
  );
}

const adviseOnCommonJs = (factory: FactoryName): string =>
  `In CommonJS, assign the function to module.exports.${factory}.`;

/** Says how to get from what the module does export to a test. */
export function adviseOnMissingFactory(moduleExports: unknown, factory: FactoryName): string {
  const otherRoles = ROLES.filter((other) => exportsFactory(moduleExports, other.factory)).map(
    (other) => `It exports ${other.factory}; test that with "paxcheck drive --role ${other.role}".`,
  );
  if (otherRoles.length > 0) return otherRoles.join(' ');
  const holders = listExportHolders(moduleExports);
  if (holders.some((holder) => holder.name === factory))
    return (
      `${factory} is the default export. Export it by name: export function ${factory}. ` +
      adviseOnCommonJs(factory)
    );
  const entries = holders.flatMap((holder) => Object.entries(holder));
  const names = entries.map(([name]) => name).filter((name) => name !== factory);
  const similarName = findClosestWord(factory, names);
  if (similarName !== undefined) return `Rename the export ${similarName} to ${factory}.`;
  const values = entries.map(([, value]) => value);
  if (values.some((value) => isObject(value) && 'initial' in value && 'next' in value))
    return 'It exports a model; check that with "paxcheck explore --module FILE".';
  const classNames = values.filter(isClass).map(({ name }) => name);
  const className =
    classNames.find((name) => name.includes(factory.replace('create', ''))) ?? classNames[0];
  if (className !== undefined) return adviseOnClass(factory, className);
  return (
    `Add: export function ${factory}(init) { return ${showInstance(factory)}; }. ` +
    adviseOnCommonJs(factory)
  );
}
