// The licence notices that must accompany bundled third-party code.

import { readFileSync } from 'node:fs';

const PACKAGE_FOLDER = /^[^\0]*\/node_modules\/((?:@[^/]+\/)?[^/]+)/;

/** Returns a comment with the licence of each package that has a module in this chunk. */
export function licenceComments({ moduleIds }) {
  const packages = moduleIds.map((id) => PACKAGE_FOLDER.exec(id.replaceAll('\\', '/')));
  return [...new Map(packages.filter((match) => match !== null))]
    .map(([folder, name]) => `/* ${name}\n${readFileSync(`${folder}/LICENSE`, 'utf8')}*/`)
    .join('\n')
    // Browsers normalise line ends before they compare a script with its hash.
    .replaceAll('\r', '');
}
