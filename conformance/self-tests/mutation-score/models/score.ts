/** Scores the vectors of a node model on mechanical mutants of the model's own handlers. */

import assert from 'node:assert/strict';
import { randomSequence } from '../../../../src/base/random.js';
import { runToCompletion } from '../../../../src/engine/search-limits.js';
import { nodeProtocol } from '../../../../src/model.js';
import { generateModelVectors } from '../../../../src/vectors/model/model-vectors.js';
import { type VectorFile, run } from '../../../vectors/typescript/runner.js';
import type { SourceMutant } from '../source/mutants.js';
import { type AnyNodeModel, type ClusterGraph, clusterGraphOf, within } from './cluster-graph.js';
import { HandlerError, NodeMachine } from './node-machine.js';
import { type Comparison, compareWithModel } from './reference.js';
import { type ModelSource, type ModelSubject, mutateModel } from './subjects.js';

export interface TestedMutant extends SourceMutant {
  /** The reference's result. An `invalid` mutant does not load. */
  readonly outcome: Comparison['outcome'] | 'invalid';
  /** For a mutant that differs: the node, its inputs and its wrong answer. */
  readonly witness?: string;
  readonly isRejected: boolean;
}

export interface ModelScore extends ModelSubject {
  readonly stateCount: number;
  readonly caseCount: number;
  readonly mutantCount: number;
  readonly testedMutants: readonly TestedMutant[];
}

const TARGET_SHARE = 0.95;
/** The seeds of an implementation's choices. A mutant gets only the first, as in one test run. */
const CHOICE_SEEDS = [1, 2, 3];

/** The reference knows only the bounded graph, so the vectors must test exactly that graph. */
function withBoundsAsRules(model: AnyNodeModel): AnyNodeModel {
  const nodes = { ...model.nodes };
  for (const [name, group] of Object.entries(model.nodes)) {
    const steps = { ...group.steps };
    // A copy of the context would read its inbox.
    for (const [stepName, step] of Object.entries(steps))
      steps[stepName] = (state, context) =>
        step(state, Object.create(context, { within: { value: within } }) as typeof context);
    nodes[name] = { ...group, steps };
  }
  return { ...model, nodes };
}

/** Returns the file of each node that has one, as a runner would read it from disk. */
export function vectorFilesOf(model: AnyNodeModel): Map<string, VectorFile> {
  const { nodes } = runToCompletion(
    generateModelVectors(nodeProtocol(withBoundsAsRules(model)), {}),
  );
  return new Map(
    nodes.flatMap(({ node, file }) =>
      file === undefined ? [] : [[node, JSON.parse(JSON.stringify(file)) as VectorFile] as const],
    ),
  );
}

/** Returns the text of the first failure. Replays group by group, to stop early. */
async function firstFailure(
  file: VectorFile,
  machine: NodeMachine,
  seed: number,
): Promise<string | undefined> {
  const random = randomSequence(seed);
  try {
    for (const group of file.groups) {
      const { failures } = await run({ ...file, groups: [group] }, () => machine.start(random));
      if (failures.length > 0) return failures[0]!.text;
    }
    return undefined;
  } catch (error) {
    if (error instanceof HandlerError) return error.message;
    throw error;
  }
}

class ModelJudge {
  readonly graph: ClusterGraph;
  readonly files: ReadonlyMap<string, VectorFile>;
  private readonly model: AnyNodeModel;

  constructor(
    private readonly source: ModelSource,
    private readonly subject: ModelSubject,
  ) {
    // Nothing calls `bounded` during these searches, so they would exceed its step limit.
    this.model = source.load(undefined, Infinity).exports.default(subject.params);
    this.graph = clusterGraphOf(this.model);
    this.files = vectorFilesOf(this.model);
  }

  /** Throws unless the reference and the vectors both accept the model's own handlers. */
  async checkOriginal(): Promise<void> {
    for (const machine of this.machinesOf(undefined)) {
      assert.equal(compareWithModel(this.graph, machine).outcome, 'agrees');
      const file = this.files.get(machine.node);
      if (file === undefined) continue;
      for (const seed of CHOICE_SEEDS) {
        const failure = await firstFailure(file, machine, seed);
        assert(
          failure === undefined,
          `The vectors fail the model's own handlers: ${failure ?? ''}`,
        );
      }
    }
  }

