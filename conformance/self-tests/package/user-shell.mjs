// Runs commands as a user of the installed package would, for the scripts that test it.

import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const scratchFolder = mkdtempSync(join(tmpdir(), 'paxcheck user '));
process.on('exit', () => rmSync(scratchFolder, { recursive: true, force: true }));

/** Returns an empty folder with a space in its path. It is deleted when the script ends. */
export const newFolder = () => mkdtempSync(join(scratchFolder, 'project-'));

const USER_ENVIRONMENT = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(PAXCHECK|PAXOS_|GITHUB_)/.test(name)),
  ),
  NO_COLOR: '1',
  COLUMNS: '80',
  // A planted bug keeps the file's size, so Python's bytecode cache could miss a quick edit.
  PYTHONDONTWRITEBYTECODE: '1',
  GIT_AUTHOR_NAME: 'User',
  GIT_AUTHOR_EMAIL: 'user@example.org',
  GIT_COMMITTER_NAME: 'User',
  GIT_COMMITTER_EMAIL: 'user@example.org',
  npm_config_audit: 'false',
  npm_config_fund: 'false',
  npm_config_prefer_offline: 'true',
};

/** A shell session: `cd` and `export` carry over to the next command. */
export class UserShell {
  env = USER_ENVIRONMENT;

  constructor(folder) {
    this.folder = folder;
  }

  /** Runs a script and returns its output. Throws unless it ends with the expected exit code. */
  run(script, expectedStatus = 0) {
    const stateFile = join(scratchFolder, 'environment');
    const { status, stdout, stderr } = spawnSync(
      'bash',
      ['-e', '-c', `${script}\nenv -0 > "$0"`, stateFile],
      { cwd: this.folder, env: this.env, encoding: 'utf8' },
    );
    if (status !== expectedStatus)
      throw new Error(
        `Expected exit code ${expectedStatus} but got ${status}: ${script}\n${stdout}${stderr}`,
      );
    if (status === 0) {
      const variables = readFileSync(stateFile, 'utf8').matchAll(/([^=\0]+)=([^\0]*)/g);
      this.env = Object.fromEntries([...variables].map(([, name, value]) => [name, value]));
      this.folder = this.env.PWD;
    }
    return stdout + stderr;
  }
}

/** The runs of a pass. `npm run compare` searches correct nodes for longer. */
const FEW_RUNS = 40;

/**
 * Returns a value for the variable PAXCHECK, with which a generated test makes few of its 600 runs.
 * @param {string} paxcheck a command for sh
 */
export function withFewRuns(paxcheck) {
  const script = join(newFolder(), 'few-runs.sh');
  writeFileSync(
    script,
    `for word; do
      shift
      case $word in 600 | --random-runs=600) word=\${word%600}${FEW_RUNS} ;; esac
      set -- "$@" "$word"
    done
    exec ${paxcheck} "$@"\n`,
  );
  return `sh '${script}'`;
}

/** Makes the edit that a `diff` block of the manual shows. */
export function applyDiff(file, diff) {
  for (const hunk of diff.split('@@\n')) {
    const before = hunk.replace(/^\+.*\n/gm, '').replace(/^./gm, '');
    const after = hunk.replace(/^-.*\n/gm, '').replace(/^./gm, '');
    const parts = readFileSync(file, 'utf8').split(before);
    assert.equal(parts.length, 2, `${file} must contain exactly once:\n${before}`);
    writeFileSync(file, parts.join(after));
  }
}

/** Runs `action` if `probeCommand` succeeds, and prints the outcome. */
export function runIfInstalled(name, probeCommand, action) {
  if (spawnSync(probeCommand, { shell: true }).status === 0) {
    action();
    console.log(`passed: ${name}`);
  } else console.log(`skipped: ${name}, because "${probeCommand}" failed`);
}
