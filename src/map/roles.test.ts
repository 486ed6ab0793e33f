import { describe, expect, it } from 'vitest';
import { describeCheck } from '../report/check/check-report.js';
import { provenanceOf } from '../trace/provenance.js';
import { readMap } from './map-file.js';
import { checkLogs } from './testing/check-logs.js';

const FORMS = [
  'profile: synod',
  'profile: synod, order: total',
  'profile: multi',
  'profile: multi, order: total',
];

/** Each step is `NODES KIND BALLOT VALUE`, and all go into one log file. */
async function check(fields: string, steps: string, trust: 'log' | 'strict' = 'strict') {
  const slot = fields.includes('multi') ? ', slot: 0' : '';
  const rules = ['accept', 'accepted', 'decided'].map(
    (kind) =>
      `  - { match: ' ${kind} %{int:b} %{word:v}', events: [{ kind: ${kind}, ballot: '{b}', value: '{v}'${slot} }] }`,
  );
  const map = readMap(
    `format: paxcheck-map\nversion: 1\nheader: { ${fields}, since: 0, complete: [accept, accepted] }\n` +
      `prefix: '^%{word:at}'\nlines:\n${rules.join('\n')}`,
    'mine.yaml',
  );
  const lines = steps.split('; ').flatMap((step) => {
    const [nodes, ...rest] = step.split(' ');
    return nodes!.split(',').map((node) => `${node} ${rest.join(' ')}\n`);
  });
  const result = (await checkLogs(map, { log: lines.join('') }, trust)).get('')!;
  return { ...result, text: describeCheck(result).join(' ').replaceAll(/\s+/g, ' ') };
}

const ACCEPTORS = "quorums: { of: '^a' }";
const twoBallots = (value: string): string =>
  `p1 accept 1 x; a1,a2 accepted 1 x; p2 accept 2 ${value}; a2,a3 accepted 2 ${value}`;

describe.each(FORMS)('a map without quorums (%s)', (form) => {
  it('does not pass two values that are chosen unless the proposers count', async () => {
    const { verdict, text } = await check(form, twoBallots('y'), 'log');
    expect(verdict).toBe('inconclusive');
    expect(text).toMatch(/p1 and p2 never promised or voted.*quorums: \{ of/);
    expect((await check(`${form}, ${ACCEPTORS}`, twoBallots('y'), 'log')).verdict).toBe('unsafe');
  });

  it('blames no separate learner, unless every node is declared an acceptor', async () => {
    const run =
      'a1 accept 1 x; a1,a2 accepted 1 x; l1,l2 decided 1 x; a1 accept 2 x; a2,a3 accepted 2 x';
    const result = await check(form, run);
    expect(result).toMatchObject({ verdict: 'inconclusive', findings: [] });
    expect(provenanceOf(result.trace.header)?.unknownAcceptors).toEqual(['l1', 'l2']);
    expect((await check(`${form}, ${ACCEPTORS}`, run)).verdict).toBe('conforms');
    const declared = await check(`${form}, quorums: { kind: majority }`, run);
    expect(declared.first?.rule).toBe('decision-has-quorum');
  });

  it('doubts a listed node without events too, if another only proposes', async () => {
    const run = 'p1 accept 1 x; a1,a2 accepted 1 x; p1 accept 2 y; a2,a3 accepted 2 y';
    const { evidence } = await check(`${form}, nodes: [a1, a2, a3, p1, p2]`, run, 'log');
    expect(evidence?.gaps[0]).toMatchObject({ nodes: ['p1', 'p2'], otherwise: 'unsafe' });
  });

  it.each([
    ['x', 'conforms'],
    ['y', 'unsafe'],
  ])('keeps the verdict of both readings if an idle node learns %s', async (value, verdict) => {
    const run = `n1 accept 1 x; n1,n2 accepted 1 x; n1 decided 1 x; n3 decided 1 ${value}`;
    expect((await check(form, run)).verdict).toBe(verdict);
  });

  it('has no doubt if each node with events votes', async () => {
    const run = 'n1 accept 1 x; n1,n2 accepted 1 x; n1 decided 1 x';
    expect((await check(`${form}, nodes: [n1, n2, n3]`, run)).text).not.toContain('quorums:');
  });
});
