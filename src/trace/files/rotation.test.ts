import { describe, expect, it } from 'vitest';
import { groupRotatedLogs } from './rotation.js';
import { firstTimestamp } from './timestamps.js';

/**
 * Groups files, each given as a name or as a name and its first line. In the result, `!` marks a
 * file after a missing one.
 */
const logsOf = (...files: (string | [string, string])[]): string[][] =>
  groupRotatedLogs(
    files.map((entry) =>
      typeof entry === 'string'
        ? { file: entry }
        : { file: entry[0], timestamp: firstTimestamp(entry[1]) },
    ),
  ).map((log) => log.map(({ file, followsMissingFile }) => (followsMissingFile ? '!' : '') + file));

describe('grouping by name', () => {
  it.each([
    [['a/n.log.3.zst', 'a/n.log.2.gz', 'a/n.log.1', 'a/n.log']],
    [['n.log.10', 'n.log.9']],
    [['n.log.1', 'n.log.0', 'n.log']],
    [['n.log.old', 'n.log.gz']],
    [['messages.2.gz', 'messages.1', 'messages']],
    [['app.2.log', 'app.1.log', 'app.log']],
    [['n.log-20251231', 'n.log-20260101.gz', 'n.log']],
    [['0.log.20261218-090000.gz', '0.log.20261218-100000', '0.log']],
    [['n.log.1797552000', 'n.log.1797555600', 'n.log']],
    [['node.2026-12-17', 'node.2026-12-18']],
    [['n1-2026-12-17T10-00-00.000.log', 'n1-2026-12-18.log', 'n1.log']],
  ])('%j is one log, oldest first', (files) => {
    expect(logsOf(...files)).toEqual([files]);
    expect(logsOf(...[...files].reverse())).toEqual([files]);
  });

  it.each([
    [['node.1', 'node.2']],
    [['paxos.node.1', 'paxos.node.2']],
    [['n1.log', 'n2.log']],
    [['node.1.log', 'node.2.log']],
    [['node-1.log', 'node-2.log', 'node.log']],
    [['10.0.0.1', '10.0.0.2']],
    [['a/n.log', 'b/n.log.1']],
    [['seed-12345678.ndjson', 'seed-12345679.ndjson']],
  ])('%j are different logs', (files) => {
    expect(logsOf(...files)).toEqual(files.map((file) => [file]));
  });

  it('separates the rotated files of several nodes', () => {
    expect(logsOf('node.2.log', './node.1.log', 'node.1.log.1', 'node.2.log.1')).toEqual([
      ['node.2.log.1', 'node.2.log'],
      ['node.1.log.1', './node.1.log'],
    ]);
  });
});

describe('ordering', () => {
  it('prefers timestamps to suffixes', () => {
    expect(
      logsOf(
        ['n.log', '2026-03-01 12:00:00 c'],
        ['n.log.6', '2026-03-01 11:00:00 b'],
        ['n.log.5', '2026-03-01 10:00:00 a'],
      ),
    ).toEqual([['n.log.5', 'n.log.6', 'n.log']]);
  });

  it('uses suffixes for equal or absent timestamps, and then argument order', () => {
    const line = 'Mar  1 10:00:00 host db: x';
    expect(logsOf(['n.log', line], ['n.log.1', ''], ['n.log.2', line])).toEqual([
      ['n.log.2', 'n.log.1', 'n.log'],
    ]);
    expect(logsOf('n.log.1.gz', 'n.log.1')).toEqual([['n.log.1.gz', 'n.log.1']]);
  });

  it('puts January after December if the year is not logged', () => {
    expect(logsOf(['n.log', 'Jan  1 00:00:01 x'], ['n.log.1', 'Dec 31 23:00:00 x'])).toEqual([
      ['n.log.1', 'n.log'],
    ]);
  });

  it('marks the file that follows a missing number', () => {
    expect(logsOf('n.log', 'n.log.2', 'n.log.3', 'n.log.5')).toEqual([
      ['n.log.5', '!n.log.3', 'n.log.2', '!n.log'],
    ]);
  });
});

describe('firstTimestamp', () => {
  // Every line below has the time 2026-03-01 10:00:00.250 UTC. `date -ud '2026-03-01 10:00:00' +%s`
  // gives the expected 1772359200 seconds.
  it.each([
    '2026-03-01T10:00:00.250+0000 7f3a 10 mon.a@0(leader)',
    '2026-03-01T15:30:00.250+05:30 stdout F text',
    '2026-03-01 06:30:00.250 -0330 text',
    'INFO  [main] 2026-03-01 10:00:00,250 Server.java:1',
    'banner\n\n2026/03/01 10:00:00.250000 text',
    'level=info time="2026-03-01T10:00:00.25Z" msg=text',
    'I20260301 10:00:00.250000 12 main.cc:1] text',
    '1772359200.25 text',
    '{"level":30,"time":1772359200250}',
    '{"ts":1772359200.25}',
    '{"__REALTIME_TIMESTAMP":"1772359200250000"}',
    '{"log":"2020-01-01 00:00:00","time":"2026-03-01T10:00:00.25Z"}',
  ])('reads %j', (text) => {
    expect(firstTimestamp(text)).toEqual({ milliseconds: 1772359200250, hasYear: true });
  });

  it('reads syslog and glog, which have no year', () => {
    const syslog = firstTimestamp('Mar  1 10:00:00 host db[12]: text');
    expect(syslog?.hasYear).toBe(false);
    expect(firstTimestamp('I0301 10:00:00.000000 12 main.go:1] text')).toEqual(syslog);
  });

  it.each([
    '{"at":"n1","kind":"propose","value":"2026-03-01T10:00:00Z"}',
    '{"at":"n1","kind":"propose","value":{"time":1772359200}}',
    'node=n1 propose cmd="2026-03-01 10:00:00"',
  ])('does not mistake data for a timestamp: %s', (text) => {
    expect(firstTimestamp(text)).toBeUndefined();
  });
});
