// The hosts' sources. Each has a version of its own.

import { readFileSync } from 'node:fs';

const HOST_FILES: Readonly<Record<string, string>> = {
  go: 'paxoscluster/host.go',
  java: 'paxos-cluster/src/main/java/paxoscluster/Host.java',
  javascript: 'paxos-cluster/host.mjs',
  python: 'paxos-cluster/paxos_host.py',
  rust: 'examples/paxos_node/host.rs',
};

export function readHost(language: string): { text: string; version: number } {
  const path = `../../starters/cluster/${language}/${HOST_FILES[language]!}`;
  const text = readFileSync(new URL(path, import.meta.url), 'utf8').replaceAll('\r\n', '\n');
  return { text, version: Number(/host_?version(?:: u32)? = (\d+)/i.exec(text)?.[1]) };
}
