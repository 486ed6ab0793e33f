/**
 * Tells a fault that has damaged a program's state from one that has only delayed or lost a message.
 * Each test asks for something that the usual fix rules out, so that a program which has that fix is
 * not told to make it.
 */

import { type NodeAction, type RecordedStep, actingNode } from '../../../schedule/schedule.js';
import { dataOf } from '../../../schedule/segment.js';
import type { FileOperation } from '../../../trace/wire/wire.js';
import { type FileHistory, FOLDER, changesContents } from './file-history.js';

/**
 * Lists the files that a kill leaves missing, empty or half written. The step's changes begin at
 * `start`, and the kill precedes `end`. A file that the step goes on to rename is a temporary one.
 */
export function listTornFiles(
  history: FileHistory,
  start: number,
  end: number,
): [string, string][] {
  const { changes } = history;
  const done = changes.slice(0, end);
  const [before, left] = [history.treeAfter(changes.slice(0, start)), history.treeAfter(done)];
  const names = history.namesAfter(done);
  return [...history.treeAfter(changes)].flatMap(([path, whole]): [string, string][] => {
    if (whole === FOLDER || whole.length === 0) return [];
    if (!left.has(path)) return before.has(path) ? [[path, 'missing']] : [];
    if (left.get(path)!.length === 0)
      return before.get(path)?.length === 0 ? [] : [[path, 'empty']];
    const latest = done.slice(start).findLast(({ target }) => target === names.get(path));
    const next = changes.slice(end).find(({ target }) => target === names.get(path));
    const isUnfinished = latest !== undefined && changesContents(latest) && (next?.offset ?? 0) > 0;
    return isUnfinished ? [[path, 'half written']] : [];
  });
}

/** The operations on files around a pause at the program's line `at`. */
export interface Pause {
  readonly step: number;
  readonly at: string;
  readonly before: readonly FileOperation[];
  readonly meanwhile: FileOperation[];
}

const changedPathOf = ({ do: kind, path, to = path }: FileOperation): string | undefined =>
  kind === 'sync' ? undefined : to;

/**
 * Returns the file that another thread has changed while the paused one was replacing it. A thread
 * that pauses elsewhere, as before a lock, may read the file only afterwards.
 */
export function findContestedFile(
  { at, before, meanwhile }: Pause,
  resumed: readonly FileOperation[],
): string | undefined {
  // Two threads may share one temporary file.
  const latest = before.at(-1);
  const taken = meanwhile.find(({ to, path }) => to && !latest?.to && path === latest?.path);
  if (taken !== undefined) return taken.to;
  const [first] = resumed;
  if (first === undefined || (first.do !== 'rename' && (at === '' || first.at !== at)))
    return undefined;
  const own = resumed.filter(({ path }) => path === first.path);
  const path = own.find(({ to }) => to)?.to ?? own.find(({ offset }) => offset === 0)?.path;
  return path !== undefined && meanwhile.map(changedPathOf).includes(path) ? path : undefined;
}

/**
 * Two requests at one node have run into each other if it has sent two peers messages that differ
 * only in those requests' values, and so share a slot and a ballot.
 */
export function sharesBallot(
  actions: readonly NodeAction[],
  steps: readonly RecordedStep[],
  index: number,
): boolean {
  const from = actingNode(actions[index]!)!;
  const requests = actions.flatMap((action, step) =>
    action.do === 'propose' && action.node === from && step <= index
      ? { step, value: String(action.value) }
      : [],
  );
  const { value: own } = requests.pop()!;
  const hasTwins = ({ step, value }: (typeof requests)[number]): boolean => {
    const sent = steps
      .slice(step)
      .flatMap(({ node, out = [] }) => (node === from ? out : []))
      .map(({ to, message }) => ({ to, text: dataOf({ from, to, message }).toString('latin1') }));
    const [shorter, longer] = [value, own].toSorted((a, b) => a.length - b.length);
    return Map.groupBy(sent, ({ text }) => text.replaceAll(longer!, '').replaceAll(shorter!, ''))
      .values()
      .some((alike) => alike.some((a) => alike.some((b) => a.to !== b.to && a.text !== b.text)));
  };
  return requests.some(hasTwins);
}
