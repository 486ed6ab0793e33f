/**
 * Checks that every finished mutant, property and rule appears in the documentation, the proofs and
 * the recorded results. A failure names the file to edit.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { ruleEntries } from '../src/trace-generator/rule-entries.js';
import { storedTraces } from '../src/testing/stored.nodejs.js';
import { hasFormulas } from '../src/prove/system/variants.js';
import { synodOverrides } from '../src/tools/tla/mutants.js';
import { draft } from './draft.js';
import { smallestBounds } from './mutants/known-lengths.js';
import type { Mutant } from './mutants/mutant.js';
import { MUTANTS } from './mutants/mutants.js';
import { RULES_BEHIND } from './properties/derivation.js';
import { PROPERTIES } from './properties/invariants.js';
import type { Property } from './properties/properties.js';
import type { Rule } from './rules/rules.js';
import { RULES } from './rules/rules.js';

const readSpec = (name: string): string =>
  readFileSync(new URL(`../spec/${name}`, import.meta.url), 'utf8');
const [bugs, invariants, synod] = ['../docs/reference/bugs.md', 'invariants.md', 'synod.md'].map(
  readSpec,
) as [string, string, string];
const { proofs, searches } = JSON.parse(readSpec('results.json')) as Record<
  'proofs' | 'searches',
  { id?: string }[]
>;
const { rows: tlcResults } = JSON.parse(readSpec('tla/results.json')) as {
  rows: { name: string }[];
};
const [operators, examples, traces] = [
  synodOverrides(),
  new Set(ruleEntries().map(({ id }) => id)),
  new Set(storedTraces().map(({ id }) => id)),
];

/** A requirement: whether it is met, and the instruction to show if it is not. */
type Requirement = readonly [isMet: boolean, instruction: string];

const ruleSection = (id: string): string =>
  synod
    .split(/^### /m)
    .find((section) => section.startsWith('S') && section.includes(`\`${id}\`\n`)) ?? '';

function mutantRequirements({ id, title, role, rule, breaks, machine }: Mutant): Requirement[] {
  const isBug = role !== 'legitimate';
  const hasModule = role !== 'quorum' && id !== 'H9';
  const driveColumn = machine !== undefined && isBug ? ' `drive` |' : '';
  return [
    [
      smallestBounds(id) !== undefined,
      `model/mutants/known-lengths.ts, in SMALLEST, OTHER_PROPERTIES or SAFE: ['${id}', ` +
        'acceptors, ballots, values, length] of the smallest cluster in which "npm start -- ' +
        `explore --mutant ${id}" finds a counterexample; the length is null in SAFE`,
    ],
    [
      bugs.includes(`\n| ${id} | ${title} |`),
      `docs/reference/bugs.md, in the table of its role: | ${id} | ${title} | ` +
        `${rule === undefined ? '-' : `\`${rule}\``} |${driveColumn}`,
    ],
    [
      rule === undefined || new RegExp(`^- Mutants: .*\\b${id}\\b`, 'm').test(ruleSection(rule)),
      `spec/synod.md, under "Mutants" of ${rule}: ${id}`,
    ],
    [
      !isBug || new RegExp(`^- First to fail: .*\\b${id}\\b`, 'm').test(invariants),
      'spec/invariants.md, under "First to fail" of the property that "npm start ' +
        `-- explore --mutant ${id}" reports as violated first: ${id}`,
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
      'traces/: run "npm run traces" after adding the row to known-lengths.ts',
    ],
    [
      proofs.some((proof) => proof.id === id) && searches.some((search) => search.id === id),
      'spec/results.json: run "npm run results -- --record"',
    ],
    [
      id === 'H9' || tlcResults.some(({ name }) => name.startsWith(`${id} (`)),
      `spec/tla/results.json: run "npm run tla -- --tlc tla2tools.jar --only ${id} --record", then "npm run results"`,
    ],
  ];
}

const propertyRequirements = ({ name }: Property): Requirement[] => [
  [
    invariants.includes(`\n## ${name}\n`),
    `spec/invariants.md: a section "## ${name}" with its sentence, its formula, and ` +
      'the list that the others have; in the order of PROPERTIES',
  ],
  [
    name in RULES_BEHIND,
    `model/properties/derivation.ts, in RULES_BEHIND: ${name}: ['id of each rule that it rests on']`,
  ],
];

const ruleRequirements = ({ id }: Rule): Requirement[] => [
  [
    ruleSection(id) !== '',
    `spec/synod.md: a section "### S<next number> \`${id}\`" with its sentence, and the list that the others have`,
  ],
  [
    examples.has(`rule-${id}-kept`) && examples.has(`rule-${id}-broken`),
    `src/trace-generator/rule-examples.ts: { rule: '${id}', keeps: [events], breaks: ` +
      '[events], line: the violating line, verdict, because }',
  ],
  [traces.has(`rule-${id}-kept`), 'traces/: run "npm run traces"'],
];

/** Returns the instructions for the unmet requirements. */
const unmetInstructions = (requirements: readonly Requirement[]): string[] =>
  requirements.filter(([isMet]) => !isMet).map(([, instruction]) => instruction);

describe(
  'every non-draft entry is fully documented (add what the ' +
    'failure names, or wrap the entry in draft(...))',
  () => {
    it.each(MUTANTS.map((mutant) => [mutant.id, mutant] as const))(
      'mutant %s is documented, proved and recorded',
      (_id, mutant) => {
        expect(unmetInstructions(mutantRequirements(mutant))).toEqual([]);
      },
    );

    it.each(PROPERTIES.map((property) => [property.name, property] as const))(
      'property %s is documented and derived from rules',
      (_name, property) => {
        expect(unmetInstructions(propertyRequirements(property))).toEqual([]);
      },
    );

    it.each(RULES.map((rule) => [rule.id, rule] as const))(
      'rule %s is documented and has example traces',
      (_id, rule) => {
        expect(unmetInstructions(ruleRequirements(rule))).toEqual([]);
      },
    );

    it('lists every file to edit for a new mutant', () => {
      const newMutant: Mutant = draft({
        id: 'A99',
        role: 'acceptor',
        title: 'new',
        breaks: 'agreement',
        rule: 'promise-kept',
      });
      const files = unmetInstructions(mutantRequirements(newMutant)).map(
        (instruction) => /^[\w./-]+/.exec(instruction)![0],
      );
      expect(files).toEqual([
        'model/mutants/known-lengths.ts',
        'docs/reference/bugs.md',
        'spec/synod.md',
        'spec/invariants.md',
        'src/prove/system/variants-acceptor.ts',
        'spec/tla/AcceptorMutants.tla',
        'traces/',
        'spec/results.json',
        'spec/tla/results.json',
      ]);
    });
  },
);
