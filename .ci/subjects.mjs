// Packages that others wrote, from their registries into the folders of their adapters (conformance/adapters), at the locked
// versions; then the tests that drive them. What cannot be had here is skipped, with the reason. --install: no tests; --installed: only they.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const adapters = fileURLToPath(new URL('../conformance/adapters/', import.meta.url));
const npm = [['npm', 'ci', '--ignore-scripts', '--no-audit', '--no-fund']];
const cargo = [['cargo', 'build', '--locked', '--target-dir', 'build']];
const pip = [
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

/** `tools`: what must be there, and what provides it. */
const subjects = {
  'npm-paxos': { tools: {}, install: npm },
  gryadka: { tools: { 'redis-server': 'redis-server' }, install: npm },
  'composable-paxos': { tools: { python3: 'python3-pip' }, install: pip },
  'essential-paxos': { tools: { python3: 'python3-pip' }, install: pip },
  konsensus: { tools: { python3: 'python3-pip' }, install: pip },
  'pypi-paxos': { tools: { python3: 'python3-pip' }, install: pip },
  omnipaxos: { tools: { cargo: 'cargo' }, install: cargo },
  'tikv-raft': { tools: { cargo: 'cargo' }, install: cargo },
  // Debian's Go is older than the library asks for.
  'etcd-raft': {
    tools: { go: null },
    install: [['go', 'build', '-tags', 'with_tla', '-o', 'build/etcd-raft-trace', '.']],
  },
};

const works = (command, ...args) => spawnSync(command, args, { stdio: 'ignore' }).status === 0;
const runs = (tool) => works(tool, '--version') || works(tool, 'version');

/** On a machine of CI's own, what Debian has is installed. */
function has(tool, debian) {
  if (runs(tool)) return true;
  if (debian === null || process.env.CI !== 'true' || process.getuid?.() !== 0) return false;
  const install = () => works('apt-get', 'install', '--yes', '--no-install-recommends', debian);
  return (install() || (works('apt-get', 'update') && install())) && runs(tool);
}

function whyNot(name, { tools, install }) {
  for (const [tool, debian] of Object.entries(tools))
    if (!has(tool, debian))
      return debian === null
        ? `no ${tool}; get its current version from its makers`
        : `no ${tool}; on Debian: apt-get install ${debian}`;
  for (const [command, ...args] of install) {
    const { status, stderr, error } = spawnSync(command, args, {
      cwd: `${adapters}${name}`,
      encoding: 'utf8',
      timeout: 300_000,
    });
    if (status !== 0)
      return `${[command, ...args].join(' ')} in conformance/adapters/${name}: ${(stderr || String(error ?? 'failed')).trim().split('\n').at(-1)}`;
  }
  return null;
}

for (const [name, subject] of process.argv.includes('--installed')
  ? []
  : Object.entries(subjects)) {
  const reason = whyNot(name, subject);
  console.log(reason === null ? `installed ${name}` : `skipped ${name} ${reason}`);
}

if (!process.argv.includes('--install')) {
  const vitest = [
    'vitest',
    'run',
    '--config',
    '.ci/vitest.config.mjs',
    '--testTimeout',
    '300000',
    'conformance/third-party.test.ts',
    'conformance/whole-logs.test.ts',
  ];
  const { status } = spawnSync('npx', vitest, {
    stdio: 'inherit',
    env: { ...process.env, PAXCHECK_SUBJECTS: '1' },
  });
  process.exitCode = status ?? 1;
}
