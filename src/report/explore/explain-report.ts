/** Why an invariant holds: the step of the paper or the property, the rules it rests on, what happens without each, and which checks support it. */
import { CONSENSUS_INVARIANTS } from '../../../model/refinement/consensus.js';
import { DERIVATION, LEVELS, RULES_BEHIND } from '../../../model/properties/derivation.js';
import type { Step } from '../../../model/properties/derivation.js';
import { PROPERTIES } from '../../../model/properties/invariants.js';
import { KNOWN_LENGTHS, knownRun } from '../../../model/mutants/known-lengths.js';
import type { KnownLength } from '../../../model/mutants/known-lengths.js';
import type { Mutant } from '../../../model/mutants/mutant.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import type { Described } from '../../../model/properties/properties.js';
import { ruleNamed } from '../../../model/rules/rules.js';
import { VOTING_INVARIANTS } from '../../../model/refinement/voting.js';
import { plural } from '../../base/base.js';
import { obligationsOf } from '../../prove/obligations.js';
import { systemNamed } from '../../prove/system/variants.js';

/** A rule, and what the shortest run without it costs. */
export interface RuleBehind {
  readonly id: string;
  readonly sentence: string;
  /** The mutant without the rule that loses agreement or validity soonest, with the length. */
  readonly without?: { readonly mutant: Mutant; readonly run: KnownLength };
}

export interface Explained extends Described {
  readonly kind: 'step' | 'property' | 'level';
  readonly implies?: string;
  readonly rules: readonly RuleBehind[];
  /** Ids of obligations of `paxcheck prove`. */
  readonly obligations: readonly string[];
  /** Properties that `paxcheck explore` looks at. */
  readonly explored: readonly string[];
  /** Of a level: its own invariants. */
  readonly invariants: readonly Described[];
}

const INVARIANTS_OF_LEVEL: Readonly<Record<string, readonly Described[]>> = {
  Consensus: CONSENSUS_INVARIANTS,
  Voting: VOTING_INVARIANTS,
};

/** The bounds in which all properties of the reference were seen to hold. */
const explored = KNOWN_LENGTHS.find(({ id }) => id === 'H9');

function ruleBehind(id: string): RuleBehind {
  const runs = MUTANTS.filter(({ rule }) => rule === id).flatMap((mutant) => {
    const run = knownRun(mutant.id);
    return run === undefined ? [] : [{ mutant, run }];
  });
  const [without] = runs.sort((one, other) => one.run.length! - other.run.length!);
  return { id, sentence: ruleNamed(id).sentence, ...(without !== undefined && { without }) };
}

/** Obligations whose clause is one of these properties, or part of it. P2c is what a leader's move must establish. */
function obligationsFor(properties: readonly string[], name: string): string[] {
  return obligationsOf(systemNamed(undefined, 'majority'))
    .filter(
      ({ clause, move }) =>
        clause !== null &&
        (name === 'P2c'
          ? clause.name === 'SafeAt' && move?.kind === 'accept'
          : properties.includes(clause.property ?? '')),
    )
    .map(({ id }) => id);
}

const ofStep = (step: Step): Explained => ({
  ...step,
  kind: 'step',
  rules: step.needs.map(ruleBehind),
  obligations: obligationsFor([step.name], step.name),
  explored: step.properties,
  invariants: [],
});

const ofProperty = (property: Described): Explained => ({
  name: property.name,
  formula: property.formula,
  sentence: property.sentence,
  source: property.source,
  kind: 'property',
  rules: RULES_BEHIND[property.name]!.map(ruleBehind),
  obligations: obligationsFor([property.name], property.name),
  explored: [property.name],
  invariants: [],
});

/** That the level refines the one above; of the highest, that its own step keeps what it says. */
const obligationsOfLevel = (level: string): string[] =>
  obligationsOf(systemNamed(undefined, 'majority'))
    .filter(
      ({ system, kind }) =>
        system.id === (level === 'Synod' ? 'reference' : level) &&
        kind === (system.refines === undefined ? 'consecution' : 'refinement'),
    )
    .map(({ id }) => id);

const ofLevel = (level: Described): Explained => ({
  ...level,
  kind: 'level',
  rules: [],
  obligations: obligationsOfLevel(level.name),
  explored: [],
  invariants: INVARIANTS_OF_LEVEL[level.name] ?? PROPERTIES,
});

