import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { LOG_MUTANTS } from '../../../model/mutants/log-mutants.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { compareOutcomes } from './comparison.js';
import { runEngineQuery } from './engine-query.js';
import { diffGraphs, buildEngineGraph, parseDotDump, parseVariables } from './graphs.js';
import {
  MODULE_FILES,
  moduleFile,
  logOverrides,
  registerOverrides,
  synodOverrides,
} from './mutants.js';
import { formatTlcConfig } from './query.js';
import { allQueries } from './rows.js';
import { parseTlcOutput } from './tlc.js';

const overridesByMutant = synodOverrides();

describe('the mutants of spec/tla', () => {
  // A lost override fails the test of the recorded comparisons below.
  it('are all in the catalogue', () => {
    expect(MUTANTS.map(({ id }) => id)).toEqual(
      expect.arrayContaining([...overridesByMutant.keys()]),
    );
    expect(LOG_MUTANTS.map(({ id }) => id)).toEqual(
      expect.arrayContaining([...logOverrides().keys()]),
    );
  });

  it("prefer a register's own override to the single-decree one", () => {
    expect(registerOverrides().get('A9')!.operators).toEqual({
      Reported: 'Register_A9_Reported',
    });
  });

  it('override operators of Synod.tla, Register.tla or Log.tla with the same arity', () => {
    const baseModulesText = ['Synod', 'Register', 'Log']
      .map((module) => readFileSync(moduleFile(module), 'utf8'))
      .join('\n');
    const arity = (text: string, name: string): number | undefined => {
      const head = new RegExp(`^${name}(\\(([^)]*)\\))? ==`, 'm').exec(text);
      return head === null ? undefined : (head[2]?.split(',').length ?? 0);
    };
    const text = MODULE_FILES.map((file) => readFileSync(file, 'utf8')).join('\n');
    for (const { operators } of [
      ...overridesByMutant.values(),
      ...registerOverrides().values(),
      ...logOverrides().values(),
    ]) {
      for (const [operator, replacement] of Object.entries(operators))
        expect([replacement, arity(text, replacement)]).toEqual([
          replacement,
          arity(baseModulesText, operator) ?? 'no such operator',
        ]);
    }
  });

  it('get their overrides and quorum sizes in the TLC configuration', () => {
    const text = (name: string): string =>
      formatTlcConfig(
        allQueries().find((row) => row.name === name || row.name.startsWith(`${name} (`))!.query,
      );
    expect(text('A21')).toContain('\n  AfterAct <- A21_AfterAct\n');
    expect(text('A21')).toContain('Acceptor = {1}');
    expect(text('Q1')).toMatch(/Size1 = 1\n {2}Size2 = 2/);
    expect(text('Register A9')).toMatch(
      /^SPECIFICATION RegisterSpec\nINVARIANTS NoLostUpdate\nSYMMETRY AcceptorSymmetry\nCONSTANTS\n {2}Value = \{0, 1, 2, 3\}[^]* Reported <- Register_A9_Reported\n/,
    );
    expect(text('Synod (3,2,2) up to renaming')).toMatch(
      /SYMMETRY Symmetry[^]*Acceptor = \{a1, a2, a3\}/,
    );
  });
});

describe("TLC's output", () => {
  it.each([
    ['{1, 2}', [1, 2]],
    [
      '<<[promised |-> 2, vote |-> [ballot |-> 0, value |-> None]], {}>>',
      [{ promised: 2, vote: { ballot: 0, value: 'None' } }, []],
    ],
    ['(a1 :> {<<1, v1>>} @@ a2 :> {})', { a1: [[1, 'v1']], a2: [] }],
    ['-7', -7],
  ])('parses as a value: %s', (text, value) => {
    expect(parseVariables(`x = ${text}`)).toEqual({ x: value });
  });

  it.each(['{1, 2', '[a |-> ]', '1 2', '', '{1 2}', '#'])(
    'is rejected if it is not a valid value: %s',
    (text) => {
      expect(() => parseVariables(`x = ${text}`)).toThrow(SyntaxError);
    },
  );

  it('parses as a success, a violation or a failure', () => {
    expect(
      parseTlcOutput(
        'Model checking completed. No error has been found.\n23,563 states ' +
          'generated, 3,921 distinct states found, 0 states left on queue.\nThe ' +
          'depth of the complete state graph search is 17.\n',
        '',
        2,
      ),
    ).toEqual({ kind: 'holds', generated: 23563, distinct: 3921, depth: 17, seconds: 2 });
    expect(
      parseTlcOutput(
        'Error: Invariant Agreement is violated.\nState 1: <Initial predicate>\n' +
          '...\nState 2: <Prepare ...>\nState 3: <Promise ...>\n',
        '',
        2,
      ),
    ).toEqual({ kind: 'broken', invariant: 'Agreement', length: 2, seconds: 2 });
    expect(parseTlcOutput('Error: something else\n', '', 2)).toEqual({
      kind: 'failed',
      why: 'Error: something else',
    });
    expect(parseTlcOutput('', 'no java', 2)).toEqual({ kind: 'failed', why: 'no java' });
    // The search is incomplete, because states are left on the queue.
    expect(
      parseTlcOutput(
        'No error has been found.\n9 states generated, 8 distinct states found, 1 states left ' +
          'on queue.\nThe depth of the complete state graph search is 3.\n',
        '',
        2,
      ).kind,
    ).toBe('failed');
  });
});

