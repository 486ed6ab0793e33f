/** The built-in modules as a start sees them. */

import { refusing } from '../failures.js';
import { createFsModule } from '../files/module.js';
import { directory, resolveName } from '../network/addresses.js';
import { real } from '../real.js';
import { readNanos } from '../runtime/clock.js';
import { terminal } from '../runtime/console.js';
import { ownLocks } from '../runtime/locks.js';
import { ownProcess } from '../runtime/process.js';
import { forAllStarts, watchObject } from '../runtime/shared.js';
import { perStart } from '../start.js';

type Members = Record<string, unknown>;

const SUBPROCESS =
  'a subprocess. Let the adapter start that code with `node.run`, unless it talks to its parent ' +
  'through `process.send` or a pipe. Such code must become a module of the parent';

/** A program may load these, as packages often do just in case, but not call the named functions. */
const REFUSED: Readonly<Record<string, readonly [names: RegExp, what: string]>> = {
  child_process: [/./, SUBPROCESS],
  cluster: [/^fork$/, SUBPROCESS],
  worker_threads: [/^Worker$/, 'a worker thread. Configure the program to run without one'],
  sqlite: [/^Database/, 'node:sqlite, which is compiled code. Give the program a store on node:fs'],
  ffi: [/./, 'node:ffi, which calls compiled code'],
  wasi: [/./, 'node:wasi'],
  inspector: [/^(open|Session)$/, 'the inspector'],
  trace_events: [/^createTracing$/, 'node:trace_events'],
  os: [/^setPriority$/, 'the priority of a process'],
  util: [
    /^(debounce|throttle)$/,
    'the timers of `util.debounce` and `util.throttle`. Use `setTimeout` instead',
  ],
  module: [
    /^(register|_load$|runMain$)/,
    'hooks for modules. TypeScript needs none: give `node.run` the source',
  ],
};

const realModules = new Map<string, Members>();

function loadReal(name: string): Members {
  if (!realModules.has(name))
    realModules.set(
      name,
      forAllStarts(() => real.process.getBuiltinModule(`node:${name}`) as Members),
    );
  const module = realModules.get(name)!;
  const [names, what] = REFUSED[name] ?? [];
  if (names === undefined) {
    watchObject(module);
    return module;
  }
  const copy = Object.create(Object.getPrototypeOf(module) as object | null) as Members;
  for (const [key, value] of Object.entries(module))
    copy[key] = typeof value === 'function' && names.test(key) ? refusing(what!) : value;
  return copy;
}

function createOs(): Members {
  const describe = (address: string, internal: boolean): object[] => [
    {
      address,
      netmask: '255.0.0.0',
      family: 'IPv4',
      mac: '00:00:00:00:00:00',
      internal,
      cidr: `${address}/8`,
    },
  ];
  return Object.assign(loadReal('os'), {
    hostname: () => directory().hostname,
    uptime: () => Number(readNanos()) / 1e9,
    loadavg: () => [0, 0, 0],
    networkInterfaces: () => ({
      lo: describe('127.0.0.1', true),
      eth0: describe(resolveName(directory().hostname), false),
    }),
  });
}

function createWorkerThreads(): Members {
  const data = new Map<unknown, unknown>();
  return Object.assign(loadReal('worker_threads'), {
    locks: ownLocks(),
    getEnvironmentData: (key: unknown) => data.get(key),
    setEnvironmentData: (key: unknown, value: unknown) => void data.set(key, value),
  });
}

function create(name: string): unknown {
  if (name === 'fs') return createFsModule();
  if (name === 'fs/promises') return (builtinOf('fs') as Members).promises;
  if (name === 'process') return ownProcess();
  if (name === 'console') return terminal().console;
  if (name === 'worker_threads') return createWorkerThreads();
  return name === 'os' ? createOs() : loadReal(name);
}

const loaded = perStart(() => new Map<string, unknown>());

/** `name` has no prefix. */
export function builtinOf(name: string): unknown {
  if (!loaded().has(name)) loaded().set(name, create(name));
  return loaded().get(name);
}
