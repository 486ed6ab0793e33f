/** Reads the package version from package.json, whether running from src/ or dist/. */

import { existsSync, readFileSync } from 'node:fs';

const packageJsonCandidates = ['../../../package.json', '../../../../package.json'].map(
  (path) => new URL(path, import.meta.url),
);
const packageJsonUrl = packageJsonCandidates.find((url) => existsSync(url));

export const VERSION: string =
  packageJsonUrl === undefined
    ? 'unknown'
    : (JSON.parse(readFileSync(packageJsonUrl, 'utf8')) as { version: string }).version;
