/**
 * `paxcheck explain`: explains why an invariant holds, and what goes wrong when a protocol rule
 * that it depends on is removed.
 */
import { Command } from '@commander-js/extra-typings';
import { PROPERTIES } from '../../../model/properties/invariants.js';
import { synodWith } from '../../../model/mutants/mutant.js';
import { explore } from '../../engine/engine.js';
import type { TopicExplanation, SupportingRule } from '../../report/explore/explain-report.js';
import {
  describeTopicExplanation,
  listExplainTopics,
  explainTopic,
  topicExplanationJson,
} from '../../report/explore/explain-report.js';
import { describeViolation } from '../../report/explore/explore-text.js';
import { EXIT } from '../terminal/exit-code.js';
import { UsageError } from '../terminal/usage-error.js';

const EXAMPLES = `
Examples:
  paxcheck explain               everything that can be explained
  paxcheck explain SafeAt        formula, source, the rules behind it, the checks that support it
  paxcheck explain P2b           a step of the derivation in "Paxos Made Simple"
  paxcheck explain P1a --run     with the shortest run that breaks it without each rule, searched for now
  paxcheck explain Voting        a level of refinement
  paxcheck explain SafeAt --json`;

const SECTION_TITLES = {
  level: 'Levels of refinement',
  step: 'Steps of the derivation in "Paxos Made Simple"',
  property: 'Properties',
} as const;

function listLines(): string[] {
  const topics = listExplainTopics();
  const width = Math.max(...topics.map(({ name }) => name.length));
  return (['level', 'step', 'property'] as const).flatMap((kind, index) => [
    ...(index === 0 ? [] : ['']),
    `${SECTION_TITLES[kind]}:`,
    ...topics
      .filter((topic) => topic.kind === kind)
      .map(({ name, sentence }) => `  ${name.padEnd(width)}  ${sentence}`),
  ]);
}

/** Model-checks a mutant that violates the given rule, and formats the shortest counterexample. */
function counterexampleLines(
  { checkedProperties }: TopicExplanation,
  { id, shortestMutant }: SupportingRule,
): string[] {
  if (shortestMutant === undefined) return [];
  const { mutant, run } = shortestMutant;
  const properties = PROPERTIES.filter(
    ({ name, kind }) =>
      kind !== 'possibility' &&
      (checkedProperties.includes(name) || name === 'Agreement' || name === 'Validity'),
  );
  const protocol = synodWith(mutant, run.acceptors, run.ballots, run.values);
  const { properties: results } = explore(protocol, { properties });
  const violatedProperties = results
    .filter((result) => result.run !== undefined)
    .sort(
      (result, otherResult) =>
        Number(checkedProperties.includes(otherResult.name)) -
        Number(checkedProperties.includes(result.name)),
    );
  const firstViolation = violatedProperties[0];
  return [
    '',
    `Without ${id} (${mutant.id}):`,
    ...(firstViolation === undefined
      ? ['  nothing breaks within the bounds']
      : describeViolation({ protocol }, firstViolation).map((line) => `  ${line}`)),
  ];
}

export const explainCommand = () =>
  new Command('explain')
    .description(
      'Say why an invariant holds: formula, source, the rules it rests on, ' +
        'what it costs to drop them, which checks support it.',
    )
    .argument(
      '[invariant]',
      'a property, a step of the paper (P1 to P2c), or a level (Consensus, Voting, Synod); without it, the list',
    )
    .option('--run', 'search for the shortest run without each rule, and show it')
    .option('--json', 'one JSON object on stdout')
    .addHelpText('after', EXAMPLES)
    .action((name, options) => {
      process.exitCode = EXIT.conforms;
      if (name === undefined) {
        const topicSummaries = listExplainTopics().map(({ name: topicName, kind, sentence }) => ({
          name: topicName,
          kind,
          sentence,
        }));
        console.log(
          options.json
            ? JSON.stringify({
                format: 'paxcheck-explanations',
                version: 1,
                explanations: topicSummaries,
              })
            : listLines().join('\n'),
        );
        return;
      }
      const explanation = explainTopic(name);
      if (explanation === undefined)
        throw new UsageError(
          `there is nothing called ${name} to explain`,
          `one of ${listExplainTopics()
            .map((topic) => topic.name)
            .join(' ')}`,
        );
      console.log(
        options.json
          ? JSON.stringify(topicExplanationJson(explanation))
          : [
              ...describeTopicExplanation(explanation),
              ...(options.run
                ? explanation.rules.flatMap((rule) => counterexampleLines(explanation, rule))
                : []),
            ].join('\n'),
      );
    });
