// Decides which project's options each of a user's files gets.

import { isOwnSource } from './files.mjs';
import { isSource, resolveImports } from './imports.mjs';
import { createDefaultProject, listInBuildOrder, readProjectsAbove } from './project.mjs';

/** @import { Workspace } from './program.mjs' */
/** @import { Project } from './project.mjs' */

/**
 * @typedef {object} Owner
 * @property {Project} project
 * @property {boolean} isIncluded Whether the project's tsc compiles the file. If not, the project
 * is only the nearest.
 */

/** @typedef {Owner & { targets: Map<string, string | undefined> }} OwnedFile See `resolveImports`. */

/** @type {(targets: OwnedFile['targets']) => string[]} */
const listUserCode = (targets) =>
  [...targets.values()]
    .filter((path) => path !== undefined)
    .filter((path) => !path.endsWith('.json') && !isOwnSource(path));

/** @type {WeakMap<Project, Set<string>>} */
const reachedFiles = new WeakMap();

/**
 * tsc also compiles what the listed files import, except in a composite project, which must list all.
 * @type {(workspace: Workspace, project: Project, path: string) => boolean}
 */
function reaches(workspace, project, path) {
  if (project.options.composite === true) return false;
  if (!reachedFiles.has(project)) {
    const files = new Set(project.files);
    for (const file of files)
      for (const target of listUserCode(resolveImports(workspace, project, file)))
        files.add(target);
    reachedFiles.set(project, files);
  }
  return reachedFiles.get(project)?.has(path) === true;
}

/** @type {(workspace: Workspace, path: string, importer?: Owner) => Project | undefined} */
function findIncludingProject(workspace, path, importer) {
  const listsFile = (/** @type {Project} */ { files }) => files.has(path);
  // A reference may name a configuration that no search from the file would find.
  const referenced = importer && listInBuildOrder(workspace, importer.project).find(listsFile);
  if (referenced !== undefined && referenced !== importer?.project) return referenced;
  for (const above of readProjectsAbove(workspace, path)) {
    const projects = listInBuildOrder(workspace, above);
    const project =
      projects.find(listsFile) ??
      projects.find((other) => reaches(workspace, other, path)) ??
      // Nobody knows what an unreadable configuration was meant to include.
      projects.find(({ isUnreadable }) => isUnreadable);
    if (project !== undefined) return project;
  }
  return importer?.isIncluded === true ? importer.project : referenced;
}

/** @type {(workspace: Workspace, path: string, importer?: Owner) => Owner} */
function findOwner(workspace, path, importer) {
  const project = findIncludingProject(workspace, path, importer);
  if (project !== undefined) return { project, isIncluded: true };
  const [nearest = importer?.project ?? createDefaultProject(workspace)] = readProjectsAbove(
    workspace,
    path,
  );
  return { project: nearest, isIncluded: false };
}

/**
 * Finds the project of a file, and those of all the TypeScript that it imports, at any depth.
 * @type {(workspace: Workspace, entry: string) => Map<string, OwnedFile>}
 */
export function findOwners(workspace, entry) {
  /** @type {Map<string, OwnedFile>} */
  const files = new Map();
  /** @type {(path: string, importer?: Owner) => void} */
  const visit = (path, importer) => {
    // A file that no project seemed to include may yet be imported by one.
    const known = files.get(path);
    if (known !== undefined && (known.isIncluded || importer?.isIncluded !== true)) return;
    const owner = findOwner(workspace, path, importer);
    const targets = resolveImports(workspace, owner.project, path);
    files.set(path, { ...owner, targets });
    for (const target of listUserCode(targets)) visit(target, owner);
  };
  visit(entry);
  return new Map([...files].filter(([path]) => path === entry || isSource(path)));
}
