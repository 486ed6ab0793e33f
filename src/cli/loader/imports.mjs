// Finds the files that a user's file imports, by the options of its project.

import { isBuiltin } from 'node:module';
import { dirname, join, sep } from 'node:path';
import { isEntryPoint, isTypeScript } from './files.mjs';
import { emitsRequire, listInBuildOrder } from './project.mjs';

/** @import * as TypeScript from 'typescript' */
/** @import { Workspace } from './program.mjs' */
/** @import { Project } from './project.mjs' */

/** @typedef {(specifier: string, from: string, isRequire: boolean) => TypeScript.ResolvedModuleWithFailedLookupLocations} Lookup */

/** @param {string} path */
const isDeclaration = (path) => /\.d\.[cm]?ts$/.test(path);

/** @param {string} path */
export const isSource = (path) => isTypeScript(path) && !isDeclaration(path);

/**
 * The folder that `outDir` mirrors. TypeScript 6 demands a `rootDir` wherever its own default
 * would differ from this one of TypeScript 5.
 * @type {(project: Project) => string | undefined}
 */
function rootFolderOf({ configPath, options, files }) {
  if (options.rootDir !== undefined || configPath === undefined) return options.rootDir;
  const sources = [...files].filter(isSource);
  let folder = dirname(options.composite === true ? configPath : (sources[0] ?? configPath));
  const isOutside = (/** @type {string} */ source) => !source.startsWith(folder + sep);
  while (sources.some(isOutside) && folder !== dirname(folder)) folder = dirname(folder);
  return folder;
}

/** @type {WeakMap<Project, Lookup>} */
const lookups = new WeakMap();

/** @type {(workspace: Workspace, project: Project) => Lookup} */
function lookupOf({ ts, system }, project) {
  const known = lookups.get(project);
  if (known !== undefined) return known;
  const rootDir = rootFolderOf(project);
  const options = {
    ...project.options,
    // With this and `outDir`, an entry of `imports` or `exports` in package.json that names the
    // project's output leads to its source.
    ...(rootDir === undefined ? {} : { rootDir }),
    // This kind of resolution finds all that the others find.
    module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    customConditions: ['node', ...(project.options.customConditions ?? [])],
    allowJs: true,
    resolveJsonModule: true,
  };
  const cache = ts.createModuleResolutionCache('', (name) => name, options);
  /** @type {Lookup} */
  const lookup = (specifier, from, isRequire) => {
    const mode = isRequire ? ts.ModuleKind.CommonJS : ts.ModuleKind.ESNext;
    return ts.resolveModuleName(specifier, from, options, system, cache, undefined, mode);
  };
  lookups.set(project, lookup);
  return lookup;
}

/** @type {(workspace: Workspace, project: Project, specifier: string, from: string, isDynamic?: boolean) => ReturnType<Lookup>} */
export function lookUp(workspace, project, specifier, from, isDynamic = false) {
  const isRequire = !isDynamic && emitsRequire(workspace, project, from);
  const own = lookupOf(workspace, project)(specifier, from, isRequire);
  const isSettled = (/** @type {ReturnType<Lookup>} */ { resolvedModule }) =>
    resolvedModule !== undefined &&
    (resolvedModule.isExternalLibraryImport === true || isSource(resolvedModule.resolvedFileName));
  if (specifier.startsWith('.') || isSettled(own)) return own;
  // The entry may name the output of a referenced project.
  const results = listInBuildOrder(workspace, project)
    .filter(({ options }) => options.outDir !== undefined)
    .map((other) => lookupOf(workspace, other)(specifier, from, isRequire));
  const isPackageEntry = own.resolvedModule !== undefined || specifier.startsWith('#');
  return (isPackageEntry ? results.find(isSettled) : undefined) ?? own;
}

/** @type {(workspace: Workspace, project: Project, specifier: string, from: string, isDynamic: boolean) => string | undefined} */
function resolve(workspace, project, specifier, from, isDynamic) {
  const { system } = workspace;
  if (isBuiltin(specifier) || isEntryPoint(specifier)) return undefined;
  // Outside a project, no tsc will overwrite a JavaScript file.
  const named = join(from, '..', specifier);
  const namesJavaScript = /^\..*\.[cm]?js$/.test(specifier);
  if (project.configPath === undefined && namesJavaScript && system.fileExists(named)) return named;
  const found = lookUp(workspace, project, specifier, from, isDynamic).resolvedModule;
  const file = found?.resolvedFileName.replace(/\.d\.([cm]?)ts$/, '.$1js');
  // Node finds a package's JavaScript, which need not lie beside its types.
  const isPackage = found?.isExternalLibraryImport === true && !specifier.startsWith('.');
  if (file === undefined || isPackage || !system.fileExists(file)) return undefined;
  return join(system.realpath?.(file) ?? file);
}

/**
 * Maps each specifier in a file to the path that it names, or to undefined if Node is to find it.
 * @type {(workspace: Workspace, project: Project, path: string) => Map<string, string | undefined>}
 */
export function resolveImports(workspace, project, path) {
  const text = workspace.system.readFile(path) ?? '';
  return new Map(
    workspace.ts.preProcessFile(text, true, true).importedFiles.map(({ fileName, pos }) => {
      const isDynamic = text.slice(0, pos).trimEnd().endsWith('import(');
      return [fileName, resolve(workspace, project, fileName, path, isDynamic)];
    }),
  );
}
