/**
 * Builds the output of `paxcheck explain`: why an invariant holds, which rules it depends on, what
 * fails without each rule, and which checks support it.
 */

import { KNOWN_LENGTHS, knownCounterexample } from '../../../model/mutants/known-lengths.js';
import type { KnownLength, Mutant } from '../../../model/mutants/mutant.js';
import { MUTANTS } from '../../../model/mutants/mutants.js';
import {
  DERIVATION,
  LEVELS,
  RULES_BEHIND,
  type DerivationStep,
} from '../../../model/properties/derivation.js';
import { PROPERTIES } from '../../../model/properties/invariants.js';
import type { PropertyDescription } from '../../../model/properties/properties.js';
import { CONSENSUS_INVARIANTS } from '../../../model/refinement/consensus.js';
import { VOTING_INVARIANTS } from '../../../model/refinement/voting.js';
import { ruleNamed } from '../../../model/rules/rules.js';
import { plural } from '../../base/base.js';
import { obligationsOf } from '../../prove/obligations.js';
import { systemNamed } from '../../prove/system/variants.js';

/** A rule that an invariant depends on. */
export interface SupportingRule {
  readonly id: string;
  readonly sentence: string;
  /**
   * Among the mutants that omit this rule, the one with the shortest known counterexample to
   * agreement or validity.
   */
  readonly shortestMutant?: { readonly mutant: Mutant; readonly run: KnownLength };
}

export interface TopicExplanation extends PropertyDescription {
  readonly kind: 'step' | 'property' | 'level';
  readonly implies?: string;
  readonly rules: readonly SupportingRule[];
  /** The IDs of the proof obligations in `paxcheck prove` that support the explained topic. */
  readonly obligations: readonly string[];
  /**
   * The names of the properties, checked by `paxcheck explore`, that support the explained topic.
   */
  readonly checkedProperties: readonly string[];
  /**
   * The invariants of the explained topic if it is a level of the refinement hierarchy, such as
   * Consensus or Voting. The list is empty for other topics.
   */
  readonly invariants: readonly PropertyDescription[];
}

const INVARIANTS_OF_LEVEL: Readonly<Record<string, readonly PropertyDescription[]>> = {
  Consensus: CONSENSUS_INVARIANTS,
  Voting: VOTING_INVARIANTS,
};

/** The bounds within which the model checker verified all properties of the reference protocol. */
const VERIFIED_BOUNDS = KNOWN_LENGTHS.find(({ id }) => id === 'H9');

function supportingRule(id: string): SupportingRule {
  const runs = MUTANTS.filter(({ rule }) => rule === id).flatMap((mutant) => {
    const run = knownCounterexample(mutant.id);
    return run === undefined ? [] : [{ mutant, run }];
  });
  const [shortestMutant] = runs.sort((a, b) => a.run.length! - b.run.length!);
  return {
    id,
    sentence: ruleNamed(id).sentence,
    ...(shortestMutant !== undefined && { shortestMutant }),
  };
}

/**
 * Returns the IDs of the proof obligations that establish any of the given properties. For
 * invariant P2c of "Paxos Made Simple", it returns the obligations which show that a leader
 * proposes only values that are safe at its ballot.
 */
