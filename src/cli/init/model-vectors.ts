/** Loads and checks a user's model for `vectors --module` and `init --vectors --module`. */

import { basename } from 'node:path';
import { count, LimitError, plural } from '../../base/base.js';
import { formatCommand } from '../../base/shell.js';
import { nodeHeap } from '../../engine/general/heap.nodejs.js';
import { ModelError } from '../../engine/general/model-error.js';
import type { ProtocolSearchResult } from '../../engine/general/protocol.js';
import { toPrintable } from '../../trace/parse/show.js';
import {
  type ModelVectors,
  type NodeVectors,
  generateModelVectors,
} from '../../vectors/model/model-vectors.js';
import { caseCountOf, modelVectorsReadme, percent } from '../../vectors/model/readme.js';
import { serializeVectorFile } from '../../vectors/table/serialize.js';
import { runInterruptibly, withSearchLimits } from '../explore/search-limits.js';
import { withUserModel } from '../explore/user-model.js';
import { printError } from '../terminal/print.js';
import { vectorSpecTexts } from '../terminal/shipped.js';

export interface ModelVectorRequest {
  readonly param: readonly string[];
  readonly seed?: number | undefined;
  readonly maxSize?: number | undefined;
}

export interface ModelVectorFiles {
  /** The text of each file, by its path in the folder of vectors. */
  readonly texts: Map<string, string>;
  /** The groups that have a file. */
  readonly roles: string[];
  readonly nodes: readonly NodeVectors[];
  /** Says for each node what its file covers, or why it has none. */
  readonly summaryLines: readonly string[];
}

/** An infinite model ends here, after about a minute, instead of filling the memory. */
const MAX_STATES = 20_000_000;

export const moduleArguments = (file: string, param: readonly string[]): string =>
  formatCommand(['--module', file, ...param.flatMap((assignment) => ['--param', assignment])]);

/** The command names no folder, so that the README is the same on every machine. */
const repeatCommand = (file: string, { param, seed, maxSize }: ModelVectorRequest): string =>
  [
    `paxcheck vectors ${moduleArguments(basename(file), param)}`,
    ...(seed === undefined ? [] : [`--seed ${seed}`]),
    ...(maxSize === undefined ? [] : [`--max-size ${maxSize / 2 ** 10}K`]),
    '--out FOLDER',
  ].join(' ');

function requireSafeModel(
  file: string,
  param: readonly string[],
  { properties, limit, distinct }: ProtocolSearchResult<unknown, unknown>,
): void {
  const explore = `paxcheck explore ${moduleArguments(file, param)}`;
  const failed = properties.filter(({ holds }) => holds === false);
  const violated =
    failed.find(({ kind }) => kind === 'state' || kind === 'step') ??
    failed.find(({ kind }) => kind === 'recoverable');
  if (violated !== undefined)
    throw new ModelError(
      'UNSAFE_MODEL',
      toPrintable(
        `${file} ${violated.kind === 'recoverable' ? 'can get stuck' : 'is unsafe'}: ${violated.name} is violated after ` +
          `${plural(violated.run!.transitions.length, 'step')}. No vectors were written.`,
      ),
      toPrintable(`Fix the model first. To see the counterexample, run: ${explore}`),
    );
  if (limit !== null)
    throw new LimitError(
      'SEARCH_INCOMPLETE',
      toPrintable(
        `The search of ${file} stopped after ${count(distinct)} states (limit: ${limit}). No vectors were written.`,
      ),
      'Vectors need a complete search. Give the model smaller bounds.',
    );
  for (const { name } of failed)
    printError(toPrintable(`paxcheck: No run satisfies ${name}. For details, run: ${explore}`));
}

function describeNode(vectors: NodeVectors): string {
  const { node, file, transitions, coveredTransitions, largerCases } = vectors;
  if (file === undefined) return `${node}: no file, because the model lets this node stay silent`;
  const runs = largerCases > 0 ? `${plural(largerCases, 'random run')} at larger bounds, and ` : '';
  const cases = runs + plural(caseCountOf(vectors) - largerCases, 'case');
  if (coveredTransitions === transitions)
    return `${node}: ${cases} for all ${plural(transitions, 'transition')}`;
  const share = percent(coveredTransitions / transitions);
  return `${node}: ${cases} for a sample of ${share} of ${count(transitions)} transitions; vectors --max-size sets the limit`;
}

const generate = (
  file: string,
  { param, seed, maxSize }: ModelVectorRequest,
): Promise<ModelVectors<unknown, unknown>> =>
  withUserModel(file, param, async (protocol, params, onFailure) => {
    const { result } = await withSearchLimits({ maxStates: MAX_STATES }, (limits, progressLine) => {
      const onProgress = (node: string): void => {
        progressLine.update(() => toPrintable(`Generating the cases of ${node}`));
        if (limits.interrupted() !== null)
          throw new LimitError(
            'INTERRUPTED',
            'Interrupted. No vectors were written.',
            'Run the command again.',
          );
      };
      const search = { ...limits, heap: nodeHeap, onFailure };
      return runInterruptibly(
        generateModelVectors(protocol, { seed, maxBytes: maxSize, params, search, onProgress }),
      );
    });
    return result;
  });

/** Throws ModelError if the model is unsafe or cannot be checked, and LimitError if it is too large. */
export async function modelVectorFiles(
  file: string,
  request: ModelVectorRequest,
): Promise<ModelVectorFiles> {
  const { search, nodes } = await generate(file, request);
  requireSafeModel(file, request.param, search);
  const tested = nodes.filter((node) => node.file !== undefined);
  if (tested.length === 0)
    throw new ModelError(
      'NOTHING_TO_OBSERVE',
      toPrintable(`No node of ${file} ever has to send a message, so vectors would test nothing.`),
      'Let the nodes announce their results in messages.',
    );
  const states = search.distinct;
  const readme = modelVectorsReadme({ command: repeatCommand(file, request), states, nodes });
  const texts = new Map([['README.md', readme], ...vectorSpecTexts()]);
  for (const node of tested) texts.set(`${node.file!.id}.json`, serializeVectorFile(node.file!));
  const roles = [...new Set(tested.map(({ group }) => group))];
  return { texts, roles, nodes, summaryLines: nodes.map(describeNode).map(toPrintable) };
}
