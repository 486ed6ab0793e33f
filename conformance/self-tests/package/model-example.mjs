// Follows the worked examples of the guides on node models with the installed package.
// Usage: node conformance/self-tests/package/model-example.mjs NODE_MODULES
//
// Each line of a `bash` block must exit with 0, or with 1 if it ends in "# fails". A `diff` block
// edits the replica. A `text` block is a part of the preceding command's output.

import assert from 'node:assert/strict';
import { readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { applyDiff, newFolder, runIfInstalled, UserShell } from './user-shell.mjs';

const nodeModules = process.argv[2];
assert(
  nodeModules !== undefined,
  'Usage: node conformance/self-tests/package/model-example.mjs NODE_MODULES',
);

/**
 * Returns the output of the section's last command.
 * @param {string} guide
 * @param {string} heading
 * @param {string} replicaFile
 */
function followSection(guide, heading, replicaFile) {
  const page = readFileSync(new URL(`../../../docs/guides/${guide}`, import.meta.url), 'utf8');
  const section = page.split(/^## /m).find((text) => text.startsWith(heading));
  const shell = new UserShell(newFolder());
  symlinkSync(resolve(nodeModules), join(shell.folder, 'node_modules'));
  let output = '';
  for (const [, kind, text] of section.matchAll(/^```(\w+)\n([^]*?)^```$/gm)) {
    if (kind === 'diff') applyDiff(join(shell.folder, replicaFile), text);
    else if (kind === 'text') assert(output.includes(text), `Expected:\n${text}\nin:\n${output}`);
    else if (kind === 'bash')
      for (const line of text.trimEnd().split('\n'))
        output = shell.run(line, line.endsWith('# fails') ? 1 : 0);
  }
  return output;
}

function followExample() {
  const output = followSection(
    'custom-models.md',
    '4. Test an implementation',
    'tests/paxos_vectors/replica.py',
  );
  for (const replica of ['p1', 'p2', 'p3'])
    assert.match(output, new RegExp(`${replica}: [1-9]\\d* completed, .* 0 failed`));
}

runIfInstalled('the EPaxos example', 'pytest --version', followExample);
runIfInstalled('the EPaxos traces', 'python3 --version', () =>
  followSection('model-traces.md', 'An example', 'replica.py'),
);
