import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { ruleEntries } from '../src/corpus/rule-entries.js';
import { storedTraces } from '../src/corpus/stored-node.js';
import { hasFormulas } from '../src/prove/system/variants.js';
import { replacedOperators } from '../src/tools/tla/mutants.js';
import { draft } from './draft.js';
import { smallestBounds } from './mutants/known-lengths.js';
import type { Mutant } from './mutants/mutant.js';
import { MUTANTS } from './mutants/mutants.js';
import { RULES_BEHIND } from './properties/derivation.js';
import { PROPERTIES } from './properties/invariants.js';
import type { Property } from './properties/properties.js';
import type { Rule } from './rules/rules.js';
import { RULES } from './rules/rules.js';

const read = (name: string): string =>
  readFileSync(new URL(`../spec/${name}`, import.meta.url), 'utf8');
const [bugs, invariants, synod] = ['bugs.md', 'invariants.md', 'synod.md'].map(read) as [
  string,
  string,
  string,
];
const { proofs, searches } = JSON.parse(read('results.json')) as Record<
  'proofs' | 'searches',
  { id?: string }[]
>;
const { rows: answers } = JSON.parse(read('tla/results.json')) as { rows: { name: string }[] };
const [operators, examples, traces] = [
  replacedOperators(),
  new Set(ruleEntries().map(({ id }) => id)),
  new Set(storedTraces().map(({ id }) => id)),
];

/** What must be there, and what to write where if it is not. */
type Need = readonly [isThere: boolean, write: string];

const ruleSection = (id: string): string =>
  synod
    .split(/^### /m)
    .find((section) => section.startsWith('S') && section.includes(`\`${id}\`\n`)) ?? '';

function ofMutant({ id, title, role, rule, breaks, machine }: Mutant): Need[] {
  const isWrong = role !== 'legitimate';
  const hasModule = role !== 'quorum' && id !== 'H9';
  const drive = machine !== undefined && isWrong ? ' `drive` |' : '';
  return [
    [
      smallestBounds(id) !== undefined,
      `model/mutants/known-lengths.ts, in SMALLEST or SAFE: ['${id}', acceptors, ballots, values, length] of the smallest cluster in which "npm start -- explore --mutant ${id}" finds a run, and its length`,
    ],
    [
      bugs.includes(`\n| ${id} | ${title} |`),
      `spec/bugs.md, in the table of its role: | ${id} | ${title} | ${rule === undefined ? '-' : `\`${rule}\``} |${drive}`,
    ],
    [
      rule === undefined || new RegExp(`^- Mutants: .*\\b${id}\\b`, 'm').test(ruleSection(rule)),
      `spec/synod.md, under "Mutants" of ${rule}: ${id}`,
    ],
    [
      !isWrong || new RegExp(`^- First to fail: .*\\b${id}\\b`, 'm').test(invariants),
      `spec/invariants.md, under "First to fail" of the property that "npm start -- explore --mutant ${id}" finds broken first: ${id}`,
    ],
    [
      hasFormulas(id),
      `src/prove/system/variants-acceptor.ts or variants-leader.ts: ${id}: { what it changes, as formulas }`,
    ],
    [
      !hasModule || operators.has(id),
      `spec/tla/AcceptorMutants.tla or one beside it: ${id}_Operator(...) == what stands for Operator of Synod.tla`,
    ],
    [
      breaks === 'nothing' || breaks === 'progress' || traces.has(`mutant-${id}`),
      'traces/: run "npm run traces"',
    ],
    [
      proofs.some((proof) => proof.id === id) && searches.some((search) => search.id === id),
      'spec/results.json: run "npm run results -- --record"',
    ],
    [
      id === 'H9' || answers.some(({ name }) => name.startsWith(`${id} (`)),
      `spec/tla/results.json: run "npm run tla -- --tlc tla2tools.jar --only ${id} --record", then "npm run results"`,
    ],
  ];
}

const ofProperty = ({ name }: Property): Need[] => [
  [
    invariants.includes(`\n## ${name}\n`),
    `spec/invariants.md: a section "## ${name}" with its sentence, its formula, and the list that the others have; in the order of PROPERTIES`,
  ],
  [
    name in RULES_BEHIND,
    `model/properties/derivation.ts, in RULES_BEHIND: ${name}: ['id of each rule that it rests on']`,
  ],
];

const ofRule = ({ id }: Rule): Need[] => [
  [
    ruleSection(id) !== '',
    `spec/synod.md: a section "### S<next number> \`${id}\`" with its sentence, and the list that the others have`,
  ],
  [
    examples.has(`rule-${id}-kept`) && examples.has(`rule-${id}-broken`),
    `src/corpus/rule-examples.ts: { rule: '${id}', keeps: [a log], breaks: [a log], line: the wrong one, verdict, because }`,
  ],
  [traces.has(`rule-${id}-kept`), 'traces/: run "npm run traces"'],
];

/** What is not there. */
const missing = (needs: readonly Need[]): string[] =>
  needs.filter(([isThere]) => !isThere).map(([, write]) => write);

describe('what is finished lacks nothing (write what is named here, or put draft(...) around it)', () => {
  it.each(MUTANTS.map((mutant) => [mutant.id, mutant] as const))('mutant %s', (_id, mutant) => {
    expect(missing(ofMutant(mutant))).toEqual([]);
  });

  it.each(PROPERTIES.map((property) => [property.name, property] as const))(
    'property %s',
    (_name, property) => {
      expect(missing(ofProperty(property))).toEqual([]);
    },
  );

  it.each(RULES.map((rule) => [rule.id, rule] as const))('rule %s', (_id, rule) => {
    expect(missing(ofRule(rule))).toEqual([]);
  });

  it('and whoever lacks something is told each file', () => {
    const fresh: Mutant = draft({
      id: 'A99',
      role: 'acceptor',
      title: 'new',
      breaks: 'agreement',
      rule: 'promise-kept',
    });
    const files = missing(ofMutant(fresh)).map((write) => /^[\w./-]+/.exec(write)![0]);
    expect(files).toEqual([
      'model/mutants/known-lengths.ts',
      'spec/bugs.md',
      'spec/synod.md',
      'spec/invariants.md',
      'src/prove/system/variants-acceptor.ts',
      'spec/tla/AcceptorMutants.tla',
      'traces/',
      'spec/results.json',
      'spec/tla/results.json',
    ]);
  });
});
