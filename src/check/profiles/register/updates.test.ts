import { describe, expect, it } from 'vitest';
import { checkAll } from '../../../library/check.js';
import { buildHeader, colocated } from '../../../testing/traces.js';
import { eventsOf } from '../../../trace-generator/notation.js';
import { type Trace, readTraces } from '../../../trace/trace.js';
import type { TraceHeader } from '../../../trace/wire/wire.js';

async function verdictOf(
  finishes: boolean | 'quorum',
  steps: readonly string[],
  quorums: TraceHeader['quorums'] = { kind: 'majority' },
): Promise<string> {
  const events = eventsOf('register', steps);
  const header = buildHeader({
    version: '1.1',
    profile: 'register',
    nodes: colocated(['a', 'b', 'c']),
    quorums,
    complete: ['promise', 'accepted', 'decided'],
    finishes,
    noop: 'read',
  });
  async function* bytes(): AsyncGenerator<Uint8Array> {
    const text = [header, ...events].map((line) => `${JSON.stringify(line)}\n`).join('');
    yield await Promise.resolve(new TextEncoder().encode(text));
  }
  const traces: Trace[] = [];
  for await (const trace of readTraces(bytes(), 'register.ndjson')) traces.push(trace);
  return (await checkAll(traces))[0]!.verdict;
}

const round = (nodes: string, ballot: number, value: string): string[] => [
  `${nodes} promise ballot=${ballot}`,
  `${nodes} accepted ${ballot} ${value}`,
  `${nodes} decided ${value} ballot=${ballot}`,
];

describe('finishes: quorum', () => {
  it.each(['y', 'x'])(
    'loses an update that one promiser of two has learned (%s)',
    async (value) => {
      const steps = [...round('a,b', 1, 'x'), ...round('b,c', 2, value)];
      expect(await verdictOf('quorum', steps)).toBe('unsafe');
      expect(await verdictOf(true, steps)).toBe('conforms');
    },
  );

  it('lets a promiser learn the update after its promise', async () => {
    const [promises, ...rest] = round('b,c', 2, 'y');
    const steps = [...round('a,b', 1, 'x'), promises!, 'c decided x ballot=1', ...rest];
    expect(await verdictOf('quorum', steps)).toBe('conforms');
  });

  it('lets a leader finish an undecided update', async () => {
    const undecided = ['a,b promise ballot=1', 'a,b accepted 1 x'];
    const steps = [...undecided, ...round('b,c', 2, 'x'), ...round('b,c', 3, 'y')];
    expect(await verdictOf('quorum', steps)).toBe('conforms');
  });
});

describe('a leader with fewer promises than the declared quorum', () => {
  it('keeps an update that one of them reports', async () => {
    const steps = [...round('a,b,c', 1, 'x'), ...round('a,b', 2, 'y'), ...round('b,c', 3, 'z')];
    expect(await verdictOf(false, steps, { kind: 'flexible', phase1: 3, phase2: 2 })).toBe(
      'deviates',
    );
  });

  it('loses an update that none of them reports', async () => {
    const steps = [...round('a,b', 1, 'x'), 'c promise ballot=2', ...round('b,c', 2, 'y').slice(1)];
    expect(await verdictOf(false, steps)).toBe('unsafe');
  });
});

describe('a no-op', () => {
  const read = (nodes: string, ballot: number): string[] =>
    round(nodes, ballot, 'read').slice(0, 2);

  it('need not be decided before the next update', async () => {
    const steps = [...round('a,b', 1, 'x'), ...read('a,b', 2), ...round('a,b', 3, 'y')];
    expect(await verdictOf('quorum', steps)).toBe('conforms');
  });

  it('must contain the latest update, even after another no-op', async () => {
    const steps = [...round('a,b', 1, 'x'), ...read('a,b', 2), ...read('b,c', 3)];
    expect(await verdictOf('quorum', steps)).toBe('unsafe');
  });
});
