/**
 * Checks that no finished mutant, property or rule lacks its generated files, documentation or
 * examples. A failure names the command to run or the file to edit.
 */

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { storedTraces } from '../src/testing/stored.nodejs.js';
import { ruleEntries } from '../src/trace-generator/rule-entries.js';
import { smallestBounds } from './mutants/known-lengths.js';
import type { Mutant } from './mutants/mutant.js';
import { MUTANTS } from './mutants/mutants.js';
import { RULES_BEHIND } from './properties/derivation.js';
import { PROPERTIES } from './properties/invariants.js';
import type { Property } from './properties/properties.js';
import { type Rule, RULES } from './rules/rules.js';

const readSpec = (name: string): string =>
  readFileSync(new URL(`../spec/${name}`, import.meta.url), 'utf8');
const invariants = readSpec('invariants.md');
const synod = readSpec('synod.md');
const examples = new Set(ruleEntries().map(({ id }) => id));
const traces = new Set(storedTraces().map(({ id }) => id));

/** A requirement: whether it is met, and the instruction to show if it is not. */
type Requirement = readonly [isMet: boolean, instruction: string];

const ruleSection = (id: string): string =>
  synod
    .split(/^### /m)
    .find((section) => section.startsWith('S') && section.includes(`\`${id}\`\n`)) ?? '';

const mutantRequirements = ({ id, breaks }: Mutant): Requirement[] => [
  [smallestBounds(id) !== undefined, 'model/mutants/measured.ts: run "npm run generate"'],
  [
    breaks === 'nothing' || breaks === 'progress' || traces.has(`mutant-${id}`),
    'traces/: run "npm run generate"',
  ],
];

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
  [traces.has(`rule-${id}-kept`), 'traces/: run "npm run generate"'],
];

/** Returns the instructions for the unmet requirements. */
const unmetInstructions = (requirements: readonly Requirement[]): string[] =>
  requirements.filter(([isMet]) => !isMet).map(([, instruction]) => instruction);

describe(
  'every non-draft entry is fully documented (add what the ' +
    'failure names, or wrap the entry in draft(...))',
  () => {
    it.each(MUTANTS.map((mutant) => [mutant.id, mutant] as const))(
      'mutant %s has its bounds and its trace',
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
  },
);
