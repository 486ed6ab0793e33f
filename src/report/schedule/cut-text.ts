/** Says where a crash has cut a step, for the report and the page. */

import { plural } from '../../base/base.js';
import { truncateText } from '../../base/truncate-text.js';
import { type NodeAction, type RecordedStep, actingNode, cutOf } from '../../schedule/schedule.js';

const MAX_KEYS_CHARS = 200;

const listKeys = (label: string, keys: readonly string[]): string[] =>
  keys.length === 0
    ? []
    : [
        `${label}: ${truncateText(keys.map((key) => JSON.stringify(key)).join(', '), MAX_KEYS_CHARS)}`,
      ];

export function describeCut(
  action: NodeAction,
  { cut, events, out = [], printed = [] }: RecordedStep = {},
): string[] {
  const sync = cutOf(action);
  if (sync === undefined) return [];
  const node = actingNode(action)!;
  const headline = `${node} crashes within this step, just before sync ${sync}`;
  if (cut === undefined)
    return [events === undefined ? headline : `${node} crashes after this step`];
  return [
    headline,
    ...listKeys('synced before the crash', cut.synced),
    ...(out.length > 0 ? [`sent before the crash: ${plural(out.length, 'message')}`] : []),
    ...listKeys('lost writes', cut.lost),
    ...(cut.unsentMessages > 0 ? [`never sent: ${plural(cut.unsentMessages, 'message')}`] : []),
    ...(printed.length > 0 ? ['the printed lines may come from after the crash'] : []),
  ];
}
