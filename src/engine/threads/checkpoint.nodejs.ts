/**
 * Saves a search as it was when its current level began, and restores it. Each partition writes its
 * states to its own file. When all have finished, a new manifest atomically replaces the old one,
 * and only then are older files deleted. So a killed process leaves one complete checkpoint or none.
 * Every file has a checksum.
 */

import { createHash } from 'node:crypto';
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { endianness } from 'node:os';
import { join } from 'node:path';
import {
  type Output,
  createOutput,
  jsonKind,
  namesInFolder,
  outputIn,
  removeIfOurs,
  requireReplaceable,
} from '../../base/output.js';
import type { Partition } from '../paxos/bfs/partition.js';
import type { SearchFinding, Search } from '../paxos/bfs/search.js';
import type { ModelConfig } from '../paxos/model-config.js';
import { copyWithTag } from '../paxos/space/layout.js';
import { CheckpointError } from './errors.js';

const FORMAT = 'paxcheck-checkpoint';
const VERSION = 1;
const MANIFEST = 'checkpoint.json';
const MANIFEST_DRAFT = 'checkpoint.json.new';
const STATES_FILE = /^states-\d+-\d+\.bin$/;
/** Begins a file of states. */
const STATES_MARK = 'paxcheck-states\n';
const CHUNK_BYTES = 1 << 20;

/**
 * Describes the checkpoint file that one search partition wrote. The property names are stored in
 * the checkpoint's manifest, so they must not change.
 */
export interface SavedPartition {
  readonly kind: 'saved';
  readonly serial: number;
  readonly file: string;
  /** The length of the file's mark. Files of 0.10.0 and earlier have none. */
  readonly markBytes?: number;
  readonly states: number;
  /**
   * The number of states in each breadth-first level. If the search stores its states level by
   * level, the file is also in level order.
   */
  readonly levels: readonly number[];
  readonly sha256: string;
  readonly counts: readonly number[];
  readonly degrees: readonly number[];
}

export interface Checkpoint {
  /** The model configuration that the search ran with. */
  readonly recipe: ModelConfig;
  readonly serial: number;
  readonly words: number;
  readonly byteOrder: string;
  /** The number of new states in each breadth-first level. The last level has not been expanded. */
  readonly levels: readonly number[];
  readonly findings: readonly {
    readonly property: string;
    readonly length: number;
    readonly key: readonly number[];
  }[];
  readonly files: readonly Omit<SavedPartition, 'kind' | 'serial'>[];
  /** Set once the search has ended without reaching a limit. Another search may then replace it. */
  readonly isFinished?: true;
}

const damagedError = (dir: string, problem: string): CheckpointError =>
  new CheckpointError(
    'DAMAGED',
    `The checkpoint in ${dir} is damaged: ${problem}.`,
    'Run the command without --resume to start again, or pass another folder to --checkpoint.',
  );

const MANIFEST_KIND = jsonKind('a checkpoint of "paxcheck explore"', FORMAT);

const manifestOutput = (dir: string, name: string): Output =>
  outputIn('--checkpoint', dir, name, MANIFEST_KIND);

/** A file without a mark is known by its checksum in `earlier`. */
const statesOutput = (dir: string, name: string, earlier: Checkpoint | null = null): Output =>
  outputIn('--checkpoint', dir, name, {
    description: 'marked as the states of "paxcheck explore"',
    matchesStart: (text, path) =>
      text.startsWith(STATES_MARK) ||
      earlier?.files.some(({ file, sha256 }) => file === name && sha256 === hashFile(path)) ===
        true,
  });

/** Returns the files in the folder that a search would replace or delete. */
export function checkpointOutputs(dir: string): Output[] {
  const earlier = readUsableManifest(dir);
  return [
    ...[MANIFEST, MANIFEST_DRAFT].map((name) => manifestOutput(dir, name)),
    ...namesInFolder(dir, STATES_FILE).map((name) => statesOutput(dir, name, earlier)),
  ];
}

/**
 * Creates the checkpoint folder and checks that it is writable, so that a long search does not fail
 * to save later. Throws CheckpointError.
 */
export function prepareCheckpointFolder(dir: string): void {
  try {
    // The folder is created non-recursively, because a recursive mkdir under /proc may never return.
    if (!existsSync(dir)) mkdirSync(dir);
    if (!statSync(dir).isDirectory()) throw Object.assign(new Error(), { code: 'ENOTDIR' });
    accessSync(dir, constants.W_OK);
  } catch (error) {
    throw new CheckpointError(
      'NOT_WRITABLE',
      `Cannot write to the folder ${dir} (${(error as NodeJS.ErrnoException).code}).`,
      'Pass --checkpoint a writable folder whose parent exists.',
    );
  }
}

/**
 * Writes one search thread's states to a file, each with its breadth-first level. File system
 * errors propagate.
 */
