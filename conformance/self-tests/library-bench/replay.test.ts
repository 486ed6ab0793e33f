import { readFileSync, readdirSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { BUGS } from './bugs.js';
import { releaseOf } from './releases.js';
import { judgeReplays } from './replay.js';
import { SCHEDULES, scheduleFileOf } from './schedules.js';
import type { Replay } from './search.js';

describe('the saved schedules', () => {
  const files = readdirSync(SCHEDULES).map((name) => SCHEDULES + name);

  it('cover each bug of a cluster that is not a known miss', () => {
    const missing = BUGS.filter(
      (bug) => !bug.isKnownMiss && releaseOf(bug.faulty).role === 'cluster',
    )
      .map(scheduleFileOf)
      .filter((file) => !files.includes(file));
    expect(missing, 'npm run bench:libraries -- --record --only RELEASE --seeds 1').toEqual([]);
  });

  it('belong to one bug each, and hold no stack trace or path', () => {
    for (const file of files) {
      expect(
        BUGS.filter((bug) => scheduleFileOf(bug) === file),
        file,
      ).toHaveLength(1);
      expect(readFileSync(file, 'utf8'), file).not.toMatch(
        /\.(go|py|rs)\b|\/(tmp|home|conformance)\//,
      );
    }
  });
});

describe('the replays of a bug', () => {
  const bug = BUGS.find(({ rules, fixed }) => fixed && rules?.includes('read-is-fresh'))!;
  const violating = (rule: string): Replay => ({
    verdict: 'unsafe',
    failures: [{ rule, got: '', length: 1, deliveries: [], events: [] }],
  });
  const replays = {
    'shows the bug': violating('read-is-fresh'),
    'shows another bug': violating('same-commands'),
    passes: { verdict: 'conforms', failures: [] },
    'does not fit': { verdict: 'inconclusive', failures: [], mismatch: 'a type is gone' },
    'deviates and does not fit': { verdict: 'deviates', failures: [], mismatch: 'a type is gone' },
    'does not exist': undefined,
  };

  it.each([
    ['shows the bug', 'passes', 'confirmed'],
    ['shows the bug', 'does not fit', 'FAIL'],
    ['shows the bug', 'deviates and does not fit', 'FAIL'],
    ['shows the bug', 'does not exist', 'reproduced'],
    ['shows the bug', 'shows the bug', 'FAIL'],
    ['shows the bug', 'shows another bug', 'FAIL'],
    ['shows another bug', 'passes', 'FAIL'],
    ['passes', 'passes', 'FAIL'],
    ['does not fit', 'does not exist', 'FAIL'],
  ] as const)('the faulty release %s, and the fixed one %s: %s', (faulty, fixed, outcome) => {
    expect(judgeReplays(bug, replays[faulty], replays[fixed]).outcome).toBe(outcome);
  });

  it.each(['does not fit', 'deviates and does not fit'] as const)(
    'a fix with other messages %s: reproduced',
    (fixed) => {
      const declared = { ...bug, fixChangesMessages: true };
      expect(judgeReplays(declared, replays['shows the bug'], replays[fixed]).outcome).toBe(
        'reproduced',
      );
    },
  );
});