describe('comparing results', () => {
  const engineResult = { kind: 'holds', distinct: 25, depth: 9 } as const;
  it.each([
    [{ kind: 'holds', distinct: 25, generated: 82, depth: 9, seconds: 1 }, true],
    [{ kind: 'holds', distinct: 24, generated: 82, depth: 9, seconds: 1 }, false],
    [{ kind: 'holds', distinct: 25, generated: 82, depth: 8, seconds: 1 }, false],
    [{ kind: 'broken', invariant: 'Agreement', length: 8, seconds: 1 }, false],
    [{ kind: 'failed', why: 'no memory' }, false],
    [{ kind: 'not finished', seconds: 120 }, null],
  ] as const)('requires the same states and depth, given TLC result %j', (tlc, agrees) => {
    expect(compareOutcomes('x', engineResult, tlc).agrees).toBe(agrees);
  });

  it('requires the same invariant and length for counterexamples', () => {
    const violation = { kind: 'broken', invariant: 'Agreement', length: 8 } as const;
    expect(compareOutcomes('x', violation, { ...violation, seconds: 1 }).agrees).toBe(true);
    expect(compareOutcomes('x', violation, { ...violation, length: 9, seconds: 1 }).agrees).toBe(
      false,
    );
    expect(
      compareOutcomes('x', violation, { ...violation, invariant: 'Validity', seconds: 1 }).agrees,
    ).toBe(false);
  });
});

describe('state graphs (A=1 B=1 V=1)', () => {
  const idleAcceptorLabel =
    '/\\\\ memory = <<[promised |-> 0, vote |-> [ballot |-> 0, value |-> None]]>>\\n/\\\\ ' +
    'promises = {}\\n/\\\\ accepts = {}\\n/\\\\ votes = {}\\n/\\\\ nacks = {}\\n/\\\\ prepares ' +
    '= ';
  const dump =
    `strict digraph DiskGraph {\n1 [label="${idleAcceptorLabel}{}",style = filled]\n1 -> 1 ` +
    `[label="Crash"];\n1 -> -2 [label="Prepare"];\n-2 [label="${idleAcceptorLabel}{1}"];\n}`;

  it('are parsed from a dump, without self-loops', () => {
    const { states, edges } = parseDotDump(dump);
    expect([states.size, edges.size]).toEqual([2, 1]);
    const engineResult = buildEngineGraph({ acceptors: 1, ballots: 1, values: 1 });
    expect(
      [...states].every((state) => engineResult.states.has(state)) &&
        [...edges].every((edge) => engineResult.edges.has(edge)),
    ).toBe(true);
  });

  it('differ if one lacks a state or an edge', () => {
    const engineResult = buildEngineGraph({ acceptors: 1, ballots: 1, values: 1 });
    expect(diffGraphs(engineResult, engineResult)).toEqual([]);
    const [state] = [...engineResult.states];
    const [edge] = [...engineResult.edges];
    expect(
      diffGraphs(engineResult, {
        ...engineResult,
        states: new Set([...engineResult.states].slice(1)),
      }),
    ).toEqual([`only ours: ${state}`]);
    expect(
      diffGraphs(
        { ...engineResult, edges: new Set([...engineResult.edges].slice(1)) },
        engineResult,
      ),
    ).toEqual([`only TLC: ${edge}`]);
  });
});

describe('the recorded comparisons (spec/tla/results.json)', () => {
  const recordedComparisons = JSON.parse(
    readFileSync(new URL('../../../spec/tla/results.json', import.meta.url), 'utf8'),
  ) as {
    rows: {
      name: string;
      agrees: boolean | null;
      tlc?: {
        kind: string;
        distinct?: number;
        depth?: number;
        invariant?: string;
        length?: number;
      };
    }[];
  };
  const queriesByName = new Map(allQueries().map((row) => [row.name, row]));

  it('cover every query and show no difference', () => {
    expect(recordedComparisons.rows.map(({ name }) => name)).toEqual([...queriesByName.keys()]);
    expect(recordedComparisons.rows.filter(({ agrees }) => agrees === false)).toEqual([]);
    expect(recordedComparisons.rows.filter(({ agrees }) => agrees === true).length).toBeGreaterThan(
      60,
    );
  });

  it.each(
    recordedComparisons.rows
      .filter(
        ({ tlc }) =>
          tlc !== undefined &&
          tlc.kind !== 'not finished' &&
          (process.env.PAXCHECK_SLOW !== undefined ||
            ((tlc.distinct ?? 0) < 5_000 && (tlc.length ?? 0) < 10)),
      )
      .map((row) => [row.name, row] as const),
  )('match the current engine: %s', { tags: 'long' }, (name, { tlc }) => {
    expect(tlc).toMatchObject(runEngineQuery(queriesByName.get(name)!.query));
  });
});