  async test(mutant: SourceMutant): Promise<TestedMutant> {
    let machines: NodeMachine[];
    try {
      machines = this.machinesOf(mutant);
    } catch {
      return { ...mutant, outcome: 'invalid', isRejected: true };
    }
    let outcome: Comparison['outcome'] = 'agrees';
    for (const machine of machines) {
      const comparison = compareWithModel(this.graph, machine);
      if (comparison.outcome === 'differs') {
        const inputs = comparison.inputs.map((input) => JSON.stringify(input));
        const witness = [`${machine.node} gets`, ...inputs, `and sends ${comparison.sent}`];
        // This node's file is the most likely to reject the mutant.
        const isRejected = await this.rejects([machine, ...machines.filter((m) => m !== machine)]);
        return { ...mutant, outcome: 'differs', witness: witness.join('\n'), isRejected };
      }
      if (outcome === 'agrees') outcome = comparison.outcome;
    }
    return { ...mutant, outcome, isRejected: await this.rejects(machines) };
  }

  private async rejects(machines: readonly NodeMachine[]): Promise<boolean> {
    for (const machine of machines) {
      const file = this.files.get(machine.node);
      if (file && (await firstFailure(file, machine, CHOICE_SEEDS[0]!)) !== undefined) return true;
    }
    return false;
  }

  /** The nodes keep their names, whatever the mutant calls them. */
  private machinesOf(mutant: SourceMutant | undefined): NodeMachine[] {
    const { exports, bounded } = this.source.load(mutant);
    const { nodes } = bounded(() => exports.default(this.subject.params));
    return Object.entries(this.model.nodes).flatMap(([group, { names }]) =>
      names.map((node) => new NodeMachine(node, nodes[group]!, bounded)),
    );
  }
}

export async function scoreModel(
  subject: ModelSubject,
  select: (mutants: readonly SourceMutant[]) => readonly SourceMutant[],
): Promise<ModelScore> {
  const source = await mutateModel(subject.name);
  const judge = new ModelJudge(source, subject);
  await judge.checkOriginal();
  const testedMutants: TestedMutant[] = [];
  for (const mutant of select(source.mutants)) testedMutants.push(await judge.test(mutant));
  const groups = [...judge.files.values()].flatMap((file) => file.groups);
  return {
    ...subject,
    stateCount: judge.graph.length,
    caseCount: groups.reduce((sum, { cases }) => sum + cases.length, 0),
    mutantCount: source.mutants.length,
    testedMutants,
  };
}

const withOutcome = ({ testedMutants }: ModelScore, wanted: TestedMutant['outcome']) =>
  testedMutants.filter(({ outcome }) => outcome === wanted);
const rejectedCount = (mutants: readonly TestedMutant[]): number =>
  mutants.filter(({ isRejected }) => isRejected).length;

/** The vectors must reject most mutants that differ, and none that agrees with the model. */
export function meetsModelTarget(score: ModelScore): boolean {
  const differing = withOutcome(score, 'differs');
  return (
    rejectedCount(differing) >= TARGET_SHARE * differing.length &&
    rejectedCount(withOutcome(score, 'agrees')) === 0
  );
}

export function describeModelScore(score: ModelScore): string[] {
  const { name, params, stateCount, caseCount, mutantCount, testedMutants } = score;
  const row = (outcome: TestedMutant['outcome'], label: string): string => {
    const mutants = withOutcome(score, outcome);
    return `  ${label}: ${mutants.length}, of which the vectors reject ${rejectedCount(mutants)}`;
  };
  const survivors = withOutcome(score, 'differs').filter(({ isRejected }) => !isRejected);
  const falseAlarms = withOutcome(score, 'agrees').filter(({ isRejected }) => isRejected);
  return [
    `${name} ${JSON.stringify(params)}: ${stateCount} states, ${caseCount} cases, ` +
      `${testedMutants.length} of ${mutantCount} mutants tested`,
    row('differs', 'differ from the model'),
    row('throws', 'only throw'),
    row('agrees', 'agree with the model'),
    row('undecided', 'have too many states to compare'),
    `  do not load: ${withOutcome(score, 'invalid').length}`,
    ...survivors.flatMap(({ id, description, witness = '' }) => [
      `  Survivor ${id}, ${description}`,
      ...witness.split('\n').map((line) => `    ${line}`),
    ]),
    ...falseAlarms.map(({ id, description }) => `  Wrongly rejected: ${id}, ${description}`),
  ];
}
