/** Checks every sample of every built-in map, as it is and as operators export it. */

import { describe, expect, it } from 'vitest';
import { builtInMap } from './built-in-maps.js';
import { builtInMapNames } from './map-folder.js';
import { type LogTexts, checkLogs } from './testing/check-logs.js';
import { exportLogs, EXPORTS } from './testing/exports.js';
import { loadSamples } from './testing/samples.js';

/** The etcd map refuses a snapshot restore in any form, because it starts a new cluster. */
const SAMPLES = loadSamples().filter(({ run }) => run !== 'snapshot-restore');
const WORST_FIRST = ['unsafe', 'deviates', 'inconclusive', 'conforms'];
/** The other exports would separate the rows of a table from its headings. */
const TABLE_EXPORTS = ['twice', 'overlapping', 'middleLast'];
const CUTS = [0.4, 0.7] as const;

it('every built-in map has a healthy sample', () =>
  expect(new Set(SAMPLES.filter(({ isHealthy }) => isHealthy).map(({ map }) => map))).toEqual(
    new Set(builtInMapNames()),
  ));

it.each(SAMPLES.filter(({ isHealthy }) => isHealthy))(
  '--strict passes $map, $run',
  async ({ map, logs }) => {
    const results = await checkLogs(builtInMap(map)!, logs, 'strict');
    expect(new Set([...results.values()].map(({ verdict }) => verdict))).toEqual(
      new Set(['conforms']),
    );
  },
);

describe.each(SAMPLES)('$map, $run', ({ map: name, logs, isHealthy }) => {
  const map = builtInMap(name)!;
  const exports = Object.entries(EXPORTS).filter(
    ([kind]) => map.source.input !== 'csv' || TABLE_EXPORTS.includes(kind),
  );

  async function outcomeOf(files: LogTexts): Promise<string | undefined> {
    try {
      const results = [...(await checkLogs(map, files)).values()];
      return WORST_FIRST.find((worst) => results.some(({ verdict }) => verdict === worst));
    } catch (error) {
      if (String(error).includes('time order')) return 'refused';
      throw error;
    }
  }

  it.each(exports)('gets no wrong verdict: %s', async (_, rewrite) =>
    expect([isHealthy ? 'conforms' : 'unsafe', 'inconclusive', 'refused']).toContain(
      await outcomeOf(exportLogs(logs, rewrite, CUTS)),
    ),
  );

  it('keeps its verdict if exported twice', async () =>
    expect(await outcomeOf(exportLogs(logs, EXPORTS.twice, CUTS))).toBe(await outcomeOf(logs)));
});
