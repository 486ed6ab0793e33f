// Checks that an installed paxcheck, with its dependencies, does not disturb the build or the tests
// of a project in another language. Usage: node conformance/self-tests/package/host-projects.mjs PACKED.tgz

import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { newFolder, runIfInstalled, UserShell } from './user-shell.mjs';

const archive = process.argv[2];
assert(
  archive !== undefined,
  'Usage: node conformance/self-tests/package/host-projects.mjs PACKED.tgz',
);

const PROJECT_FILES = {
  'package.json': '{}',
  'go.mod': 'module host\n\ngo 1.18\n',
  'host.go': 'package host\n',
  // This setting replaces pytest's default list, which contains node_modules.
  'pytest.ini': '[pytest]\nnorecursedirs = build\n',
  'test_host.py': 'def test_host() -> None:\n    pass\n',
  'Cargo.toml': '[package]\nname = "host"\nversion = "0.1.0"\nedition = "2021"\n\n[workspace]\n',
  'src/lib.rs': '#[test]\nfn host() {}\n',
  'pom.xml':
    '<project><modelVersion>4.0.0</modelVersion><groupId>host</groupId>' +
    '<artifactId>host</artifactId><version>1</version></project>',
};

/** Each output shows that the tool saw the host's code and nothing else. */
const TOOLS = [
  ['Go', 'go version', 'go build ./...\ngo vet ./...\ngo test ./...', /^\?\s+host\s.*\n$/],
  ['pytest', 'pytest --version', 'pytest --quiet', /^1 passed in /m],
  ['Cargo', 'cargo --version', 'cargo test', /ok\. 1 passed/],
  ['Maven', 'mvn --version', 'mvn --batch-mode test', /No sources to compile[^]*BUILD SUCCESS/],
];

const shell = new UserShell(newFolder());
for (const [file, text] of Object.entries(PROJECT_FILES)) {
  mkdirSync(dirname(join(shell.folder, file)), { recursive: true });
  writeFileSync(join(shell.folder, file), text);
}
shell.run(`npm install --save-dev "${resolve(archive)}"`);
for (const [name, probeCommand, script, expectedOutput] of TOOLS)
  runIfInstalled(`${name} in a host project`, probeCommand, () =>
    assert.match(shell.run(script), expectedOutput),
  );