export function writePartition(
  dir: string,
  serial: number,
  id: number,
  { partition, levels: completeLevels, tallyBeforeLevel }: Search,
): SavedPartition {
  const file = `states-${serial}-${id}.bin`;
  const descriptor = createOutput(statesOutput(dir, file));
  const hash = createHash('sha256').update(STATES_MARK);
  const buffer = new Uint32Array(CHUNK_BYTES / 4);
  const levels: number[] = [];
  let [usedWords, states] = [0, 0];
  const flush = (): void => {
    const bytes = new Uint8Array(buffer.buffer, 0, usedWords * 4);
    hash.update(bytes);
    for (let offset = 0; offset < bytes.length;) offset += writeSync(descriptor, bytes, offset);
    usedWords = 0;
  };
  try {
    writeFileSync(descriptor, STATES_MARK);
    partition.forEachRetained((keys, offset, tag) => {
      if (tag > completeLevels.length) return;
      if (usedWords + partition.wordsPerState > buffer.length) flush();
      copyWithTag(keys, offset, buffer, usedWords, partition.wordsPerState, tag);
      usedWords += partition.wordsPerState;
      states++;
      levels[tag - 1] = (levels[tag - 1] ?? 0) + 1;
    });
    flush();
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
  return {
    kind: 'saved',
    serial,
    file,
    markBytes: STATES_MARK.length,
    states,
    levels: Array.from(levels, (count?: number) => count ?? 0),
    sha256: hash.digest('hex'),
    counts: [...tallyBeforeLevel.counts],
    degrees: [...tallyBeforeLevel.degrees],
  };
}

/** Atomically replaces the manifest, then deletes the state files that it no longer needs. */
export function writeManifest(
  dir: string,
  config: ModelConfig,
  { levels, findings }: Pick<Search, 'levels' | 'findings'>,
  savedPartitions: readonly SavedPartition[],
  words: number,
): void {
  const checkpoint: Checkpoint = {
    recipe: config,
    serial: savedPartitions[0]!.serial,
    words,
    byteOrder: endianness(),
    levels,
    findings: findings.map(({ property, length, key }) => ({ property, length, key: [...key] })),
    files: savedPartitions.map(({ kind: _, serial: __, ...file }) => file),
  };
  const earlier = readUsableManifest(dir);
  replaceManifest(dir, checkpoint);
  const currentFiles = new Set(checkpoint.files.map(({ file }) => file));
  for (const file of namesInFolder(dir, STATES_FILE))
    if (!currentFiles.has(file) && serialOf(file) <= checkpoint.serial)
      removeIfOurs(statesOutput(dir, file, earlier));
}

function replaceManifest(dir: string, checkpoint: Checkpoint): void {
  const manifest = manifestOutput(dir, MANIFEST);
  const draft = manifestOutput(dir, MANIFEST_DRAFT);
  const descriptor = createOutput(draft);
  try {
    writeFileSync(
      descriptor,
      JSON.stringify({
        format: FORMAT,
        version: VERSION,
        sha256: checksum(checkpoint),
        checkpoint,
      }),
    );
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
  requireReplaceable(manifest);
  renameSync(draft.file, manifest.file);
}

/** Records that the search in the folder has ended, if it saved anything. */
export function markFinished(dir: string): void {
  const checkpoint = readUsableManifest(dir);
  if (checkpoint !== null) replaceManifest(dir, { ...checkpoint, isFinished: true });
}

/** Returns null if the folder has no manifest from which a search could resume. */
export function readUsableManifest(dir: string): Checkpoint | null {
  try {
    return parseManifest(dir, readFileSync(join(dir, MANIFEST), 'utf8'));
  } catch {
    return null;
  }
}

const serialOf = (file: string): number => Number(file.split('-')[1]);
const checksum = (data: unknown): string =>
  createHash('sha256').update(JSON.stringify(data)).digest('hex');

/**
 * Reads the checkpoint in the folder and verifies all its files. Returns null if the folder has no
 * checkpoint. Throws CheckpointError if the checkpoint is damaged or incompatible.
 */
export function readCheckpoint(dir: string): Checkpoint | null {
  let text: string;
  try {
    text = readFileSync(join(dir, MANIFEST), 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw damagedError(
      dir,
      `${MANIFEST} cannot be read (${(error as NodeJS.ErrnoException).code})`,
    );
  }
  const checkpoint = parseManifest(dir, text);
  for (const { file, markBytes = 0, states, sha256 } of checkpoint.files)
    verifyFile(dir, file, markBytes + states * checkpoint.words * 4, sha256);
  return checkpoint;
}

function parseManifest(dir: string, text: string): Checkpoint {
  let data: { format?: unknown; version?: unknown; sha256?: unknown; checkpoint?: unknown } | null;
  try {
    data = JSON.parse(text) as typeof data;
  } catch {
    throw damagedError(dir, `${MANIFEST} is not JSON`);
  }
  if (data?.format !== FORMAT) throw damagedError(dir, `${MANIFEST} is not a paxcheck checkpoint`);
  if (data.version !== VERSION)
    throw new CheckpointError(
      'OTHER_SEARCH',
      `The checkpoint in ${dir} has version ${String(data.version)}, but this paxcheck reads version ${VERSION}.`,
      'Resume with the paxcheck version that wrote the checkpoint, or run without --resume.',
    );
  if (data.checkpoint === undefined || checksum(data.checkpoint) !== data.sha256)
    throw damagedError(dir, `the checksum of ${MANIFEST} is wrong`);
  const checkpoint = data.checkpoint as Checkpoint;
  if (checkpoint.byteOrder !== endianness())
    throw new CheckpointError(
      'OTHER_SEARCH',
      `The checkpoint in ${dir} comes from a machine with a different byte order.`,
      'Resume on the original machine, or run without --resume.',
    );
  return checkpoint;
}

function verifyFile(dir: string, file: string, bytes: number, sha256: string): void {
  const path = join(dir, file);
  const size = statSync(path, { throwIfNoEntry: false })?.size;
  if (size === undefined) throw damagedError(dir, `${file} is missing`);
  if (size !== bytes) throw damagedError(dir, `${file} has ${size} bytes, expected ${bytes}`);
  if (hashFile(path) !== sha256) throw damagedError(dir, `the checksum of ${file} is wrong`);
}

function hashFile(path: string): string {
  const hash = createHash('sha256');
  forEachChunk(path, (chunk) => hash.update(chunk));
  return hash.digest('hex');
}

/**
 * Reads `length` bytes of the file from offset `start`, and calls `visit` with each successive
 * chunk.
 */
function forEachChunk(
  path: string,
  visit: (chunk: Uint8Array<ArrayBuffer>) => void,
  start = 0,
  length = Infinity,
): void {
  const descriptor = openSync(path, 'r');
  const buffer = new Uint8Array(CHUNK_BYTES);
  try {
    for (let offset = start; offset < start + length;) {
      const bytesRead = readSync(
        descriptor,
        buffer,
        0,
        Math.min(buffer.length, start + length - offset),
        offset,
      );
      if (bytesRead === 0) return;
      visit(buffer.subarray(0, bytesRead));
      offset += bytesRead;
    }
  } finally {
    closeSync(descriptor);
  }
}

/** Loads the saved states that the partition owns. */
export function restorePartition(
  dir: string,
  { files, words, levels }: Checkpoint,
  partition: Partition,
): void {
  const lastLevel = levels.length - 1;
  const stateBytes = words * 4;
  partition.reserve(levels);
  if (!partition.levels.retainsLevels)
    for (const { file, markBytes = 0 } of files)
      restoreRange(join(dir, file), markBytes, Infinity, partition, lastLevel);
  else {
    const fileOffsets = files.map(({ markBytes = 0 }) => markBytes);
    for (let level = 0; level <= lastLevel; level++) {
      files.forEach((file, index) => {
        const length = (file.levels[level] ?? 0) * stateBytes;
        restoreRange(join(dir, file.file), fileOffsets[index]!, length, partition, lastLevel);
        fileOffsets[index]! += length;
      });
      if (level < lastLevel) partition.nextLevel();
    }
  }
  partition.nextLevel(lastLevel);
  if (partition.isFirstPartition) addTallies(partition, files);
}

/** Restores the states in a byte range of a file. A state can straddle two chunks. */
function restoreRange(
  path: string,
  start: number,
  length: number,
  partition: Partition,
  lastLevel: number,
): void {
  const { wordsPerState } = partition;
  let leftoverBytes = new Uint8Array(0);
  const restoreChunk = (chunk: Uint8Array<ArrayBuffer>): void => {
    const bytes = new Uint8Array(leftoverBytes.length + chunk.length);
    bytes.set(leftoverBytes);
    bytes.set(chunk, leftoverBytes.length);
    const completeBytes = bytes.length - (bytes.length % (wordsPerState * 4));
    const states = new Uint32Array(bytes.buffer, 0, completeBytes / 4);
    for (let offset = 0; offset < states.length; offset += wordsPerState)
      partition.restoreState(states, offset, lastLevel);
    leftoverBytes = bytes.slice(completeBytes);
  };
  forEachChunk(path, restoreChunk, start, length);
}

function addTallies(partition: Partition, files: Checkpoint['files']): void {
  for (const { counts, degrees } of files) {
    counts.forEach((count, index) => (partition.counts[index]! += count));
    degrees.forEach((count, index) => (partition.degrees[index]! += count));
  }
}

/**
 * Converts the violations and witnesses stored in the checkpoint to the form that the search uses.
 */
export const checkpointFindings = ({ findings }: Checkpoint): SearchFinding[] =>
  findings.map(({ property, length, key }) => ({ property, length, key: Uint32Array.from(key) }));
