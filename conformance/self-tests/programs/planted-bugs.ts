import { cpSync } from 'node:fs';
import { join } from 'node:path';

/** The values of the variable BUG that plant a bug in each subject, by its adapter's name. */
export const PLANTED_BUGS = {
  py_udp: ['adopt', 'stale'],
  py_http: ['adopt', 'forget'],
  py_asyncio: ['last', 'promise'],
  py_store: ['local', 'deposed', 'early', 'twice', 'forget'],
  go_rpc: ['anyvote', 'raise'],
  go_retries: [
    'late-vote',
    'late-promise',
    'kept-voters',
    'kept-value',
    'kept-highest',
    'reused-ballot',
  ],
  go_store: ['local', 'deposed', 'early', 'twice', 'forget'],
  raft_store: ['local'],
  java_objects: ['unsaved', 'stale'],
  java_rmi: ['promise', 'anyvote'],
} as const;

export type ProgramName = keyof typeof PLANTED_BUGS;

export const PROGRAM_NAMES = Object.keys(PLANTED_BUGS) as readonly ProgramName[];

/** These have the bugs of machine-faults.slow.test.ts. */
export const MACHINE_PROGRAMS = [
  'py_machine',
  'go_machine',
  'java_machine',
  'node_machine',
] as const;

/** Those of their bugs that make the nodes disagree. */
export const MACHINE_BUGS = [
  'no-sync',
  'no-folder-sync',
  'in-place',
  'no-lock',
  'shared-slot',
  'failed-send',
] as const;

type MachineProgramName = (typeof MACHINE_PROGRAMS)[number];

export function languageOf(
  name: ProgramName | Exclude<MachineProgramName, 'node_machine'>,
): 'python' | 'go' | 'java' {
  if (name.startsWith('py_')) return 'python';
  return name.startsWith('java_') ? 'java' : 'go';
}

/** Returns the path of a program's adapter. A Go program is first copied into the empty folder. */
export function placeProgram(name: ProgramName | MachineProgramName, folder: string): string {
  const own = (...path: string[]): string => join(import.meta.dirname, ...path);
  const sources = name.replace('_', '-');
  if (name === 'node_machine') return own('node/subjects', sources, 'adapter.mjs');
  if (languageOf(name) === 'python') return own('python/adapters', `${name}.py`);
  if (languageOf(name) === 'java') return own('java/subjects', sources, 'Adapter.java');
  const adapter = join(folder, name === 'go_rpc' ? 'paxos' : '', 'adapter.go');
  cpSync(own('go/subjects', sources), folder, { recursive: true });
  cpSync(own('go/adapters', `${name}.go`), adapter);
  return adapter;
}
