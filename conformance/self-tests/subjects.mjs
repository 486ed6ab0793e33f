// Installs third-party Paxos and Raft packages beside their adapters in conformance/adapters, at
// the locked versions, and runs the tests that drive them. A package that cannot be installed is
// skipped with the reason.
//
//   --install    Only installs.

import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { SUBJECTS, install } from './installers.mjs';

for (const [name, subject] of Object.entries(SUBJECTS)) {
  const reason = install(name, subject);
  console.log(reason === null ? `installed ${name}` : `skipped: ${name}: ${reason}`);
}

if (!process.argv.includes('--install')) {
  const vitestArguments = [
    fileURLToPath(new URL('../../node_modules/vitest/vitest.mjs', import.meta.url)),
    'run',
    '--project',
    'integration',
    'conformance/self-tests/etcd-raft.integration.test.ts',
    'conformance/self-tests/hashicorp-raft/machines.integration.test.ts',
    'conformance/self-tests/rust-libraries.integration.test.ts',
    'conformance/self-tests/third-party.integration.test.ts',
    'conformance/self-tests/vectors/third-party.integration.test.ts',
    'conformance/self-tests/whole-logs.integration.test.ts',
  ];
  const { status } = spawnSync(process.execPath, vitestArguments, {
    stdio: 'inherit',
    env: { ...process.env, PAXCHECK_SUBJECTS: '1' },
  });
  process.exitCode = status ?? 1;
}
