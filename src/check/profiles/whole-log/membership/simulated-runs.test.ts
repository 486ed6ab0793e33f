import { describe, expect, it } from 'vitest';
import { randomBelow, randomSequence } from '../../../../base/random.js';
import { sampleSize } from '../../../../testing/sample.js';
import type { TraceEvent } from '../../../../trace/wire/wire.js';
import { simulateRun } from '../testing/simulator.js';
import { checkInOrder, checkPerNode, headerOf } from './testing/traces.js';

const IDS = ['a', 'b', 'c', 'd', 'e'];
const SEEDS = Array.from({ length: sampleSize(4, 100) }, (_, seed) => seed);

/** Runs that reach situations too rare for the seeds above. */
const RARE_SEEDS = {
  append: [
    562, // An early entry gets a vote in a ballot that begins after the end of its leader's file.
    605, // A deposed leader receives another change at the position of its own.
    879, // A snapshot is merged before the proposal of its entries.
  ],
  commit: [
    49, // The leader's unknown configuration chose more entries than the header's would have.
    719, // The configuration before a gap would choose entries that are later overwritten.
    1196, // A change without `from` is applied, and its vote precedes the voter's file.
    1603, // A node installs entries whose proposal is lost, and then reports them.
    1966, // An installed snapshot holds a change from before the trace.
    5721, // A gap hides a leader's re-election, and a restart then shows its entries' ballots.
  ],
  'stop-sign': [
    750, // Only the header's quorums would choose a request's entry, which is then overwritten.
    4820, // A finding rests on a guessed log or configuration, and must not become definite.
    5306, // A leader prefers an older log to an empty one, whose report has no ballot.
    5689, // Votes of an old ballot follow those of a ballot whose leader's log is guessed.
  ],
};

/** Drops the first events, and more until the rest shows that it starts in mid-run. */
function withoutStart(events: readonly TraceEvent[], count: number): TraceEvent[] {
  const rest = events.slice(count);
  const start = rest.findIndex((event) => 'upto' in event && Number(event.upto) > 1);
  return start < 0 ? [] : rest.slice(start);
}

describe.each(['append', 'commit', 'stop-sign'] as const)('correct runs under %s', (activation) => {
  const header = headerOf(activation, IDS);
  const seeds = [...SEEDS, ...RARE_SEEDS[activation]];
  const runs = new Map(
    seeds.map((seed) => [seed, simulateRun(seed, 800, { activation, ids: IDS })]),
  );

  it('change their members', () => {
    const changes = [...runs.values()].flat().filter((event) => event.kind === 'configure');
    expect(new Set(changes.map(({ members }) => String(members))).size).toBeGreaterThan(4);
  });

  it('conform, in order and per node', { tags: 'long' }, () => {
    for (const [seed, events] of runs.entries()) {
      expect(checkInOrder(header, events).verdict, `seed ${seed}`).toBe('conforms');
      expect(checkPerNode(header, events).verdict, `seed ${seed} per node`).toBe('conforms');
    }
  });

  it('have no violation when parts of them are missing', { tags: 'long' }, () => {
    for (const [seed, events] of runs.entries()) {
      const random = randomSequence(seed);
      const cutFiles = IDS.flatMap((id) => {
        const own = events.filter(({ at }) => at === id);
        const start = randomBelow(random, 2) * randomBelow(random, own.length >> 1);
        const file = own.slice(0, own.length - randomBelow(random, own.length >> 1));
        return start === 0 ? file : withoutStart(file, start);
      });
      const node = IDS[randomBelow(random, IDS.length)]!;
      const position = randomBelow(random, events.length);
      const withGap: TraceEvent[] = [
        ...events.slice(0, position),
        { at: node, kind: 'lost' },
        ...events.slice(position).filter(({ at }, index) => at !== node || index > 40),
      ];
      const results = {
        'late start': checkInOrder(header, withoutStart(events, position)),
        gap: checkInOrder(header, withGap),
        'gap per node': checkPerNode(header, withGap),
        'cut files': checkPerNode(header, cutFiles),
        'absent file': checkPerNode(
          header,
          events.filter(({ at }) => at !== node),
        ),
      };
      for (const [name, { findings }] of Object.entries(results))
        expect(findings, `seed ${seed}, ${name}`).toEqual([]);
    }
  });
});
