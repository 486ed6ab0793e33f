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
 * The request of this action has run into an earlier one if its node sends two messages that differ
 * only in their values, and so share a slot and a ballot. Forwarded requests and replies would pass
 * for such twins, so two for one peer must each follow a message, and another node's value counts
 * only in a broadcast.
 */
export function sharesBallot(
  actions: readonly NodeAction[],
  steps: readonly RecordedStep[],
  index: number,
): boolean {
  const from = actingNode(actions[index]!)!;
  const sent = steps.flatMap(({ node, out = [] }, step) =>
    (node === from ? out : []).map(({ to, message }) => ({
      step,
      to,
      text: dataOf({ from, to, message }).toString('latin1'),
    })),
  );
  const followsMessage = (step: number, action = actions[step]!): boolean =>
    action.do === 'deliver' && dataOf(action).length > 0;
  const areApart = (a: (typeof sent)[number], b: typeof a): boolean =>
    a.to !== b.to || (a.step !== b.step && followsMessage(a.step) && followsMessage(b.step));
  function hasTwins(requests: readonly NodeAction[], minPeers: number): boolean {
    const values = requests
      .flatMap((action) => (action.do === 'propose' ? String(action.value) : []))
      .toSorted((a, b) => b.length - a.length);
    const pattern = new RegExp(values.map((value) => RegExp.escape(value)).join('|'), 'g');
    return Map.groupBy(sent, ({ text }) => text.replaceAll(pattern, ''))
      .values()
      .some((alike) =>
        alike.some(
          (one) =>
            one.step >= index &&
            alike.some((twin) => twin.text !== one.text && areApart(one, twin)) &&
            new Set(alike.flatMap((each) => (each.text === one.text ? each.to : []))).size >=
              minPeers,
        ),
      );
  }
  const own = actions.slice(0, index + 1).filter((action) => actingNode(action) === from);
  return hasTwins(own, 1) || hasTwins(actions, 2);
}
