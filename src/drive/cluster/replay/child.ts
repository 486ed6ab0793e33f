/** The entry point of the process that child-replay.ts starts. */

import { buffer } from 'node:stream/consumers';
import { deserialize, serialize } from 'node:v8';
import { withDisks } from '../../adapter/module/setup.js';
import { createTemporaryDisks } from '../../adapter/temp-folder.js';
import type { ReplayTask } from './child-replay.js';
import { connectPrintingTo, recordFindings } from './final-replay.js';

const { findings, subject } = deserialize(await buffer(process.stdin)) as ReplayTask;
const disks = createTemporaryDisks();
const recorded = await withDisks(disks, () =>
  recordFindings(findings, connectPrintingTo(subject), disks),
);
process.stdout.write(serialize(recorded));
