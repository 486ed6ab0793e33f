/** Reads what a user's module declares beside its factories. A mistake is refused, never dropped. */

import { type ExportHolder, readExport } from '../../../base/module-exports.js';
import { hasFields, isObject, omitUndefined } from '../../../base/objects.js';
import { findClosestWord } from '../../../trace/parse/spelling.js';
import type { DriveCaps } from '../../../trace/wire/wire.js';
import type { DriverError } from '../error.js';
import { findAnswerProblem, listCapabilityNames } from '../validate.js';
import { MODULE_REFERENCE, formatPath, moduleError, showValue } from './error-text.js';
import { HELLO_FIELDS } from './node.js';

type Declarations = Record<string, unknown> & { capabilities?: DriveCaps };

const COMMON_NAMES = [
  'capabilities',
  'implementation',
  'disks',
  'ballots',
  'values',
  'profiles',
  'noop',
];
const CLUSTER_NAMES: readonly string[] = HELLO_FIELDS.filter(
  (name) => !COMMON_NAMES.includes(name),
);

/** Declarations whose values could just as well be a module's own data, like a list of words. */
const FREE_FORM_NAMES = ['noop', 'commands', 'spares', 'implementation'];

const CAPABILITIES_HINT = 'Export an object, such as capabilities = { crash: true }.';

/** Returns the export with one of these names. Throws DriverError if there are two. */
export const readSingleExport = (holders: readonly ExportHolder[], ...names: string[]): unknown =>
  readExport(holders, names, (first, second) =>
    moduleError(
      `exports ${names.join(' or ')} twice, as ${showValue(first)} and as ${showValue(second)}`,
      'Keep one of them. The fields of the default export count as exports too.',
    ),
  );

/** Returns the declarations for a cluster or for a single role. Throws DriverError. */
export function readDeclarations(
  holders: readonly ExportHolder[],
  isCluster: boolean,
): Declarations {
  const names = isCluster ? [...COMMON_NAMES, ...CLUSTER_NAMES] : COMMON_NAMES;
  const declarations: Declarations = {};
  for (const name of names) {
    const value = name === 'capabilities' ? readCapabilities(holders) : readData(holders, name);
    if (value === undefined) continue;
    const problem = findProblem(name, value);
    if (problem !== null) throw invalidExportError(name, value, problem, MODULE_REFERENCE);
    declarations[name] = value;
  }
  const missingNames = names.filter((name) => !(name in declarations));
  const hasNode = holders.some(({ createNode }) => createNode !== undefined);
  for (const [name, value] of holders.flatMap((holder) => Object.entries(holder))) {
    refuseMisnamed(name, value, missingNames);
    refuseLooseCapability(name, value, declarations.capabilities);
    if (!hasNode && CLUSTER_NAMES.includes(name) && wouldDeclare(name, value))
      throw moduleError(
        `exports ${name}, which applies only to a cluster`,
        'Remove that export, or export createNode and use --role cluster.',
      );
  }
  return declarations;
}

/** Functions such as `noop()` and `values()` are the module's own code. A no-op may be null. */
function readData(holders: readonly ExportHolder[], name: string): unknown {
  const dataHolders = holders.filter((holder) => typeof holder[name] !== 'function');
  const value = readSingleExport(dataHolders, name);
  return value === null && name !== 'noop' ? undefined : value;
}

function readCapabilities(holders: readonly ExportHolder[]): object | undefined {
  const declared = readSingleExport(holders, 'capabilities', 'caps');
  if (declared === undefined || declared === null) return undefined;
  const invalid = (problem: string, hint: string): DriverError =>
    invalidExportError('capabilities', declared, problem, hint);
  // A promise or a set has no fields, and would declare nothing.
  if (!isObject(declared) || 'then' in declared || Symbol.iterator in declared)
    throw invalid('that is not a plain object', CAPABILITIES_HINT);
  const knownNames = listCapabilityNames();
  const unknownName = Object.keys(declared).find((name) => !knownNames.includes(name));
  if (unknownName !== undefined) {
    const meant = findClosestWord(unknownName, knownNames);
    throw invalid(
      `"${unknownName}" is not a capability`,
      meant === undefined ? `Choose from ${knownNames.join(', ')}.` : `Did you mean "${meant}"?`,
    );
  }
  if (declared.restart === true && declared.crash === false)
    throw invalid('a module can restart only by a simulated crash', 'Remove crash or restart.');
  const inherited = Object.fromEntries(knownNames.map((name) => [name, declared[name]]));
  const capabilities = omitUndefined({ ...declared, ...inherited });
  return declared.restart === true ? { ...capabilities, crash: true } : capabilities;
}

const invalidExportError = (
  name: string,
  value: unknown,
  problem: string,
  hint: string,
): DriverError => moduleError(`exports ${name} = ${showValue(value)}, but ${problem}`, hint);

/** Checks one declaration against the schema that applies to an adapter's. */
function findProblem(name: string, value: unknown): string | null {
  if (name === 'disks')
    return value === 'names' || value === 'folders' ? null : 'disks must be "names" or "folders"';
  const hello = {
    id: 1,
    version: 1,
    implementation: { name: 'module' },
    roles: ['node'],
    [name === 'capabilities' ? 'caps' : name]: value,
  };
  return findAnswerProblem('hello', hello, 'node', (path) => formatPath([name, ...path.slice(1)]));
}

/**
 * Returns true if the value looks like that declaration. A similar name is not enough, because a
 * module may export its own `quorum = 2` or `COMMANDS = ['get']`.
 */
function wouldDeclare(name: string, value: unknown): boolean {
  if (FREE_FORM_NAMES.includes(name) || value === undefined) return false;
  if (hasFields(value) && Object.keys(value).length === 0) return false;
  return findProblem(name, name === 'profiles' ? [value].flat() : value) === null;
}

function refuseMisnamed(name: string, value: unknown, missingNames: readonly string[]): void {
  if (name === 'hello' && isObject(value)) {
    const field = Object.keys(value)
      .map(canonicalName)
      .find((key) => missingNames.includes(key));
    if (field !== undefined)
      throw moduleError(`declares ${field} inside the export hello`, `Export ${field} itself.`);
  }
  const meant = canonicalName(findClosestWord(name, [...missingNames, 'caps']) ?? name);
  if (missingNames.includes(meant) && wouldDeclare(meant, value))
    throw moduleError(
      `exports ${name} = ${showValue(value)}, which paxcheck does not read`,
      `Did you mean "${meant}"? If not, give that export another name.`,
    );
}

const canonicalName = (name: string): string => (name === 'caps' ? 'capabilities' : name);

/** Refuses a capability that is switched on somewhere else than in the export `capabilities`. */
export function refuseLooseCapability(
  name: string,
  value: unknown,
  declared: DriveCaps = {},
): void {
  if (value === true && !(name in declared) && listCapabilityNames().includes(name))
    throw moduleError(
      `declares ${name} outside the export capabilities`,
      `Export capabilities = { ${name}: true } beside the factory, or set it to false there.`,
    );
}
