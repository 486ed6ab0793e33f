/**
 * Tests the built-in Ceph map. The log lines are worded as Ceph 16.2 writes them, and the expected
 * events follow from Ceph's protocol.
 */
import { describe, expect, it } from 'vitest';
import { checkAll } from '../library/check.js';
import type { Trace } from '../trace/trace.js';
import { readTraces } from '../trace/trace.js';
import { builtInMap, detectMap } from './built-in-maps.js';
import { asTraceFile, mapLogs } from './map.js';

const CEPH = builtInMap('ceph')!;

/** Builds the log text of one simulated Ceph monitor. */
class Monitor {
  /** A counter shared by all monitors, so that no two lines have the same timestamp. */
  private static lines = 0;
  text = '';

  constructor(readonly name: string) {}

  write(text: string): this {
    this.text += `2026-01-01T10:00:00.${String(++Monitor.lines).padStart(3, '0')}+0000 7f00 ${text}\n`;
    return this;
  }

  paxos(state: string, lastCommitted: number, text: string): this {
    return this.write(
      `10 mon.${this.name}@0(leader).paxos(paxos ${state} c 1..${lastCommitted}) ${text}`,
    );
  }

  starts(epoch: number): this {
    return this.write(` 1 mon.${this.name}@-1(???) e${epoch} preinit fsid 1`);
  }

  wins(): this {
    return this.write(
      ` 0 log_channel(cluster) log [INF] : mon.${this.name} is new leader, mons a in quorum`,
    );
  }

  lists(epoch: number, members: string): this {
    const list = Array.from(members).map(
      (name) => `${name}=[v2:192.0.2.1:3300/0,v1:192.0.2.1:6789/0]`,
    );
    return this.write(
      ` 0 log_channel(cluster) log [DBG] : monmap e${epoch}: ${list.length} mons at {${list.join()}} removed_ranks: {}`,
    );
  }

  collects(pn: number, lastCommitted: number): this {
    return this.wins().paxos('recovering', lastCommitted, `collect with pn ${pn}`);
  }

  promises(pn: number, lastCommitted: number): this {
    return this.paxos('recovering', lastCommitted, `accepting pn ${pn} from 0`);
  }

  /**
   * Logs a proposal and its commit in this slot. If the proposal number `pn` is omitted, the
   * monitor is alone in its cluster and logs no reply.
   */
  commits(slot: number, pn?: number): this {
    this.paxos('updating', slot - 1, `begin for ${slot} 20 bytes`);
    if (pn !== undefined)
      this.paxos(
        'updating',
        slot - 1,
        `handle_accept paxos(accept lc ${slot - 1} fc 0 pn ${pn} opn 0) v4`,
      );
    return this.paxos('updating', slot - 1, `commit_start ${slot}`);
  }

  follows(slot: number, pn: number): this {
    this.paxos('updating', slot - 1, `accepting value for ${slot} pn ${pn}`);
    return this.paxos('updating', slot, `store_state [${slot}..${slot}]`);
  }
}

const createMonitor = (name: string): Monitor => new Monitor(name);

async function* toAsyncIterable<Item>(items: readonly Item[]): AsyncGenerator<Item> {
  for (const item of items) yield await Promise.resolve(item);
}

async function traceOf(...monitors: readonly Monitor[]): Promise<Trace> {
  const logs = monitors.map(({ name, text }) => ({
    file: name,
    input: toAsyncIterable([Buffer.from(text)]),
  }));
  for await (const trace of readTraces(
    asTraceFile(await mapLogs(CEPH, toAsyncIterable(logs)), CEPH),
    'log',
  ))
    return trace;
  throw new Error('no trace');
}

const verdictOf = async (...monitors: readonly Monitor[]): Promise<string> =>
  (await checkAll([await traceOf(...monitors)]))[0]!.verdict;

/**
 * Returns the Ceph monitor's commits as `ballot/slot` strings, with `lost` wherever log lines are
 * missing.
 */
const commitsOf = async (monitor: Monitor): Promise<string[]> =>
  (await traceOf(monitor)).events.flatMap(({ event }) => {
    if (event.kind === 'chosen') return `${String(event.ballot)}/${event.slot}`;
    return event.kind === 'lost' ? 'lost' : [];
  });

