import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { recognisedSources } from '../../inputs/discovery.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';

const folder = temporaryFolder();

function fileWith(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

it("lists a quiet node's log file as skipped if the other files are recognized", async () => {
  const busy = fileWith(
    'n1.log',
    '[shard 0] paxos - Promising ballot 79000000-5d3c-11ea-8abd-29471f5a41a1\n',
  );
  const quiet = fileWith('n2.log', 'starting\n');
  const inputs = [];
  for await (const source of recognisedSources([busy, quiet]))
    if ('kind' in source) inputs.push(source);
  expect(inputs).toMatchObject([
    { skipped: [{ file: quiet, hasEvents: false }] },
    { read: [{ file: busy, map: 'scylla' }] },
  ]);
});

it.each([
  ['events.csv', 'session_id,event_id,activity,source,source_elapsed,thread\r\n'],
  [
    'select.txt',
    '\n session_id | event_id | activity | source\n------------+----------+----------+--------\n\n(0 rows)\n',
  ],
])('says that the Cassandra export %s has no rows', async (name, text) => {
  const failures = [];
  for await (const source of recognisedSources([fileWith(name, text)])) failures.push(source);
  expect(JSON.stringify(failures)).toContain('a table that has no rows');
});
