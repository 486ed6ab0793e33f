import { readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { UsageError } from '../../base/usage-error.js';
import { asLogged } from '../../check/single-decree/infer-fields.js';
import { check } from '../../check/testing/harness.js';
import { logHeader } from '../../testing/multi-paxos-simulator.js';
import { tracesIn } from '../../testing/stored.nodejs.js';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import type { Trace } from '../../trace/trace.js';
import type { TraceEvent } from '../../trace/wire/wire.js';
import { OrderFile } from './order-file.js';

let folder = '';
beforeEach(() => (folder = temporaryFolder()));
const tempFilePath = (name: string): string => join(folder, name);

const header = logHeader('ä');
const prepare = (ballot: number): TraceEvent =>
  ({
    at: 'p1',
    kind: 'prepare',
    ballot,
    i: ballot,
    loc: 'x.go:1',
    'x-more': { b: [1] },
  }) as TraceEvent;
const buildTrace = (...events: TraceEvent[]): Trace => ({
  file: 'x',
  header,
  headerLine: 1,
  events: events.map((event, line) => ({ event, line: line + 1 })),
  warnings: [],
});

function appendTrace(file: OrderFile, trace: Trace): void {
  file.begin(trace.header);
  for (const { event } of trace.events) file.event(event);
  file.end();
}

describe('the output file of --linearize', () => {
  it(
    'contains consecutive traces, each with its event count and all event fields',
    { tags: 'long' },
    () => {
      const file = new OrderFile(tempFilePath('order'));
      appendTrace(file, buildTrace(prepare(1), prepare(2)));
      file.begin(header);
      file.event(prepare(3));
      // Calling `begin` again discards the events of the unfinished trace.
      file.begin(header);
      for (let ballot = 4; ballot < 30_000; ballot++) file.event(prepare(ballot));
      file.end();
      appendTrace(file, buildTrace());
      file.save();
      const traces = tracesIn(readFileSync(tempFilePath('order')));
      expect(
        traces.map((trace) => [trace.header.events, trace.events.length, trace.header.title]),
      ).toEqual([
        [2, 2, 'ä'],
        [29_996, 29_996, 'ä'],
        [0, 0, 'ä'],
      ]);
      expect([traces[0]!.events[1]!.event, traces[1]!.events[0]!.event]).toEqual([
        prepare(2),
        prepare(4),
      ]);
      expect(readdirSync(folder)).toEqual(['order']);
    },
  );

  it('contains the events as logged, without fields that the checker inferred', () => {
    const [accept, vote] = [
      { at: 'p1', kind: 'accept', ballot: 1, value: 'x', i: 0 },
      { at: 'a1', kind: 'accepted', ballot: 1, i: 0 },
    ] as const;
    const { trace } = check({
      ...buildTrace(vote, accept),
      header: { ...header, profile: 'synod', order: 'per-node' },
    });
    const file = new OrderFile(tempFilePath('order'));
    appendTrace(file, asLogged(trace));
    file.save();
    expect(
      tracesIn(readFileSync(tempFilePath('order')))[0]!.events.map(({ event }) => event),
    ).toEqual([accept, vote]);
  });

  it('leaves an existing file unchanged until saved, and when there is nothing to save', () => {
    writeFileSync(tempFilePath('order'), 'precious');
    const file = new OrderFile(tempFilePath('order'));
    file.begin(header);
    file.event(prepare(1));
    expect(readFileSync(tempFilePath('order'), 'utf8')).toBe('precious');
    expect(() => file.save()).toThrow('There is nothing to linearize');
    file.remove();
    file.remove();
    expect([readdirSync(folder), readFileSync(tempFilePath('order'), 'utf8')]).toEqual([
      ['order'],
      'precious',
    ]);
  });

  it('keeps a file that has appeared during the check', () => {
    const file = new OrderFile(tempFilePath('order'));
    appendTrace(file, buildTrace(prepare(1)));
    writeFileSync(tempFilePath('order'), 'precious');
    expect(() => file.save()).toThrow('would replace');
    expect(readFileSync(tempFilePath('order'), 'utf8')).toBe('precious');
  });

  it('writes through a symbolic link to its target', { tags: 'needs-symlinks' }, () => {
    writeFileSync(tempFilePath('real'), '');
    symlinkSync(tempFilePath('real'), tempFilePath('link'));
    const file = new OrderFile(tempFilePath('link'));
    appendTrace(file, buildTrace(prepare(1)));
    file.save();
    expect([tracesIn(readFileSync(tempFilePath('real'))).length, readdirSync(folder)]).toEqual([
      1,
      ['link', 'real'],
    ]);
  });

  it('can be a device, which is not replaced', { tags: 'needs-dev-null' }, () => {
    const file = new OrderFile('/dev/null');
    appendTrace(file, buildTrace(prepare(1)));
    file.save();
    expect(readFileSync('/dev/null', 'utf8')).toBe('');
  });

  it('fails immediately if the path is not writable', () => {
    expect(() => new OrderFile(tempFilePath('no/such'))).toThrow(UsageError);
  });
});
