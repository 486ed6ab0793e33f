import { join } from 'node:path';
import { expect, test } from 'vitest';
import { replayOldSchedule } from '../old-schedule.js';

const FOLDER = join(import.meta.dirname, 'subjects/encodings');

test.each([
  ['pickle', '{type: "prepare", ballot: 3}'],
  ['protobuf', '{1: 3, 2: 1}'],
  ['msgpack', '["prepare", 3]'],
])('a schedule of %s that 0.9.0 saved replays, and is now readable', (encoding, text) => {
  expect(replayOldSchedule(FOLDER, 'adapter.py', encoding)).toEqual([text]);
});
