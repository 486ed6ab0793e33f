/** The releases that the benchmark installs, each with one configuration of its adapter. */

import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  type Installer,
  ADAPTERS,
  SUBJECTS,
  cargoBuild,
  goBuild,
  pipInstall,
} from '../installers.mjs';
import { type Fix, FIXES, LIBRARIES, SWITCH } from './fixes.js';

export interface Release {
  /** The adapter's folder in conformance/adapters. */
  readonly folder: string;
  readonly installer: Installer;
  readonly role: 'cluster' | 'acceptor';
  readonly command: readonly string[];
  readonly driveOptions?: readonly string[];
  readonly mustConform?: boolean;
  readonly undoneFix?: Fix;
}

const omnipaxos = (version: string, ...flags: string[]): Release => ({
  folder: 'omnipaxos-cluster',
  installer: { ...cargoBuild, command: ['sh', 'build.sh', version] },
  role: 'cluster',
  command: [join(ADAPTERS, 'omnipaxos-cluster/build', version), ...flags],
});

const etcdRaft = (version: string, ...flags: string[]): Release => ({
  folder: 'etcd-raft-cluster',
  installer: { ...goBuild(), command: ['sh', 'build.sh', version] },
  role: 'cluster',
  command: [join(ADAPTERS, 'etcd-raft-cluster/build', version), '-commands', ...flags],
});

const hashicorpRaft = (...flags: string[]): Release => ({
  folder: 'hashicorp-raft',
  installer: SUBJECTS['hashicorp-raft'],
  role: 'cluster',
  command: [join(ADAPTERS, 'hashicorp-raft/build/node'), ...flags],
});

const tikvRaft = (...flags: string[]): Release => ({
  folder: 'tikv-raft-cluster',
  installer: { ...cargoBuild, command: ['sh', 'build.sh'] },
  role: 'cluster',
  command: [join(ADAPTERS, 'tikv-raft-cluster/build/node'), ...flags],
});

const pySyncObj = (version: string, ...flags: string[]): Release => ({
  folder: 'pysyncobj',
  installer: pipInstall(`requirements-${version}.txt`, `build/${version}`),
  role: 'cluster',
  command: [
    'env',
    `PYTHONPATH=${join(ADAPTERS, 'pysyncobj/build', version)}`,
    'python3',
    join(ADAPTERS, 'pysyncobj/adapter.py'),
    ...flags,
  ],
});

const pythonSubject = (folder: keyof typeof SUBJECTS, role: Release['role']): Release => ({
  folder,
  installer: SUBJECTS[folder],
  role,
  command: ['python3', join(ADAPTERS, folder, 'adapter.py')],
});

const PUBLISHED = {
  'omnipaxos@0.2.0': omnipaxos('0.2.0', '--may-lag'),
  'omnipaxos@0.2.1': omnipaxos('0.2.1', '--may-lag'),
  'omnipaxos@0.2.2': omnipaxos('0.2.2', '--may-lag'),
  'omnipaxos@0.2.3': omnipaxos('0.2.3', '--may-lag'),
  'omnipaxos@0.2.4': { ...omnipaxos('0.2.4', '--may-lag', '--drop-stale'), mustConform: true },
  'omnipaxos@0.2.4+snapshots': omnipaxos('0.2.4', '--may-lag', '--drop-stale', '--snapshots'),
  'omnipaxos@0.2.4+stop-sign': omnipaxos('0.2.4', '--may-lag', '--drop-stale', '--stop-sign'),
  'omnipaxos@0.2.4+catch-up': omnipaxos('0.2.4', '--drop-stale'),
  'omnipaxos@0.2.4+stale-sync': omnipaxos('0.2.4', '--may-lag'),
  'etcd-raft@3.4.3': etcdRaft('3.4.3'),
  'etcd-raft@3.6.0': etcdRaft('3.6.0'),
  'etcd-raft@3.7.0': { ...etcdRaft('3.7.0', '-advised'), mustConform: true },
  // Without a pre-vote, the schedules of 3.6.0 can be replayed.
  'etcd-raft@3.7.0+defaults': etcdRaft('3.7.0'),
  'etcd-raft@3.7.0+lease-reads': etcdRaft('3.7.0', '-advised', '-lease-reads'),
  'hashicorp-raft@1.8.0': { ...hashicorpRaft('-commands'), mustConform: true },
  'hashicorp-raft@1.8.0+fast-heartbeats': hashicorpRaft('-fast-heartbeats'),
  'hashicorp-raft@1.8.0+verify-leader': hashicorpRaft('-verify-leader'),
  'hashicorp-raft@1.8.0+compact': hashicorpRaft('-compact'),
  'hashicorp-raft@1.8.0+hasty-removals': hashicorpRaft('-commands', '-hasty-removals'),
  'hashicorp-raft@1.8.0+hasty-transfers': hashicorpRaft('-commands', '-hasty-transfers'),
  'tikv-raft@0.7.0': { ...tikvRaft(), mustConform: true },
  'tikv-raft@0.7.0+duplicate-reads': tikvRaft('--duplicate-reads'),
  'tikv-raft@0.7.0+endless-resync': tikvRaft('--endless-resync'),
  'pysyncobj@0.3.11': pySyncObj('0.3.11'),
  'pysyncobj@0.3.11+one-assertion': pySyncObj('0.3.11', '--one-assertion'),
  'pysyncobj@0.3.12': pySyncObj('0.3.12'),
  'pysyncobj@0.3.17': pySyncObj('0.3.17'),
  'composable-paxos@1.0.0': pythonSubject('composable-paxos', 'cluster'),
  'essential-paxos@2.0': {
    ...pythonSubject('essential-paxos', 'acceptor'),
    driveOptions: ['--ballots=2'],
  },
  'pypi-paxos@0.1': pythonSubject('pypi-paxos', 'acceptor'),
} as const satisfies Record<string, Release>;

export type ReleaseName = keyof typeof PUBLISHED | `undo-${string}`;

const LOADER = new URL('../../../src/cli/loader/register.mjs', import.meta.url).href;
const BUILD_UNDONE = fileURLToPath(new URL('build-undone.ts', import.meta.url));

function withoutFix(fix: Fix): Release {
  const { folder, installer, role, command } = PUBLISHED[LIBRARIES[fix.library].release];
  const program = join(ADAPTERS, folder, 'build/undone/node');
  return {
    folder,
    installer: {
      ...installer,
      command: [process.execPath, '--import', LOADER, BUILD_UNDONE, fix.library],
    },
    role,
    command: ['env', `${SWITCH}=${fix.commit}`, program, ...command.slice(1)],
    undoneFix: fix,
  };
}

const RELEASES: Readonly<Record<string, Release>> = {
  ...PUBLISHED,
  ...Object.fromEntries(FIXES.map((fix) => [`undo-${fix.commit}`, withoutFix(fix)])),
};

export const RELEASE_NAMES = Object.keys(RELEASES) as ReleaseName[];

export const releaseOf = (name: ReleaseName): Release => RELEASES[name]!;

/** The words of `--only` that select a release. A library's name alone selects no undone fix. */
export function selectorsOf(name: ReleaseName): string[] {
  const fix = releaseOf(name).undoneFix;
  return fix ? [fix.group, `undo-${fix.library}`, name] : [name.split('@')[0]!, name];
}
