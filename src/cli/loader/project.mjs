// Reads the tsconfig.json that governs a user's file, and says how to compile the file so that it
// means what the project's own tsc makes of it.

import { dirname, basename, join } from 'node:path';

/** @import * as TypeScript from 'typescript' */
/** @import { Workspace } from './program.mjs' */

/**
 * @typedef {object} Project
 * @property {string | undefined} configPath Undefined for a file outside any project.
 * @property {TypeScript.CompilerOptions} options As the project sets them.
 */

/** TypeScript's codes for a configuration that it cannot find, read or put together. */
const UNREADABLE_CONFIG = new Set([5083, 6053, 18_000]);
const FIRST_CODE_AFTER_SYNTAX_ERRORS = 2000;

/**
 * Looks in the file's folder and those above it, but not beyond an installed package.
 * @type {(workspace: Workspace, path: string, name: string) => string | undefined}
 */
function findNearest(workspace, path, name) {
  const folder = dirname(path);
  if (folder === path || basename(folder) === 'node_modules') return undefined;
  const candidate = join(folder, name);
  return workspace.system.fileExists(candidate) ? candidate : findNearest(workspace, folder, name);
}

/** @type {(workspace: Workspace, configPath: string, listsFiles: boolean) => TypeScript.ParsedCommandLine} */
function parseConfig({ ts, system }, configPath, listsFiles) {
  const refuse = (/** @type {TypeScript.Diagnostic} */ { messageText }) => {
    const reason = ts.flattenDiagnosticMessageText(messageText, ' ');
    throw new Error(
      `${configPath} cannot be read: ${reason} Mend it, or install the packages that it extends.`,
    );
  };
  const config = /** @type {TypeScript.ParsedCommandLine} */ (
    ts.getParsedCommandLineOfConfigFile(configPath, undefined, {
      ...system,
      ...(listsFiles ? {} : { readDirectory: () => [] }),
      onUnRecoverableConfigFileDiagnostic: refuse,
    })
  );
  const problem = ts
    .getConfigFileParsingDiagnostics(config)
    .find(({ code }) => code < FIRST_CODE_AFTER_SYNTAX_ERRORS || UNREADABLE_CONFIG.has(code));
  return problem === undefined ? config : refuse(problem);
}

/**
 * A configuration with `references` leaves some of its files, or all, to other configurations.
 * @type {(workspace: Workspace, configPath: string, path: string) => Project}
 */
function readProject(workspace, configPath, path) {
  const { ts, system } = workspace;
  const { options, projectReferences = [] } = parseConfig(workspace, configPath, false);
  const references = projectReferences
    .map((reference) => ts.resolveProjectReferencePath(reference))
    .filter((reference) => system.fileExists(reference));
  for (const candidate of references.length === 0 ? [] : [configPath, ...references]) {
    const config = parseConfig(workspace, candidate, true);
    if (config.fileNames.some((name) => join(name) === path))
      return { configPath: candidate, options: config.options };
  }
  return { configPath, options };
}

/** @type {(workspace: Workspace, path: string) => string | undefined} */
export const findConfig = (workspace, path) => findNearest(workspace, path, 'tsconfig.json');

/** @type {(workspace: Workspace, path: string) => Project} */
export function findProject(workspace, path) {
  const configPath = findConfig(workspace, path);
  return configPath === undefined
    ? { configPath, options: { target: workspace.ts.ScriptTarget.ES2022 } }
    : readProject(workspace, configPath, path);
}

/** @type {(workspace: Workspace, options: TypeScript.CompilerOptions) => boolean} */
const followsNode = ({ ts: { ModuleKind } }, { module = ModuleKind.CommonJS }) =>
  module >= ModuleKind.Node16 && module <= ModuleKind.NodeNext;

/** @type {(workspace: Workspace, path: string) => boolean} */
export function isModuleToNode(workspace, path) {
  if (/\.[cm][jt]s$/.test(path)) return /\.m[jt]s$/.test(path);
  const manifest = findNearest(workspace, path, 'package.json');
  return /"type"\s*:\s*"module"/.test((manifest && workspace.system.readFile(manifest)) ?? '');
}

/**
 * A project that emits ES modules without `"type": "module"` is meant for a bundler, which also
 * gives it `require` and the imports of CommonJS.
 * @type {(workspace: Workspace, project: Project, path: string) => boolean}
 */
export function runsAsModule(workspace, { configPath, options }, path) {
  if (/\.[cm]ts$/.test(path)) return isModuleToNode(workspace, path);
  const { ModuleKind } = workspace.ts;
  const emitsCommonJs = (options.module ?? ModuleKind.ESNext) < ModuleKind.ES2015;
  return configPath === undefined || (!emitsCommonJs && isModuleToNode(workspace, path));
}

/**
 * Keeps the options that affect what code means, and replaces those that say where output goes.
 * @type {(workspace: Workspace, project: Project) => TypeScript.CompilerOptions}
 */
export function emitOptionsOf(workspace, { options }) {
  const { ScriptTarget, ModuleKind, ModuleDetectionKind, JsxEmit } = workspace.ts;
  // The default target is ES5 up to TypeScript 5. Later versions reject the code whose meaning
  // the difference would change.
  const hasNativeFields =
    options.target === undefined
      ? followsNode(workspace, options)
      : options.target >= ScriptTarget.ES2022;
  const keepsJsx = options.jsx === JsxEmit.Preserve || options.jsx === JsxEmit.ReactNative;
  /** @type {TypeScript.CompilerOptions} */
  const overrides = {
    // Targets from ES2015 on differ in meaning only by class fields. Every supported Node runs these.
    target: hasNativeFields ? ScriptTarget.ES2022 : ScriptTarget.ES2021,
    // With this kind, each file can have its own format.
    module: ModuleKind.Node16,
    moduleDetection: ModuleDetectionKind.Force,
    ...(keepsJsx ? { jsx: JsxEmit.ReactJSX } : {}),
    // Files of other projects may import a const enum at run time.
    preserveConstEnums: true,
    inlineSourceMap: true,
    allowJs: true,
    noCheck: true,
    noLib: options.emitDecoratorMetadata !== true,
    types: [],
  };
  const aboutOutput =
    /^(out|noEmit|emitDeclarationOnly|declaration|composite|incremental|source|mapRoot|importHelpers|rewrite|lib$)/;
  const kept = Object.entries(options).filter(([name]) => !aboutOutput.test(name));
  return { ...Object.fromEntries(kept), ...overrides };
}
