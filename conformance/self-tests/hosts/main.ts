// Runs the scenarios against each language's host; see README.md.
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inspect, parseArgs } from 'node:util';
import { findLanguages, type Language } from './languages.js';
import { Probe } from './probe.js';
import { SCENARIOS, WAITING_SCENARIOS } from './scenarios.js';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { only: { type: 'string', default: '' } },
});
const print = (line: string) => process.stdout.write(`${line}\n`);

async function runScenarios(language: Language, folder: string): Promise<void> {
  const scenarios = Object.entries({
    ...SCENARIOS,
    ...(language.canWait && WAITING_SCENARIOS),
  }).filter(([title]) => title.includes(values.only));
  let probe = new Probe(language.probe.start, folder);
  let passed = 0;
  for (const [title, scenario] of scenarios) {
    try {
      await probe.newRun();
      await scenario(probe);
      passed++;
    } catch (error) {
      print(`FAIL ${language.name}: ${title}\n${inspect(error)}`);
      process.exitCode = 1;
      probe.stop();
      probe = new Probe(language.probe.start, folder);
    }
  }
  probe.stop();
  print(`${language.name}: ${passed} of ${scenarios.length} scenarios passed`);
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
    await runScenarios(language, folder);
  } finally {
    rmSync(folder, { recursive: true });
  }
}
