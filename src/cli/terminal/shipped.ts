/** Files that come with paxcheck, as one types their names: what an example in a help text names is there, wherever paxcheck is installed. */
import { existsSync } from 'node:fs';
import { isAbsolute, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The folder of package.json, above the sources or above dist. */
const ROOT =
  ['../../../', '../../../../']
    .map((path) => fileURLToPath(new URL(path, import.meta.url)))
    .find((folder) => existsSync(join(folder, 'package.json'))) ?? '.';

/** Where a file or folder is that a checkout and a package both have. */
export const inPackage = (path: string): string => join(ROOT, path);

/** From the current folder. `path` is that of a checkout; of a TypeScript file a package may have only what was compiled from it. */
export function shipped(path: string): string {
  const found =
    [path, join('dist', path.replace(/\.ts$/, '.js'))]
      .map((name) => join(ROOT, name))
      .find(existsSync) ?? path;
  const near = relative('', found);
  const typed = isAbsolute(near) || near.length < found.length ? near : found;
  return /^[\w./\\:@+-]+$/.test(typed) ? typed : JSON.stringify(typed);
}

/** Lines of a help text: each command, and what it does in one column. */
export function examples(...lines: readonly (readonly [command: string, what?: string])[]): string {
  const width = Math.max(
    ...lines.filter(([, what]) => what !== undefined).map(([command]) => command.length),
  );
  return lines
    .map(([command, what]) =>
      what === undefined ? `  ${command}` : `  ${command.padEnd(width)}    ${what}`,
    )
    .join('\n');
}
