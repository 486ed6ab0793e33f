import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { traceIn } from '../testing/stored.nodejs.js';
import { temporaryFolder } from '../testing/temporary-folder.js';
import type { Trace } from '../trace/trace.js';
import { findSpecRefusal } from './spec-refusal.js';
import { formatTlaRecords } from './to-tla.js';
import { TRACE_CONFIG, formatTraceSpec } from './trace-spec.js';

/** Any parsed JSON value. */
type Json = ReturnType<typeof JSON.parse>;

const EXAMPLE = readFileSync(new URL('testing/one-decision.ndjson', import.meta.url), 'utf8');
const header = { ...JSON.parse(EXAMPLE.split('\n')[0]!), events: undefined };
const traceOf = (events: readonly object[], headerOverrides: object = {}): Trace =>
  traceIn(
    [{ ...header, ...headerOverrides }, ...events].map((line) => JSON.stringify(line)).join('\n'),
  );
const recordsOf = (trace: Trace): Json[] =>
  [...formatTlaRecords(trace)].map((line) => JSON.parse(line));
const corpusTrace = (id: string): Trace =>
  traceIn(readFileSync(new URL(`../../traces/${id}.ndjson`, import.meta.url), 'utf8'));

describe('TLA+ records', () => {
  it('encode the example trace', () => {
    const rows = recordsOf(traceIn(EXAMPLE)).map(
      ({ kind, at, bal, val, mbal, mval, quorum, named }) => [
        kind,
        at,
        bal,
        val,
        mbal,
        mval,
        named ? quorum : null,
      ],
    );
    expect(rows.slice(0, 7)).toEqual([
      ['propose', 'p1', -1, 1, -1, -1, null],
      ['prepare', 'p1', 1, -1, -1, -1, null],
      ['promise', 'a1', 1, -1, 0, 0, null],
      ['promise', 'a2', 1, -1, 0, 0, null],
      ['promise', 'a3', 1, -1, 0, 0, null],
      ['accept', 'p1', 1, 1, -1, -1, ['a1', 'a2']],
      ['accepted', 'a1', 1, 1, -1, -1, null],
    ]);
  });

  it('use dense ballot ranks, number values from 1, and report the highest of several votes', () => {
    const vote = (counter: number, value: unknown): object => ({ ballot: [counter, 'p1'], value });
    const trace = traceOf(
      [
        {
          at: 'a1',
          kind: 'promise',
          ballot: [70, 'a1'],
          votes: [vote(9, 'x'), vote(30, { y: null })],
        },
        { at: 'a1', kind: 'restart', promised: [70, 'p1'], votes: [] },
        { at: 'a1', kind: 'restart', promised: [] },
        { at: 'l1', kind: 'decided', value: 'x', quorum: [] },
      ],
      { ballots: { kind: 'pair' } },
    );
    expect(recordsOf(trace)).toMatchObject([
      { bal: 3, mbal: 2, mval: 2, val: -1 },
      { bal: 4, mbal: 0, mval: 0 },
      { bal: 0, mbal: -1, mval: -1 },
      { bal: -1, val: 1, quorum: [], named: true },
    ]);
    expect(recordsOf(traceOf([{ at: 'a1', kind: 'restart' }], { durable: 'none' }))).toMatchObject([
      { bal: 0, mbal: 0, mval: 0 },
    ]);
  });

  it('have the same non-null fields and types throughout the corpus, so that TLC can compare them', () => {
    for (const folder of ['accepted', 'rejected']) {
      for (const file of readdirSync(new URL(`../../traces/${folder}/`, import.meta.url))) {
        // Skip traces without logged values: `paxcheck convert` infers the omitted values before it
        // calls this exporter.
        if (file.includes('no-values')) continue;
        const trace = corpusTrace(`${folder}/${file.replace('.ndjson', '')}`);
        if (trace.header.profile !== 'synod') {
          expect(() => recordsOf(trace)).toThrow('describes classic single-decree Paxos');
          continue;
        }
        if (JSON.stringify(trace.events).includes('"chosen":true')) {
          expect(() => recordsOf(trace)).toThrow('a value reported as chosen');
          continue;
        }
        const records = recordsOf(trace);
        expect(records).toHaveLength(trace.events.length);
        for (const record of records) {
          expect(Object.keys(record)).toEqual([
            'kind',
            'at',
            'bal',
            'val',
            'mbal',
            'mval',
            'quorum',
            'named',
          ]);
          expect(
            [record.bal, record.val, record.mbal, record.mval].every(
              (number) => Number.isInteger(number) && number >= -1,
            ),
          ).toBe(true);
        }
      }
    }
  });
});

/**
 * Removes the comments from a TLA+ module and empties its string literals. Fails if a comment or
 * string is unclosed.
 */
function stripCommentsAndStrings(module: string): string {
  const strippedModule = module.replace(/\(\*[^]*?\*\)|\\\*[^\n]*|"[^"\\\n]*"/g, (part) =>
    part.startsWith('"') ? '""' : ' ',
  );
  expect(strippedModule.replaceAll('""', '')).not.toMatch(/"|\(\*|\*\)/);
  return strippedModule;
}

