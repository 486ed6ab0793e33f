/**
 * Tests the built-in Ceph map. The log lines are worded as Ceph 16.2 writes them, and the expected
 * events follow from Ceph's protocol.
 */

import { describe, expect, it } from 'vitest';
import { checkAll } from '../library/check.js';
import { type Trace, readTraces } from '../trace/trace.js';
import { builtInMap, detectMap } from './built-in-maps.js';
import { asTraceFile, mapLogs } from './map.js';

const CEPH = builtInMap('ceph')!;

/** Builds the log text of one simulated Ceph monitor. */
class Monitor {
  /** A counter shared by all monitors, so that no two lines have the same timestamp. */
  private static lineCount = 0;
  text = '';

  constructor(readonly name: string) {}

  write(text: string): this {
    this.text += `2026-01-01T10:00:00.${String(++Monitor.lineCount).padStart(3, '0')}+0000 7f00 ${text}\n`;
    return this;
  }

  logPaxosMessage(state: string, lastCommitted: number, text: string): this {
    return this.write(
      `10 mon.${this.name}@0(leader).paxos(paxos ${state} c 1..${lastCommitted}) ${text}`,
    );
  }

  logStartup(epoch: number): this {
    return this.write(` 1 mon.${this.name}@-1(???) e${epoch} preinit fsid 1`);
  }

  logElectionWin(): this {
    return this.write(
      ` 0 log_channel(cluster) log [INF] : mon.${this.name} is new leader, mons a in quorum`,
    );
  }

  logMemberList(epoch: number, members: string): this {
    const list = Array.from(members).map(
      (name) => `${name}=[v2:192.0.2.1:3300/0,v1:192.0.2.1:6789/0]`,
    );
    return this.write(
      ` 0 log_channel(cluster) log [DBG] : monmap e${epoch}: ${list.length} mons at {${list.join()}} removed_ranks: {}`,
    );
  }

  logPrepare(pn: number, lastCommitted: number): this {
    return this.logElectionWin().logPaxosMessage(
      'recovering',
      lastCommitted,
      `collect with pn ${pn}`,
    );
  }

  logPromise(pn: number, lastCommitted: number): this {
    return this.logPaxosMessage('recovering', lastCommitted, `accepting pn ${pn} from 0`);
  }

  /**
   * Logs a proposal and its commit in this slot. If the proposal number `pn` is omitted, the
   * monitor is alone in its cluster and logs no reply.
   */
  logLeaderCommit(slot: number, pn?: number): this {
    this.logPaxosMessage('updating', slot - 1, `begin for ${slot} 20 bytes`);
    if (pn !== undefined)
      this.logPaxosMessage(
        'updating',
        slot - 1,
        `handle_accept paxos(accept lc ${slot - 1} fc 0 pn ${pn} opn 0) v4`,
      );
    return this.logPaxosMessage('updating', slot - 1, `commit_start ${slot}`);
  }

  logFollowerCommit(slot: number, pn: number): this {
    this.logPaxosMessage('updating', slot - 1, `accepting value for ${slot} pn ${pn}`);
    return this.logPaxosMessage('updating', slot, `store_state [${slot}..${slot}]`);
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
    expect(
      await commitsOf(createMonitor('a').logLeaderCommit(21, 300).logLeaderCommit(22, 300)),
    ).toEqual(['300/21', '300/22']);
  });

  it('is never one from before an election that was not logged in full', async () => {
    const a = createMonitor('a')
      .logPrepare(500, 0)
      .logLeaderCommit(1, 500)
      .logElectionWin()
      .logLeaderCommit(2, 800);
    expect(await commitsOf(a)).toEqual(['500/1', 'lost', '800/2']);
  });

  it('follows a gap if slots were skipped', async () => {
    const a = createMonitor('a').logPrepare(500, 0).logLeaderCommit(1, 500).logLeaderCommit(9, 500);
    expect(await commitsOf(a)).toEqual(['500/1', 'lost', '500/9']);
  });

  it('follows a gap if debug output returned between the proposal and the commit', async () => {
    const a = createMonitor('a')
      .logPrepare(500, 0)
      .logLeaderCommit(1, 500)
      .logPaxosMessage('updating', 8, 'commit_start 9');
    expect(await commitsOf(a)).toEqual(['500/1', 'lost', '500/9']);
  });

  it('follows no gap if the skipped slots were copied from another monitor', async () => {
    const a = createMonitor('a').logPrepare(100, 0).logLeaderCommit(1, 100).logPrepare(300, 1);
    a.logPaxosMessage('recovering', 8, 'store_state [2..8]').logLeaderCommit(9, 300);
    expect(await commitsOf(a)).toEqual(['100/1', '300/9']);
  });
});

