/** The oldest version of each language that the templates support. */

import { JDK_RELEASE } from '../terminal/jdk-release.js';
import type { TemplateKind } from './languages.js';
import { goModuleOf, readProjectFile } from './project.js';

type OldestReleases = { readonly usual: string } & Partial<Record<TemplateKind, string>>;

const NODE = { name: 'Node', usual: '26' };

const OLDEST_RELEASES: Readonly<Record<string, { readonly name: string } & OldestReleases>> = {
  python: { name: 'Python', usual: '3.9' },
  go: { name: 'Go', usual: '1.18', vectors: '1.21', cluster: '1.25', program: '1.26' },
  rust: { name: 'Rust', usual: '1.82' },
  java: { name: 'Java', usual: '17' },
  node: NODE,
  typescript: NODE,
  javascript: NODE,
  c: { name: 'a POSIX system (WSL on Windows) with', usual: 'C99' },
  'c++': { name: 'a POSIX system (WSL on Windows) with', usual: 'C++11' },
};

export function oldestReleaseOf(language: string, kind: TemplateKind): string {
  const releases = OLDEST_RELEASES[language]!;
  return releases[kind] ?? releases.usual;
}

/** Go assumes 1.16 if go.mod declares no version. */
const DEFAULT_GO_MINOR = 16;

/** Even a recent Go refuses the language features that are newer than go.mod's version. */
function goModAdvice(kind: TemplateKind, folder: string): string[] {
  const root = goModuleOf(folder);
  // The test of a program is a module of its own.
  if (root === undefined || kind === 'program') return [];
  const declaration = /^\s*go\s+1\.(\d+)/m.exec(readProjectFile(root, 'go.mod') ?? '');
  const declaredMinor = Number(declaration?.[1] ?? DEFAULT_GO_MINOR);
  // The cluster host selects its own language version with a build constraint.
  const neededMinor = kind === 'vectors' ? 21 : 18;
  return declaredMinor < neededMinor
    ? [`go.mod selects Go 1.${declaredMinor}. Raise it first: go mod edit -go 1.${neededMinor}`]
    : [];
}

export function requirementsOf(language: string, kind: TemplateKind, folder: string): string[] {
  const needed =
    language === 'java' && kind === 'program'
      ? `JDK ${JDK_RELEASE}`
      : `${OLDEST_RELEASES[language]!.name} ${oldestReleaseOf(language, kind)} or later`;
  return [`The test needs ${needed}.`, ...(language === 'go' ? goModAdvice(kind, folder) : [])];
}
