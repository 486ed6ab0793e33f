// Reads a user's tsconfig.json, and says how to compile a file of that project so that it
// means what the project's own tsc makes of it.

import { dirname, basename, join } from 'node:path';

/** @import * as TypeScript from 'typescript' */
/** @import { Workspace } from './program.mjs' */

/**
 * @typedef {object} Project
 * @property {string | undefined} configPath Undefined for a file outside any project.
 * @property {TypeScript.CompilerOptions} options As the project sets them.
 * @property {Set<string>} files What `files` and `include` list, without what those files import.
 * @property {string[]} references The paths of the configurations that it references.
 * @property {boolean} [isUnreadable] If so, it has an `error`, and its other fields are guesses.
 * @property {string} [error] Why its files must not be compiled.
 */

/** TypeScript's codes for a configuration that it cannot find, read or put together. */
const UNREADABLE_CONFIG = new Set([5083, 6053, 18_000]);
const FIRST_CODE_AFTER_SYNTAX_ERRORS = 2000;
/** Its codes for a value that an option cannot have. It then ignores the option. */
const INVALID_VALUE = new Set([5024, 6046]);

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

/**
 * A later TypeScript may know the value, and the default would change what the code means.
 * @type {(workspace: Workspace, configPath: string, problems: readonly TypeScript.Diagnostic[]) => string | undefined}
 */
function explainUnknownValue({ ts }, configPath, problems) {
  for (const { code, messageText, file, start = 0, length = 0 } of problems) {
    const reason = ts.flattenDiagnosticMessageText(messageText, ' ');
    const option = /'(?:--)?(target|module)'/.exec(reason)?.[1];
    if (!INVALID_VALUE.has(code) || option === undefined) continue;
    const value = file?.text.slice(start, start + length) ?? '';
    return (
      `${join(file?.fileName ?? configPath)} cannot be read: paxcheck's TypeScript ${ts.version} ` +
      `does not know the ${option} ${value}. ${reason} Choose one that it knows, or compile the ` +
      'project yourself and test its JavaScript.'
    );
  }
  return undefined;
}

/** @type {(workspace: Workspace, configPath: string) => Project} */
function parseProject(workspace, configPath) {
  const { ts, system } = workspace;
  const explain = (/** @type {TypeScript.Diagnostic} */ { messageText }) =>
    `${configPath} cannot be read: ${ts.flattenDiagnosticMessageText(messageText, ' ')} ` +
    'Mend it, or install the packages that it extends.';
  const config = /** @type {TypeScript.ParsedCommandLine} */ (
    ts.getParsedCommandLineOfConfigFile(configPath, undefined, {
      ...system,
      onUnRecoverableConfigFileDiagnostic(problem) {
        throw new Error(explain(problem));
      },
    })
  );
  const problems = ts.getConfigFileParsingDiagnostics(config);
  const unreadable = problems.find(
    ({ code }) => code < FIRST_CODE_AFTER_SYNTAX_ERRORS || UNREADABLE_CONFIG.has(code),
  );
  const error = unreadable
    ? explain(unreadable)
    : explainUnknownValue(workspace, configPath, problems);
  return {
    configPath,
    options: config.options,
    files: new Set(config.fileNames.map((name) => join(name))),
    references: (config.projectReferences ?? [])
      .map((reference) => join(ts.resolveProjectReferencePath(reference)))
      .filter((reference) => system.fileExists(reference)),
    isUnreadable: unreadable !== undefined,
    ...(error === undefined ? {} : { error }),
  };
}

/** @type {(workspace: Workspace, configPath: string) => Project} */
function readProject(workspace, configPath) {
  const project = workspace.projects.get(configPath) ?? parseProject(workspace, configPath);
  workspace.projects.set(configPath, project);
  return project;
}

/**
 * Lists a project after all that it references, at any depth, as `tsc --build` builds them.
 * @type {(workspace: Workspace, project: Project, seen?: Set<Project>) => Project[]}
 */
export function listInBuildOrder(workspace, project, seen = new Set()) {
  if (seen.has(project)) return [];
  seen.add(project);
  const referenced = project.references.flatMap((reference) =>
    listInBuildOrder(workspace, readProject(workspace, reference), seen),
  );
  return [...referenced, project];
}

/**
 * Reads each tsconfig.json in the file's folder or above it, the nearest first.
 * @type {(workspace: Workspace, path: string) => Generator<Project, void>}
 */
export function* readProjectsAbove(workspace, path) {
  const configPath = findNearest(workspace, path, 'tsconfig.json');
  if (configPath === undefined) return;
  yield readProject(workspace, configPath);
  yield* readProjectsAbove(workspace, dirname(configPath));
}

/** @type {(workspace: Workspace) => Project} */
export const createDefaultProject = ({ ts }) => ({
  configPath: undefined,
  options: { target: ts.ScriptTarget.ES2022 },
  files: new Set(),
  references: [],
});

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
 * Says whether the project's own tsc turns the file's imports into calls of `require`.
 * @type {(workspace: Workspace, project: Project, path: string) => boolean}
 */
export function emitsRequire(workspace, project, path) {
  const { module } = project.options;
  const isForNode =
    module === workspace.ts.ModuleKind.CommonJS || followsNode(workspace, project.options);
  return isForNode && !runsAsModule(workspace, project, path);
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