it('ignores the lines that a crash dump repeats', async () => {
  const a = createMonitor('a').logPrepare(100, 0).logLeaderCommit(1, 100);
  a.text += a.text.replace(/^(?=.)/gm, '   -12> ');
  expect(await commitsOf(a)).toEqual(['100/1']);
});

it('recognises a log at the default level', async () => {
  const map = await detectMap('mon.a.log', Buffer.from(createMonitor('a').logStartup(1).text));
  expect(map?.source.requires).toContain('debug_paxos');
});

describe('verdicts', () => {
  it('a lone monitor that gains a second one and is then replaced by it conforms', async () => {
    const a = createMonitor('a')
      .logElectionWin()
      .logMemberList(1, 'a')
      .logLeaderCommit(1)
      .logPrepare(100, 1)
      .logMemberList(2, 'ab')
      .logLeaderCommit(2, 100);
    const b = createMonitor('b')
      .logPromise(100, 1)
      .logFollowerCommit(2, 100)
      .logElectionWin()
      .logMemberList(3, 'b')
      .logLeaderCommit(3);
    expect(await verdictOf(a, b)).toBe('conforms');
  });

  it('a former leader may promise a lower ballot after a restart', async () => {
    const b = createMonitor('b').logPrepare(401, 0).logMemberList(1, 'abc').logLeaderCommit(1, 401);
    const c = createMonitor('c').logPromise(401, 0).logFollowerCommit(1, 401);
    b.logStartup(1).logPromise(400, 1).logFollowerCommit(2, 400);
    expect(
      await verdictOf(createMonitor('a').logPrepare(400, 1).logLeaderCommit(2, 400), b, c),
    ).toBe('conforms');
  });

  it('a monitor that commits alone under an injected monitor map is unsafe', async () => {
    const a = createMonitor('a')
      .logStartup(2)
      .logElectionWin()
      .logMemberList(2, 'a')
      .logLeaderCommit(1);
    const b = createMonitor('b').logPrepare(101, 0).logMemberList(1, 'abc').logLeaderCommit(1, 101);
    const c = createMonitor('c').logPromise(101, 0).logFollowerCommit(1, 101);
    expect((await traceOf(a, b, c)).events.map(({ event }) => event.kind)).not.toContain(
      'configure',
    );
    expect(await verdictOf(a, b, c)).toBe('unsafe');
  });

  it('restored stores that reuse a ballot, a slot and a size are unsafe', async () => {
    const [a, b] = [createMonitor('a'), createMonitor('b')];
    for (let run = 0; run < 2; run++) {
      a.logStartup(1).logPrepare(100, 0).logLeaderCommit(1, 100);
      b.logStartup(1).logPromise(100, 0).logFollowerCommit(1, 100);
    }
    expect(await verdictOf(a, b)).toBe('unsafe');
  });

  it('a new value differs from one that was committed under a leader without a log', async () => {
    const b = createMonitor('b')
      .logPromise(100, 0)
      .logFollowerCommit(1, 100)
      .logStartup(1)
      .logPrepare(201, 0)
      .logMemberList(1, 'abc');
    expect(
      await verdictOf(
        b.logLeaderCommit(1, 201),
        createMonitor('c').logPromise(201, 0).logFollowerCommit(1, 201),
      ),
    ).toBe('unsafe');
  });
});
