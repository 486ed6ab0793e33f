import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { LOG_MUTANTS } from '../../../model/mutants/log-mutants.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import { REGISTER_MUTANTS } from '../../../model/mutants/register-mutants.js';
import { compare } from './comparison.js';
import { differences, ourGraph, readDump } from './graphs.js';
import { configText } from './model.js';
import {
  MODULE_FILES,
  moduleFile,
  replacedInLogs,
  replacedInRegisters,
  replacedOperators,
} from './mutants.js';
import { answerOurs } from './ours.js';
import { rows } from './rows.js';
import { read } from './tlc.js';
import { parseTla } from './values.js';

const replaced = replacedOperators();

describe('the mutants of spec/tla', () => {
  it('are those of the catalogue, but for quorums, which are sizes, and for what is the reference', () => {
    const known = MUTANTS.filter(({ id, role }) => role !== 'quorum' && id !== 'H9').map(
      ({ id }) => id,
    );
    expect([...replaced.keys()].sort()).toEqual([...known].sort());
  });

  it('have an operator for each mutant of registers, but for quorums and the reference', () => {
    const known = REGISTER_MUTANTS.filter(({ id, role }) => role !== 'quorum' && id !== 'H9').map(
      ({ id }) => id,
    );
    expect([...replacedInRegisters().keys()].sort()).toEqual([...known].sort());
    expect(replacedInRegisters().get('A9')!.operators).toEqual({
      Reported: 'Register_A9_Reported',
    });
  });

  it('have an operator for each mutant of logs that goes wrong', () => {
    expect([...replacedInLogs().keys()]).toEqual(
      LOG_MUTANTS.filter(({ breaks }) => breaks !== 'nothing').map(({ id }) => id),
    );
  });

  it('replace operators that Synod.tla, Register.tla or Log.tla has, and take as many arguments', () => {
    const synod = ['Synod', 'Register', 'Log']
      .map((module) => readFileSync(moduleFile(module), 'utf8'))
      .join('\n');
    const arity = (text: string, name: string): number | undefined => {
      const head = new RegExp(`^${name}(\\(([^)]*)\\))? ==`, 'm').exec(text);
      return head === null ? undefined : (head[2]?.split(',').length ?? 0);
    };
    const text = MODULE_FILES.map((file) => readFileSync(file, 'utf8')).join('\n');
    for (const { operators } of [
      ...replaced.values(),
      ...replacedInRegisters().values(),
      ...replacedInLogs().values(),
    ]) {
      for (const [operator, by] of Object.entries(operators))
        expect([by, arity(text, by)]).toEqual([by, arity(synod, operator) ?? 'no such operator']);
    }
  });

  it('are asked with their operators and quorums', () => {
    const text = (name: string): string =>
      configText(
        rows().find((row) => row.name === name || row.name.startsWith(`${name} (`))!.question,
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

describe('what TLC prints', () => {
  it.each([
    ['{1, 2}', [1, 2]],
    [
      '<<[promised |-> 2, vote |-> [ballot |-> 0, value |-> None]], {}>>',
      [{ promised: 2, vote: { ballot: 0, value: 'None' } }, []],
    ],
    ['(a1 :> {<<1, v1>>} @@ a2 :> {})', { a1: [[1, 'v1']], a2: [] }],
    ['-7', -7],
  ])('is read: %s', (text, value) => {
    expect(parseTla(text)).toEqual(value);
  });

  it.each(['{1, 2', '[a |-> ]', '1 2', '', '{1 2}', '#'])('or refused: %s', (text) => {
    expect(() => parseTla(text)).toThrow(SyntaxError);
  });

  it('is an answer', () => {
    expect(
      read(
        'Model checking completed. No error has been found.\n23,563 states generated, 3,921 distinct states found, 0 states left on queue.\nThe depth of the complete state graph search is 17.\n',
        '',
        2,
      ),
    ).toEqual({ kind: 'holds', generated: 23563, distinct: 3921, depth: 17, seconds: 2 });
    expect(
      read(
        'Error: Invariant Agreement is violated.\nState 1: <Initial predicate>\n...\nState 2: <Prepare ...>\nState 3: <Promise ...>\n',
        '',
        2,
      ),
    ).toEqual({ kind: 'broken', invariant: 'Agreement', length: 2, seconds: 2 });
    expect(read('Error: something else\n', '', 2)).toEqual({
      kind: 'failed',
      why: 'Error: something else',
    });
    expect(read('', 'no java', 2)).toEqual({ kind: 'failed', why: 'no java' });
    // Not all of the space: states are left.
    expect(
      read(
        'No error has been found.\n9 states generated, 8 distinct states found, 1 states left on queue.\nThe depth of the complete state graph search is 3.\n',
        '',
        2,
      ).kind,
    ).toBe('failed');
  });
});

describe('a comparison', () => {
  const ours = { kind: 'holds', distinct: 25, depth: 9 } as const;
  it.each([
    [{ kind: 'holds', distinct: 25, generated: 82, depth: 9, seconds: 1 }, true],
    [{ kind: 'holds', distinct: 24, generated: 82, depth: 9, seconds: 1 }, false],
    [{ kind: 'holds', distinct: 25, generated: 82, depth: 8, seconds: 1 }, false],
    [{ kind: 'broken', invariant: 'Agreement', length: 8, seconds: 1 }, false],
    [{ kind: 'failed', why: 'no memory' }, false],
    [{ kind: 'not finished', seconds: 120 }, null],
  ] as const)('with %j', (tlc, agrees) => {
    expect(compare('x', ours, tlc).agrees).toBe(agrees);
  });

  it('of shortest runs asks for the invariant and the length', () => {
    const broken = { kind: 'broken', invariant: 'Agreement', length: 8 } as const;
    expect(compare('x', broken, { ...broken, seconds: 1 }).agrees).toBe(true);
    expect(compare('x', broken, { ...broken, length: 9, seconds: 1 }).agrees).toBe(false);
    expect(compare('x', broken, { ...broken, invariant: 'Validity', seconds: 1 }).agrees).toBe(
      false,
    );
  });
});

describe('graphs (A=1 B=1 V=1)', () => {
  const nobody =
    '/\\\\ memory = <<[promised |-> 0, vote |-> [ballot |-> 0, value |-> None]]>>\\n/\\\\ promises = {}\\n/\\\\ accepts = {}\\n/\\\\ votes = {}\\n/\\\\ nacks = {}\\n/\\\\ prepares = ';
  const dump = `strict digraph DiskGraph {\n1 [label="${nobody}{}",style = filled]\n1 -> 1 [label="Crash"];\n1 -> -2 [label="Prepare"];\n-2 [label="${nobody}{1}"];\n}`;

  it('are read from a dump, without steps that lead nowhere', () => {
    const { states, edges } = readDump(dump);
    expect([states.size, edges.size]).toEqual([2, 1]);
    const ours = ourGraph({ acceptors: 1, ballots: 1, values: 1 });
    expect(
      [...states].every((state) => ours.states.has(state)) &&
        [...edges].every((one) => ours.edges.has(one)),
    ).toBe(true);
  });

  it('differ where one of them lacks a state or an edge', () => {
    const ours = ourGraph({ acceptors: 1, ballots: 1, values: 1 });
    expect(differences(ours, ours)).toEqual([]);
    const [state] = [...ours.states];
    const [edge] = [...ours.edges];
    expect(differences(ours, { ...ours, states: new Set([...ours.states].slice(1)) })).toEqual([
      `only ours: ${state}`,
    ]);
    expect(differences({ ...ours, edges: new Set([...ours.edges].slice(1)) }, ours)).toEqual([
      `only TLC: ${edge}`,
    ]);
  });
});

describe('what was recorded (spec/tla/results.json)', () => {
  const recorded = JSON.parse(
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
  const byName = new Map(rows().map((row) => [row.name, row]));

  it('has every question, and no difference', () => {
    expect(recorded.rows.map(({ name }) => name)).toEqual([...byName.keys()]);
    expect(recorded.rows.filter(({ agrees }) => agrees === false)).toEqual([]);
    expect(recorded.rows.filter(({ agrees }) => agrees === true).length).toBeGreaterThan(60);
  });

  it.each(
    recorded.rows
      .filter(
        ({ tlc }) =>
          tlc !== undefined &&
          tlc.kind !== 'not finished' &&
          (process.env.PAXCHECK_SLOW !== undefined ||
            ((tlc.distinct ?? 0) < 5_000 && (tlc.length ?? 0) < 10)),
      )
      .map((row) => [row.name, row] as const),
  )('is what our engine finds: %s', (name, { tlc }) => {
    expect(tlc).toMatchObject(answerOurs(byName.get(name)!.question));
  });
});
