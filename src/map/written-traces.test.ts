import { expect, it } from 'vitest';
import { invalidLinesOf } from '../testing/trace-schema.js';
import { tracesOnOriginalLines } from '../trace/write.js';
import { builtInMap } from './built-in-maps.js';
import { tracesOf } from './testing/check-logs.js';
import { loadSamples } from './testing/samples.js';

const sampleByMap = new Map(loadSamples().map((sample) => [sample.map, sample]));

it.each([...sampleByMap.values()])(
  'the map $map gives traces that are valid under the schema',
  { tags: 'long' },
  async ({ map, logs }) => {
    const traces = await tracesOf(builtInMap(map)!, logs);
    expect(traces).not.toEqual([]);
    expect([...tracesOnOriginalLines(traces)].flatMap(invalidLinesOf)).toEqual([]);
  },
);
