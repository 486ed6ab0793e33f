/** `paxcheck check --module`: checks recorded runs against the user's node model. */

import { basename } from 'node:path';
import { clusterBehind } from '../../../../model/nodes/node-protocol.js';
import type { Protocol } from '../../../../model/protocol.js';
import { plural } from '../../../base/base.js';
import { formatCommand } from '../../../base/shell.js';
import { UsageError } from '../../../base/usage-error.js';
import { type Limits, limitOf } from '../../../check/evidence/limits.js';
import { checkModelTrace } from '../../../check/node-model/check.js';
import type { ModelEvent } from '../../../check/node-model/types.js';
import { isHeapFull } from '../../../engine/general/heap.nodejs.js';
import { isFile } from '../../../inputs/paths.js';
import { toInputFailure } from '../../../inputs/sources.js';
import { type CheckedModelRun, describeModelRun } from '../../../report/check/model-report.js';
import { addHash, hashOfParts, hashOfText } from '../../../trace/files/hashes.js';
import { TraceError } from '../../../trace/parse/errors.js';
import { showText } from '../../../trace/parse/show.js';
import { NODE_MODEL_HINT } from '../../../web/playback/model-file.js';
import { loadConvertEvent, withUserModel } from '../../explore/user-model.js';
import type { ProgressLine } from '../../terminal/progress.js';
import { VERSION } from '../../terminal/version.js';
import type { CheckTask } from '../check-file.js';
import { type RunOutcome, toReadFileEntry } from '../run.js';
import { isInShard } from '../shard.js';
import { asConvertEvent } from './convert-event.js';
import type { ModelVocabulary } from './dialect.js';
import { type ModelLog, type RecordedRun, findRuns } from './find-runs.js';
import { type ModelText, readModelText } from './model-source.js';
import { WideIntegers } from './wide-integers.js';

export interface ModuleOptions {
  readonly module: string;
  readonly param?: readonly string[] | undefined;
  readonly limit?: Limits | undefined;
  readonly strict?: boolean | undefined;
}

interface UserNodeModel extends ModuleOptions, ModelVocabulary {
  readonly protocol: Protocol<unknown, unknown>;
  readonly params: CheckedModelRun['params'];
  readonly source: ModelText;
}

export const withNodeModel = <T>(
  options: ModuleOptions,
  use: (model: UserNodeModel) => Promise<T>,
): Promise<T> =>
  withUserModel(options.module, options.param ?? [], async (protocol, params) => {
    const cluster = clusterBehind(protocol);
    if (cluster === undefined)
      throw new UsageError(
        `Cannot check traces against ${showText(options.module)}, which is not a node model.`,
        NODE_MODEL_HINT,
      );
    return use({
      ...options,
      protocol,
      params,
      source: readModelText(options.module),
      convertEvent: asConvertEvent(await loadConvertEvent(options.module)),
      nodeNames: cluster.nodes.map(({ name }) => name),
      stepNames: cluster.nodes.flatMap(({ steps = {} }) => Object.keys(steps)),
      mayHaveTextState: cluster.nodes.some(({ initial }) => typeof (initial ?? '') === 'string'),
    });
  });

const filesOf = (run: RecordedRun) => run.flatMap(({ files }) => files);

/** `merge` counts each hash once, and the same files can get another verdict from another model. */
async function hashOfRun(run: RecordedRun, { module, params }: UserNodeModel): Promise<string> {
  const parts = [];
  for (const file of filesOf(run)) {
    const identity = [basename(module), params, file.node, await file.hashContent()];
    parts.push({ sha256: hashOfText(JSON.stringify(identity)) });
  }
  return hashOfParts(parts);
}

export async function checkRecordedRun(
  run: RecordedRun,
  model: UserNodeModel,
  progress: ProgressLine,
): Promise<CheckedModelRun> {
  const files = filesOf(run).map(({ file }) => file);
  const id = run[0]!.files[0].header?.id;
  const name =
    id ??
    (files.length === 1 ? files[0]! : `${files[0]!} and ${plural(files.length - 1, 'more file')}`);
  const wideIntegers = new WideIntegers(model.source);
  async function* batchesOf(log: ModelLog): AsyncGenerator<ModelEvent[]> {
    for (const file of log.files)
      for await (const batch of file.events(file !== log.files.at(-1))) {
        for (const event of batch) wideIntegers.adopt(event);
        yield batch;
      }
  }
  const sources = run.map((log) => ({
    ...log.files[0].header,
    node: log.nodes.size === 1 ? [...log.nodes][0] : undefined,
    batches: batchesOf(log),
  }));
  const { module, params, protocol, limit } = model;
  try {
    const result = await checkModelTrace(protocol, sources, {
      maxCandidates: limitOf(limit, 'candidates'),
      isStrict: model.strict,
      isHeapFull,
      onProgress: (events, calls) =>
        progress.update(
          () =>
            `${plural(events, 'event')} read, ${plural(calls, 'handler call')}; checking ${showText(name)}`,
        ),
    });
    wideIntegers.assertExact(result.mismatch);
    return { name, id, files, module, params, result };
  } catch (error) {
    wideIntegers.assertExact(undefined);
    throw error;
  } finally {
    progress.clear();
  }
}

function webCommandFor(
  paths: readonly string[],
  { module, param = [], limit, strict }: ModuleOptions,
): string {
  const words = [
    ...['paxcheck', 'web', '--open', '--module', module],
    ...param.flatMap((assignment) => ['--param', assignment]),
    ...(limit?.candidates === undefined ? [] : ['--limit', `candidates=${limit.candidates}`]),
    ...(strict === true ? ['--strict'] : []),
    ...paths,
  ];
  return formatCommand(words);
}

/** Any other error is the model's, and ends the command. */
function asInputFailure(error: unknown): RunOutcome {
  if (error instanceof TraceError) return toInputFailure(error);
  throw error;
}

export async function* modelOutcomes(
  paths: readonly string[],
  model: UserNodeModel,
  { shard, format, width }: CheckTask,
  progress: ProgressLine,
): AsyncGenerator<RunOutcome> {
  const found = await findRuns(paths, model).catch(asInputFailure);
  if ('kind' in found) {
    yield found;
    return;
  }
  const { runs, skipped } = found;
  // Hashing costs another pass over the files, and only sharding and JSON output use it.
  const needsHashes = shard !== null || format === 'json';
  for (const run of runs) {
    try {
      const sha256 = needsHashes ? await hashOfRun(run, model) : '0';
      const { file } = run[0]!.files[0];
      yield {
        kind: 'census',
        file,
        traceCount: 1,
        runIds: [],
        hashSum: addHash(0n, sha256),
        skippedLineCount: 0,
      };
      if (!isInShard(shard, sha256)) continue;
      const checked = await checkRecordedRun(run, model, progress);
      const webCommand = checked.files.every(isFile)
        ? webCommandFor(runs.length === 1 ? paths : checked.files, model)
        : undefined;
      const options = { webCommand, width: format === 'text' ? width : Infinity };
      yield {
        kind: 'model',
        report: describeModelRun(checked, { checker: VERSION, sha256 }, options),
      };
    } catch (error) {
      yield asInputFailure(error);
    }
  }
  const files = runs.flatMap(filesOf);
  yield {
    kind: 'inputs',
    read: files.map(({ file, skippedLineCount }) => toReadFileEntry(file, skippedLineCount)),
    skipped,
    notes: files
      .flatMap(({ cutNote, ignoredNote }) => [ignoredNote, cutNote])
      .filter((note) => note !== undefined),
  };
}