describe('the ballot of a commit', () => {
  it('comes from the first reply if debug output began after the election', async () => {
    expect(await commitsOf(createMonitor('a').commits(21, 300).commits(22, 300))).toEqual([
      '300/21',
      '300/22',
    ]);
  });

  it('is never one from before an election that was not logged in full', async () => {
    const a = createMonitor('a').collects(500, 0).commits(1, 500).wins().commits(2, 800);
    expect(await commitsOf(a)).toEqual(['500/1', 'lost', '800/2']);
  });

  it('follows a gap if slots were skipped', async () => {
    const a = createMonitor('a').collects(500, 0).commits(1, 500).commits(9, 500);
    expect(await commitsOf(a)).toEqual(['500/1', 'lost', '500/9']);
  });

  it('follows a gap if debug output returned between the proposal and the commit', async () => {
    const a = createMonitor('a')
      .collects(500, 0)
      .commits(1, 500)
      .paxos('updating', 8, 'commit_start 9');
    expect(await commitsOf(a)).toEqual(['500/1', 'lost', '500/9']);
  });

  it('follows no gap if the skipped slots were copied from another monitor', async () => {
    const a = createMonitor('a').collects(100, 0).commits(1, 100).collects(300, 1);
    a.paxos('recovering', 8, 'store_state [2..8]').commits(9, 300);
    expect(await commitsOf(a)).toEqual(['100/1', '300/9']);
  });
});

it('ignores the lines that a crash dump repeats', async () => {
  const a = createMonitor('a').collects(100, 0).commits(1, 100);
  a.text += a.text.replace(/^(?=.)/gm, '   -12> ');
  expect(await commitsOf(a)).toEqual(['100/1']);
});

it('recognises a log at the default level', async () => {
  const map = await detectMap('mon.a.log', Buffer.from(createMonitor('a').starts(1).text));
  expect(map?.source.requires).toContain('debug_paxos');
});

describe('verdicts', () => {
  it('a lone monitor that gains a second one and is then replaced by it conforms', async () => {
    const a = createMonitor('a')
      .wins()
      .lists(1, 'a')
      .commits(1)
      .collects(100, 1)
      .lists(2, 'ab')
      .commits(2, 100);
    const b = createMonitor('b').promises(100, 1).follows(2, 100).wins().lists(3, 'b').commits(3);
    expect(await verdictOf(a, b)).toBe('conforms');
  });

  it('a former leader may promise a lower ballot after a restart', async () => {
    const b = createMonitor('b').collects(401, 0).lists(1, 'abc').commits(1, 401);
    const c = createMonitor('c').promises(401, 0).follows(1, 401);
    b.starts(1).promises(400, 1).follows(2, 400);
    expect(await verdictOf(createMonitor('a').collects(400, 1).commits(2, 400), b, c)).toBe(
      'conforms',
    );
  });

  it('a monitor that commits alone under an injected monitor map is unsafe', async () => {
    const a = createMonitor('a').starts(2).wins().lists(2, 'a').commits(1);
    const b = createMonitor('b').collects(101, 0).lists(1, 'abc').commits(1, 101);
    const c = createMonitor('c').promises(101, 0).follows(1, 101);
    expect((await traceOf(a, b, c)).events.map(({ event }) => event.kind)).not.toContain(
      'configure',
    );
    expect(await verdictOf(a, b, c)).toBe('unsafe');
  });

  it('restored stores that reuse a ballot, a slot and a size are unsafe', async () => {
    const [a, b] = [createMonitor('a'), createMonitor('b')];
    for (let run = 0; run < 2; run++) {
      a.starts(1).collects(100, 0).commits(1, 100);
      b.starts(1).promises(100, 0).follows(1, 100);
    }
    expect(await verdictOf(a, b)).toBe('unsafe');
  });

  it('a new value differs from one that was committed under a leader without a log', async () => {
    const b = createMonitor('b')
      .promises(100, 0)
      .follows(1, 100)
      .starts(1)
      .collects(201, 0)
      .lists(1, 'abc');
    expect(
      await verdictOf(b.commits(1, 201), createMonitor('c').promises(201, 0).follows(1, 201)),
    ).toBe('unsafe');
  });
});
