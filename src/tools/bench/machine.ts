/** Describes the host that timings were taken on, and warns if it is busy. */

import { arch, cpus, loadavg, platform, release, totalmem } from 'node:os';

export interface HostInfo {
  readonly cpu: string;
  readonly cores: number;
  readonly memoryBytes: number;
  readonly system: string;
  readonly node: string;
  /** The one-minute load average at the start of the benchmark. */
  readonly load: number;
}

export function currentHostInfo(): HostInfo {
  const processors = cpus();
  return {
    cpu: processors[0]?.model.trim() ?? 'unknown',
    cores: processors.length,
    memoryBytes: totalmem(),
    system: `${platform()} ${release()} ${arch()}`,
    node: process.version,
    load: Math.round(loadavg()[0]! * 100) / 100,
  };
}

/** Where and when a recorded timing was taken. */
export interface TimingOrigin {
  /** An ISO date, such as 2026-12-24. */
  readonly date: string;
  /** The CPU model, core count and Node version. */
  readonly machine: string;
}

export function currentTimingOrigin(): TimingOrigin {
  const { cpu, cores, node } = currentHostInfo();
  return {
    date: new Date().toISOString().slice(0, 10),
    machine: `${cpu}, ${cores} cores, Node ${node}`,
  };
}

const MAX_QUIET_LOAD = 0.5;

/** Returns a line that describes the host, and a warning if its load is too high for reliable timings. */
export function describeHost({ cpu, cores, memoryBytes, system, node, load }: HostInfo): string[] {
  const description =
    `${cpu}, ${cores} cores, ${(memoryBytes / 2 ** 30).toFixed(1)} GB; ` +
    `${system}; Node ${node}; load average ${load.toFixed(2)}`;
  const warning =
    `warning: load average ${load.toFixed(2)} on ${cores} cores. Other processes are running, ` +
    'so times will be too high, especially with 2 threads.';
  return load > MAX_QUIET_LOAD ? [description, warning] : [description];
}

/** Returns the CPU time of all threads of this process. */
export function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}
