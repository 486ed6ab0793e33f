// Runs the scenarios against each language's host; see README.md.

import { equal } from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect, parseArgs } from 'node:util';
import { readHost } from './host-files.js';
import { findLanguages } from './languages.js';
import { testLease } from './leases.js';
import { Probe, type ProbeNode } from './probe.js';
import {
  HIDDEN_TIMER_SCENARIOS,
  ISOLATED_SCENARIOS,
  ROLE_SCENARIOS,
  SCENARIOS,
  type Scenarios,
  WAITING_SCENARIOS,
} from './scenarios.js';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { only: { type: 'string', default: '' }, leases: { type: 'boolean' } },
});
const print = (line: string) => process.stdout.write(`${line}\n`);

async function runScenarios(
  name: string,
  command: string,
  folder: string,
  all: Scenarios,
  nodesToStart?: (probe: Probe) => ProbeNode[],
): Promise<void> {
  const scenarios = Object.entries(all).filter(([title]) => title.includes(values.only));
  let probe = new Probe(command, folder);
  let passed = 0;
  for (const [title, scenario] of scenarios) {
    try {
      await probe.newRun(1, nodesToStart?.(probe));
      await scenario(probe);
      passed++;
    } catch (error) {
      print(`FAIL ${name}: ${title}\n${inspect(error)}`);
      process.exitCode = 1;
      probe.stop();
      probe = new Probe(command, folder);
    }
  }
  probe.stop();
  print(`${name}: ${passed} of ${scenarios.length} scenarios passed`);
}

for (const language of findLanguages(positionals)) {
  if (spawnSync('bash', ['-c', language.requires]).status !== 0) {
    print(`skipped: ${language.name}, because \`${language.requires}\` fails`);
    continue;
  }
  const folder = mkdtempSync(join(tmpdir(), 'paxcheck-host-'));
  try {
    cpSync(language.starterFolder, folder, { recursive: true });
    cpSync(language.probeFolder, folder, { recursive: true });
    execFileSync('bash', ['-ec', language.probe.build ?? ''], { cwd: folder, stdio: 'inherit' });
    const { name, probe, canWait, resetsGlobals } = language;
    if (values.leases) {
      for (const [title, start] of Object.entries(language.leases ?? {}))
        if (title.includes(values.only)) testLease(title, start, folder);
      continue;
    }
    await runScenarios(name, probe.start, folder, {
      "hello names the host's version": async ({ hello }) =>
        equal(hello.hostVersion, readHost(name).version),
      ...SCENARIOS,
      ...(canWait && WAITING_SCENARIOS),
    });
    await runScenarios(`${name}, roles`, `${probe.start} roles`, folder, ROLE_SCENARIOS, () => []);
    for (const [runtime, start] of Object.entries(language.hiddenTimers ?? {}))
      await runScenarios(`${name}, ${runtime}`, start, folder, HIDDEN_TIMER_SCENARIOS);
    if (resetsGlobals)
      await runScenarios(
        `${name}, isolated`,
        `${probe.start} isolated`,
        folder,
        ISOLATED_SCENARIOS,
        ({ n1 }) => [n1],
      );
  } finally {
    rmSync(folder, { recursive: true });
  }
}
