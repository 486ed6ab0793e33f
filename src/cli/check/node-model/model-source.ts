/** Collects the text of a model and of the files that it imports. */

import { readFileSync, realpathSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';

const STATIC_IMPORT =
  /(?:^|;)[ \t]*(?:import|export)\b(?!\s+type\b)(?:[^;'"=()]*?\bfrom)?\s*['"]([^'"\n]+)['"]/gm;
/** Captures nothing if the name is computed. */
const IMPORT_CALL = /\b(?:import|require)\((?:\s*['"]([^'"\n]+)['"]\s*[,)])?/g;

export interface ModelText {
  readonly text: string;
  /** An import whose file was not found, so that `text` lacks it. */
  readonly unreadImport: string | undefined;
}

function resolveImport(name: string, parent: string): string | undefined {
  const require = createRequire(parent);
  for (const candidate of [name, name.replace(/js$/, 'ts'), `${name}.ts`, `${name}/index.ts`]) {
    try {
      return require.resolve(candidate);
    } catch {
      // The loader accepts each of these spellings.
    }
  }
  return undefined;
}

export function readModelText(module: string): ModelText {
  const files = new Set([realpathSync(module)]);
  const texts: string[] = [];
  let unreadImport: string | undefined;
  for (const file of files) {
    const text = readFileSync(file, 'utf8');
    texts.push(text);
    for (const [, name] of [...text.matchAll(STATIC_IMPORT), ...text.matchAll(IMPORT_CALL)]) {
      if (name !== undefined && (isBuiltin(name) || /^paxcheck(\/|$)/.test(name))) continue;
      const imported = name === undefined ? undefined : resolveImport(name, file);
      if (imported === undefined) unreadImport ??= name ?? 'a computed path';
      else files.add(imported);
    }
  }
  return { text: texts.join('\n'), unreadImport };
}
