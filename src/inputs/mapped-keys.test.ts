import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { CheckRun } from '../cli/check/run.js';
import { createProgressLine } from '../cli/terminal/progress.js';
import { readMap } from '../map/map-file.js';
import { temporaryFolder } from '../testing/temporary-folder.js';
import { sourcesByMap } from './discovery.js';
import type { CheckSource } from './sources.js';

const MAP = readMap(
  `format: paxcheck-map
version: 1
header: { profile: multi, nodes: [a, b] }
file: '^%{word:at}'
trace: '{key}'
lines:
  - match: 'learned %{word:key}=%{word:value}'
    events: [{ kind: decided, slot: 1, value: '{value}' }]`,
  'mine.yaml',
);
const KEY_COUNT = 150;

const folder = temporaryFolder();

it(
  "checks each key's per-node logs together, without waiting for all other keys",
  { tags: 'long' },
  async () => {
    const lines = Array.from({ length: KEY_COUNT }, (_, key) => `learned k${key}=x\n`).join('');
    writeFileSync(join(folder, 'a.log'), lines);
    writeFileSync(join(folder, 'b.log'), lines.replace('k77=x', 'k77=y'));
    const unsafeKeys: (string | undefined)[] = [];
    const run = new CheckRun(
      {
        format: 'json',
        strict: false,
        quiet: false,
        verbose: false,
        colour: false,
        width: 100,
        shard: null,
      },
      createProgressLine(true),
      undefined,
      {
        result: () => undefined,
        fragments: {
          render: ({ verdict, trace }) => verdict === 'unsafe' && unsafeKeys.push(trace.header.id),
          add: () => undefined,
        },
        error: (error) => expect.unreachable(error.message),
        modelRun: () => undefined,
        strictError: () => undefined,
        end: () => '',
      },
    );
    let checkedBeforeEnd: unknown;
    async function* sources(): AsyncGenerator<CheckSource> {
      yield* sourcesByMap([folder], MAP);
      checkedBeforeEnd = run.summaryJson.traces;
    }
    await run.check(sources(), undefined);
    expect(checkedBeforeEnd).toBe(KEY_COUNT - 1);
    expect(run.summaryJson).toMatchObject({ traces: KEY_COUNT, of: KEY_COUNT });
    expect(unsafeKeys).toEqual(['k77']);
  },
);
