// Installs third-party Paxos and Raft packages beside their adapters in conformance/adapters, at
// the locked versions, and runs the tests that drive them. A package that cannot be installed is
// skipped with the reason.
//
//   --install    Only installs.
//   --installed  Only runs the tests.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const adapters = fileURLToPath(new URL('../adapters/', import.meta.url));
const npmInstall = [['npm', 'ci', '--ignore-scripts', '--no-audit', '--no-fund']];
const cargoBuild = [['cargo', 'build', '--locked', '--target-dir', 'build']];
const pipInstall = [
  [
    'python3',
    '-m',
    'pip',
    'install',
    '--quiet',
    '--no-deps',
    '--require-hashes',
    '--upgrade',
    '--target',
    'build',
    '-r',
    'requirements.txt',
  ],
];

/** `tools` maps each required program to the Debian package that provides it. */
const subjects = {
  'npm-paxos': { tools: {}, install: npmInstall },
  gryadka: { tools: { 'redis-server': 'redis-server' }, install: npmInstall },
  'composable-paxos': { tools: { python3: 'python3-pip' }, install: pipInstall },
  'essential-paxos': { tools: { python3: 'python3-pip' }, install: pipInstall },
  konsensus: { tools: { python3: 'python3-pip' }, install: pipInstall },
  'pypi-paxos': { tools: { python3: 'python3-pip' }, install: pipInstall },
  omnipaxos: { tools: { cargo: 'cargo' }, install: cargoBuild },
  'tikv-raft': { tools: { cargo: 'cargo' }, install: cargoBuild },
  // Debian's Go is older than the version that this library requires.
  'etcd-raft': {
    tools: { go: null },
    install: [['go', 'build', '-tags', 'with_tla', '-o', 'build/etcd-raft-trace', '.']],
  },
};

const succeeds = (command, ...args) => spawnSync(command, args, { stdio: 'ignore' }).status === 0;
const canRun = (tool) => succeeds(tool, '--version') || succeeds(tool, 'version');

/** Returns true if the tool runs. In CI, tries to install a missing tool from Debian first. */
function ensureTool(tool, debianPackage) {
  if (canRun(tool)) return true;
  if (debianPackage === null || process.env.CI !== 'true' || process.getuid?.() !== 0) return false;
  const install = () =>
    succeeds('apt-get', 'install', '--yes', '--no-install-recommends', debianPackage);
  return (install() || (succeeds('apt-get', 'update') && install())) && canRun(tool);
}

/** Installs a subject. Returns the reason for a failure, or null on success. */
function installSubject(name, { tools, install }) {
  for (const [tool, debianPackage] of Object.entries(tools))
    if (!ensureTool(tool, debianPackage))
      return debianPackage === null
        ? `no ${tool}; get its current version from its makers`
        : `no ${tool}; on Debian: apt-get install ${debianPackage}`;
  for (const [command, ...args] of install) {
    const { status, stderr, error } = spawnSync(command, args, {
      cwd: `${adapters}${name}`,
      encoding: 'utf8',
      timeout: 300_000,
    });
    if (status !== 0)
      return (
        `${[command, ...args].join(' ')} in conformance/adapters/${name}: ` +
        `${(stderr || String(error ?? 'failed')).trim().split('\n').at(-1)}`
      );
  }
  return null;
}

for (const [name, subject] of process.argv.includes('--installed')
  ? []
  : Object.entries(subjects)) {
  const reason = installSubject(name, subject);
  console.log(reason === null ? `installed ${name}` : `skipped ${name} ${reason}`);
}

if (!process.argv.includes('--install')) {
  const vitestArguments = [
    'vitest',
    'run',
    '--project',
    'integration',
    'conformance/self-tests/etcd-raft.integration.test.ts',
    'conformance/self-tests/rust-libraries.integration.test.ts',
    'conformance/self-tests/third-party.integration.test.ts',
    'conformance/self-tests/vectors/third-party.integration.test.ts',
    'conformance/self-tests/whole-logs.integration.test.ts',
  ];
  const { status } = spawnSync('npx', vitestArguments, {
    stdio: 'inherit',
    env: { ...process.env, PAXCHECK_SUBJECTS: '1' },
  });
  process.exitCode = status ?? 1;
}