function findObligationIds(properties: readonly string[], name: string): string[] {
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

const explainStep = (step: DerivationStep): TopicExplanation => ({
  ...step,
  kind: 'step',
  rules: step.needs.map(supportingRule),
  obligations: findObligationIds([step.name], step.name),
  checkedProperties: step.properties,
  invariants: [],
});

const explainProperty = (property: PropertyDescription): TopicExplanation => ({
  name: property.name,
  formula: property.formula,
  sentence: property.sentence,
  source: property.source,
  kind: 'property',
  rules: RULES_BEHIND[property.name]!.map(supportingRule),
  obligations: findObligationIds([property.name], property.name),
  checkedProperties: [property.name],
  invariants: [],
});

/**
 * Returns the IDs of the proof obligations for one specification in the refinement hierarchy, such
 * as Voting. They show that it refines the next more abstract specification or, for the most
 * abstract one, that its invariant is inductive.
 */
const obligationsOfLevel = (level: string): string[] =>
  obligationsOf(systemNamed(undefined, 'majority'))
    .filter(
      ({ system, kind }) =>
        system.id === (level === 'Synod' ? 'reference' : level) &&
        kind === (system.refinement === undefined ? 'consecution' : 'refinement'),
    )
    .map(({ id }) => id);

const explainLevel = (level: PropertyDescription): TopicExplanation => ({
  ...level,
  kind: 'level',
  rules: [],
  obligations: obligationsOfLevel(level.name),
  checkedProperties: [],
  invariants: INVARIANTS_OF_LEVEL[level.name] ?? PROPERTIES,
});

/**
 * Lists all topics of `paxcheck explain`: the refinement levels, the derivation steps of "Paxos
 * Made Simple", and the properties.
 */
export const listExplainTopics = (): readonly (PropertyDescription & {
  readonly kind: TopicExplanation['kind'];
})[] => [
  ...LEVELS.map((level) => ({ ...level, kind: 'level' as const })),
  ...DERIVATION.map((step) => ({ ...step, kind: 'step' as const })),
  ...PROPERTIES.map((property) => ({ ...property, kind: 'property' as const })),
];

/** Returns the explanation of a topic, ignoring case, or undefined for an unknown name. */
export function explainTopic(name: string): TopicExplanation | undefined {
  // Reports name rules with hyphens, so `promise-kept` finds the invariant PromiseKept.
  const hasName = (candidate: PropertyDescription): boolean =>
    candidate.name.toLowerCase() === name.toLowerCase().replaceAll('-', '');
  const [step, property, level] = [
    DERIVATION.find(hasName),
    PROPERTIES.find(hasName),
    LEVELS.find(hasName),
  ];
  return step
    ? explainStep(step)
    : property
      ? explainProperty(property)
      : level
        ? explainLevel(level)
        : undefined;
}

function ruleLines({ id, sentence, shortestMutant }: SupportingRule): string[] {
  const impact =
    shortestMutant === undefined
      ? 'No built-in mutant violates agreement by omitting only this rule.'
      : `Mutant ${shortestMutant.mutant.id} omits this rule and violates ` +
        `${shortestMutant.run.property ?? 'Agreement'} after ` +
        `${plural(shortestMutant.run.length!, 'step')} (` +
        `${plural(shortestMutant.run.acceptors, 'acceptor')}, ` +
        `${plural(shortestMutant.run.ballots, 'ballot')}). Bug: ${shortestMutant.mutant.title}`;
  return [`  ${id}: ${sentence}`, `    ${impact}`];
}

function supportLines(
  { obligations, checkedProperties: properties, name, kind }: TopicExplanation,
  isVerbose: boolean,
): string[] {
  const isInvariant = properties.some(
    (property) =>
      PROPERTIES.find((candidate) => candidate.name === property)?.kind !== 'possibility',
  );
  return [
    ...(obligations.length === 0
      ? []
      : [
          `  paxcheck prove    ${plural(obligations.length, 'proof obligation')} ` +
            `for any number of acceptors, ballots and values${isVerbose ? ':' : ' (see --verbose)'}`,
          ...(isVerbose ? obligations.map((id) => `    ${id}`) : []),
        ]),
    ...(kind === 'level' && name !== 'Consensus'
      ? ['  npm run tla       checks the same refinement with TLC on small clusters']
      : []),
    ...(VERIFIED_BOUNDS === undefined || properties.length === 0
      ? []
      : [
          '  paxcheck explore  checks ' +
            `${properties.join(', ')}${isInvariant ? ' in every state' : ''} with ` +
            `${plural(VERIFIED_BOUNDS.acceptors, 'acceptor')}, ` +
            `${plural(VERIFIED_BOUNDS.ballots, 'ballot')} and ` +
            plural(VERIFIED_BOUNDS.values, 'value') +
            (name === 'P2c' ? ' (consequences of P2c)' : ''),
        ]),
  ];
}

/** Formats an explanation as lines of text. */
export function describeTopicExplanation(
  explanation: TopicExplanation,
  isVerbose = false,
): string[] {
  return [
    `${explanation.name}: ${explanation.sentence}`,
    '',
    `  formula  ${explanation.formula}`,
    `  source   ${explanation.source}`,
    ...(explanation.implies === undefined ? [] : [`  implies  ${explanation.implies}`]),
    ...(explanation.invariants.length === 0
      ? []
      : [
          '',
          'Invariants:',
          ...explanation.invariants.map(({ name, sentence }) => `  ${name}: ${sentence}`),
        ]),
    ...(explanation.rules.length === 0
      ? []
      : ['', 'Depends on these rules:', ...explanation.rules.flatMap(ruleLines)]),
    ...(explanation.obligations.length + explanation.checkedProperties.length === 0
      ? []
      : ['', 'Verified by:', ...supportLines(explanation, isVerbose)]),
  ];
}

/** Returns an explanation in the `paxcheck-explanation` JSON format. */
export const topicExplanationJson = (explanation: TopicExplanation): object => ({
  format: 'paxcheck-explanation',
  version: 1,
  name: explanation.name,
  kind: explanation.kind,
  formula: explanation.formula,
  sentence: explanation.sentence,
  source: explanation.source,
  ...(explanation.implies !== undefined && { implies: explanation.implies }),
  rules: explanation.rules.map(({ id, sentence, shortestMutant }) => ({
    id,
    sentence,
    ...(shortestMutant && {
      mutant: shortestMutant.mutant.id,
      length: shortestMutant.run.length,
      acceptors: shortestMutant.run.acceptors,
      ballots: shortestMutant.run.ballots,
      values: shortestMutant.run.values,
    }),
  })),
  obligations: explanation.obligations,
  explored: explanation.checkedProperties,
  invariants: explanation.invariants.map(({ name }) => name),
});