/** Everything that can be explained: the levels, the steps of the paper, the properties. */
export const explainable = (): readonly (Described & { readonly kind: Explained['kind'] })[] => [
  ...LEVELS.map((level) => ({ ...level, kind: 'level' as const })),
  ...DERIVATION.map((step) => ({ ...step, kind: 'step' as const })),
  ...PROPERTIES.map((property) => ({ ...property, kind: 'property' as const })),
];

/** Undefined if there is nothing of that name. Upper and lower case are the same. */
export function explained(name: string): Explained | undefined {
  const isIt = (one: Described): boolean => one.name.toLowerCase() === name.toLowerCase();
  const [step, property, level] = [DERIVATION.find(isIt), PROPERTIES.find(isIt), LEVELS.find(isIt)];
  return step ? ofStep(step) : property ? ofProperty(property) : level ? ofLevel(level) : undefined;
}

function ruleLines({ id, sentence, without }: RuleBehind): string[] {
  const cost =
    without === undefined
      ? 'no mutant of the catalogue breaks agreement for want of it alone'
      : `without it (${without.mutant.id}: ${without.mutant.title}) ${without.run.property ?? 'Agreement'} is lost after ${plural(without.run.length!, 'action')}, in ${plural(without.run.acceptors, 'acceptor')} and ${plural(without.run.ballots, 'ballot')}`;
  return [`  ${id}: ${sentence}`, `    ${cost}`];
}

function supportLines({ obligations, explored: properties, name, kind }: Explained): string[] {
  const isInvariant = properties.some(
    (property) => PROPERTIES.find((one) => one.name === property)?.kind !== 'possibility',
  );
  return [
    ...(obligations.length === 0
      ? []
      : [
          `  paxcheck prove    ${plural(obligations.length, 'obligation')}, for any number of acceptors, ballots and values:`,
          ...shorten(obligations).map((id) => `    ${id}`),
        ]),
    ...(kind === 'level' && name !== 'Consensus'
      ? ['  npm run tla       the same by TLC, in small clusters: spec/results.md']
      : []),
    ...(explored === undefined || properties.length === 0
      ? []
      : [
          `  paxcheck explore  ${properties.join(', ')}${isInvariant ? ' in all states' : ''} of ${plural(explored.acceptors, 'acceptor')}, ${plural(explored.ballots, 'ballot')} and ${plural(explored.values, 'value')}${name === 'P2c' ? ', as what follows from it' : ''}`,
        ]),
  ];
}

const MANY = 8;

const shorten = (ids: readonly string[]): string[] =>
  ids.length <= MANY
    ? [...ids]
    : [...ids.slice(0, MANY), `and ${ids.length - MANY} more (--json lists all)`];

/** The explanation as lines. */
export function describeExplained(it: Explained): string[] {
  return [
    `${it.name}: ${it.sentence}`,
    '',
    `  formula  ${it.formula}`,
    `  source   ${it.source}`,
    ...(it.implies === undefined ? [] : [`  implies  ${it.implies}`]),
    ...(it.invariants.length === 0
      ? []
      : [
          '',
          'Its invariants:',
          ...it.invariants.map(({ name, sentence }) => `  ${name}: ${sentence}`),
        ]),
    ...(it.rules.length === 0 ? [] : ['', 'Rests on:', ...it.rules.flatMap(ruleLines)]),
    ...(it.obligations.length + it.explored.length === 0
      ? []
      : ['', 'Supported by:', ...supportLines(it)]),
  ];
}

/** One JSON object. */
export const explainedJson = (it: Explained): object => ({
  format: 'paxcheck-explanation',
  version: 1,
  name: it.name,
  kind: it.kind,
  formula: it.formula,
  sentence: it.sentence,
  source: it.source,
  ...(it.implies !== undefined && { implies: it.implies }),
  rules: it.rules.map(({ id, sentence, without }) => ({
    id,
    sentence,
    ...(without && {
      mutant: without.mutant.id,
      length: without.run.length,
      acceptors: without.run.acceptors,
      ballots: without.run.ballots,
      values: without.run.values,
    }),
  })),
  obligations: it.obligations,
  explored: it.explored,
  invariants: it.invariants.map(({ name }) => name),
});
