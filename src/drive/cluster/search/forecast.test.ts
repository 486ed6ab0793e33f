import { expect, test } from 'vitest';
import { Forecast } from './forecast.js';

function startForecast(options: ConstructorParameters<typeof Forecast>[0] = {}) {
  let seconds = 0;
  const notices: [number, string][] = [];
  const forecast = new Forecast(
    {
      program: { buildWarnings: [] },
      notify: (text) => notices.push([seconds, text]),
      ...options,
    },
    () => 1000 * seconds,
  );
  return {
    forecast,
    notices,
    prepare: (steps: number, stepsPerSecond: number) => {
      for (let step = 1; step <= steps; step++) {
        seconds = step / stepsPerSecond;
        forecast.countStep();
      }
    },
    simulate: (runs: number, secondsPerRun: number, runsPerSuite = 600) => {
      forecast.beginRuns();
      for (let run = 0; run < runs; run++) {
        seconds += secondsPerRun;
        forecast.countRun(runsPerSuite);
      }
    },
  };
}

test('a long test is announced once, with the runs that fit into two minutes', () => {
  const { notices, prepare, simulate } = startForecast();
  prepare(10, 1);
  simulate(600, 1);
  expect(notices).toEqual([
    [
      20,
      'At the speed so far, the whole test takes about 10 minutes. ' +
        'With --random-runs 110, it takes about 2 minutes, but finds fewer bugs.',
    ],
  ]);
});

test('a test of about two minutes gets no advice, and a quick one no announcement', () => {
  const [usual, quick] = [startForecast(), startForecast()];
  usual.simulate(600, 0.25);
  quick.simulate(600, 0.05);
  expect(usual.notices).toEqual([
    [20, 'At the speed so far, the whole test takes about 3 minutes.'],
  ]);
  expect(quick.notices).toEqual([]);
});

test('slow probes do not delay the announcement, and the runs correct it', () => {
  const { notices, prepare, simulate } = startForecast();
  prepare(20_000, 400);
  simulate(600, 3);
  expect(notices).toEqual([
    [20, expect.stringContaining('about 10 minutes')],
    [110, expect.stringMatching(/about 31 minutes.*--random-runs 20, it takes about 2 minutes/)],
  ]);
});

test('the advice counts the runs of all shards, and the time of both suites', () => {
  const { forecast, simulate } = startForecast({ runs: 2400, shard: { number: 1, shardCount: 4 } });
  forecast.suiteCount = 2;
  simulate(50, 1);
  expect(forecast.adviseOnTimeLimit()).toMatch(/about 20 minutes, .* With --random-runs 240, /);
});

test.each([
  [3, '3 of 600 simulated runs'],
  [100, '100 of 600 simulated runs, about 4 minutes more'],
  [500, '500 of 600 simulated runs, about 50 seconds more'],
])('progress after %i runs estimates the rest', (performed, text) => {
  const { forecast, simulate } = startForecast();
  simulate(performed, 0.5);
  expect(forecast.describeProgress(performed)).toBe(text);
});