function isBalanced(text: string): boolean {
  const openBrackets: string[] = [];
  for (const [bracket] of text.matchAll(/<<|>>|[()[\]{}]/g)) {
    const openingBracket = { ')': '(', ']': '[', '}': '{', '>>': '<<' }[bracket];
    if (openingBracket === undefined) openBrackets.push(bracket);
    else if (openBrackets.pop() !== openingBracket) return false;
  }
  return openBrackets.length === 0;
}

describe('the generated trace specification', () => {
  it('is a well-formed module with the given name, whatever the node IDs are', () => {
    const ids = ['a"1', 'x\\y', '*)', '\n====\n', 'é', 'node1'];
    const trace = traceOf([{ at: '*)', kind: 'crash' }], {
      nodes: ids.map((id) => ({ id, roles: ['acceptor'] })),
      complete: [],
      quorums: { kind: 'sets', phase1: [ids.slice(0, 5)], phase2: [[ids[0], ids[5]], [ids[1]]] },
    });
    const module = formatTraceSpec(trace, 'MyTrace', 'my trace.ndjson');
    const text = stripCommentsAndStrings(module);
    expect(isBalanced(text)).toBe(true);
    expect(module).toMatch(/^---- MODULE MyTrace ----\n[^]*\n====\n$/);
    expect(text.match(/^====/gm)).toHaveLength(1);
    expect(module).toContain('Acceptor == {"node2", "node3", "node4", "node5", "node6", "node1"}');
    expect(module).toContain('Quorum2 == {\n  {"node2", "node1"}, \n  {"node3"}}');
    expect(recordsOf(trace)).toMatchObject([{ at: 'node4' }]);
    // The module must be pure ASCII, because not every TLA+ parser accepts other characters.
    expect(module).toMatch(/^[\n -~]*$/);
  });

  it('lists the completely logged event kinds, excluding the kinds logged by a node that lost lines', async () => {
    const loggedKinds = async (events: readonly object[]): Promise<string> =>
      /Logged == (.*)/.exec(formatTraceSpec(traceOf(events), 'T', 'f'))![1]!;
    expect(await loggedKinds([])).toBe('{"prepare", "promise", "accept", "accepted"}');
    expect(await loggedKinds([{ at: 'a1', kind: 'lost' }])).toBe('{"prepare", "accept"}');
  });

  it('describes majorities by their size', () => {
    expect(formatTraceSpec(traceIn(EXAMPLE), 'T', 'f')).toContain(
      'Quorum1 == {Q \\in SUBSET Acceptor : Cardinality(Q) = 2}',
    );
  });
});

// The class path of TLC and its community modules, which are not shipped with paxcheck.
const { TLC_CLASSPATH, JAVA = 'java' } = process.env;

describe.skipIf(TLC_CLASSPATH === undefined)('validating traces with TLC', () => {
  function runTlc(trace: Trace): string {
    const folder = temporaryFolder();
    writeFileSync(join(folder, 'trace.ndjson'), [...formatTlaRecords(trace)].join(''));
    writeFileSync(
      join(folder, 'TraceSpec.tla'),
      formatTraceSpec(trace, 'TraceSpec', 'trace.ndjson'),
    );
    writeFileSync(join(folder, 'TraceSpec.cfg'), TRACE_CONFIG);
    return spawnSync(
      JAVA,
      ['-XX:+UseSerialGC', '-cp', TLC_CLASSPATH!, 'tlc2.TLC', '-nowarning', 'TraceSpec.tla'],
      { cwd: folder, encoding: 'utf8' },
    ).stdout;
  }

  it('accepts conforming traces', () => {
    for (const id of ['accepted/run-05', 'accepted/rule-restart-remembers-kept'])
      expect(runTlc(corpusTrace(id))).toContain('No error has been found');
    expect(runTlc(traceIn(EXAMPLE))).toContain('No error has been found');
  });

  it('deadlocks at the record that violates a rule', () => {
    const { traces } = JSON.parse(
      readFileSync(new URL('../../traces/manifest.json', import.meta.url), 'utf8'),
    );
    for (const rule of [
      'promise-kept',
      'promise-reports-highest-vote',
      'accept-takes-highest-vote',
      'decision-has-quorum',
      'restart-remembers',
    ]) {
      const { file, line } = traces.find(({ id }: Json) => id === `rule-${rule}-broken`);
      const trace = corpusTrace(file.replace('.ndjson', ''));
      const output = runTlc(trace);
      expect(output).toContain('Deadlock reached');
      expect(findSpecRefusal(trace)?.index).toBe(line - 2);
      expect([rule, Number([...output.matchAll(/\/\\ line = (\d+)/g)].at(-1)![1])]).toEqual([
        rule,
        line - 1,
      ]);
    }
  });
});
