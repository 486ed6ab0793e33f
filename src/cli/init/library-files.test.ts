import { appendFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { describe, expect, it } from 'vitest';
import { initProject } from './init.js';
import { createProject } from './testing/projects.js';
import { initVectors } from './vectors.js';

const read = (path: string): string => readFileSync(path, 'utf8');
const VERSION_DECLARATION = /((?:HOST_VERSION|hostVersion).* = )\d+/;
const HOST_PART = /(tasks\.rs|repeatable.main\.go)$/;

describe.each(['python', 'go', 'rust', 'java', 'javascript'])('a kept %s host', (language) => {
  it.each<[string, (text: string) => string, string | undefined]>([
    ['no version', (text) => text.replace(VERSION_DECLARATION, ''), 'older'],
    ['a higher version', (text) => text.replace(VERSION_DECLARATION, '$&0'), 'newer'],
    ['another line', (text) => `${text}mine\n`, 'edited'],
    ['Windows line ends', (text) => text.replaceAll(/\r?\n/g, '\r\n'), undefined],
  ])(
    'with %s is compared, and replaced only once deleted',
    { tags: 'long' },
    async (_, change, reason) => {
      const options = { dir: createProject({}), language, what: 'cluster', ci: 'none' } as const;
      const { written } = await initProject(options);
      const host = written.find((path) => /host/i.test(basename(path)))!;
      const ownFiles = written.filter((path) => path !== host && !HOST_PART.test(path));
      const shipped = read(host);
      writeFileSync(host, change(shipped));
      for (const path of ownFiles) writeFileSync(path, 'mine');

      const { differing } = await initProject(options);
      expect(differing).toEqual(reason === undefined ? [] : [{ path: host, reason }]);
      expect(read(host)).toBe(change(shipped));

      rmSync(host);
      expect(await initProject(options)).toMatchObject({ written: [host], differing: [] });
      expect(read(host)).toBe(shipped);
      for (const path of ownFiles) expect(read(path)).toBe('mine');
    },
  );
});

it.each([
  ['python', ['paxos_trace.py', 'paxos_runner.py']],
  ['go', ['trace.go', 'runner.go', 'vectorfile.go']],
  ['rust', ['paxos_trace.rs', 'runner.rs', 'vector_file.rs']],
  ['java', ['PaxosTrace.java', 'Runner.java', 'VectorFile.java']],
  ['typescript', ['paxos-trace.ts', 'runner.ts']],
  ['javascript', ['paxos-trace.mjs', 'runner.ts']],
])(
  'names the changed %s logger and runner, but no adapter or test',
  { tags: 'long' },
  async (language, names) => {
    const options = { dir: createProject({ 'tests/data': '' }), language, ci: 'none' } as const;
    const initBoth = async () => [
      await initProject({ ...options, what: 'logs' }),
      await initVectors(options),
    ];
    for (const { written } of await initBoth())
      for (const path of written) appendFileSync(path, 'mine\n');
    const files = (await initBoth()).flatMap(({ differing }) => differing);
    expect(files.map(({ path, reason }) => [basename(path), reason])).toEqual(
      names.map((name) => [name, 'unknown']),
    );
  },
);
