/** Moves a schedule to a cluster with fewer nodes. */

import { fieldsOf } from '../../../schedule/actions.js';
import { type NodeAction, nodeIds } from '../../../schedule/schedule.js';
import { type Heartbeat, type Step, type Wait, renameRoute } from './step.js';

/** The new name of each node whose steps are kept. */
type Renaming = ReadonlyMap<string, string>;

function subsetsOf(nodes: readonly string[], size: number): string[][] {
  if (size === 0) return [[]];
  return nodes.flatMap((node, index) =>
    subsetsOf(nodes.slice(index + 1), size - 1).map((rest) => [node, ...rest]),
  );
}

function renameAction(action: NodeAction, names: Renaming): NodeAction | null {
  const renamed: Record<string, unknown> = { ...action };
  const nodeFields = fieldsOf(action).flatMap(([name, type]) => (type === 'node' ? [name] : []));
  for (const name of nodeFields) renamed[name] = names.get(renamed[name] as string);
  const isKept = nodeFields.length > 0 && nodeFields.every((name) => renamed[name] !== undefined);
  return isKept && action.do !== 'quiet' ? (renamed as NodeAction) : null;
}

const renameRoutes = (routes: ReadonlySet<string>, names: Renaming): Set<string> =>
  new Set([...routes].flatMap((route) => renameRoute(route, names) ?? []));

function renameWait({ routine, heartbeat, ...wait }: Wait, names: Renaming): Wait {
  const action = heartbeat && (renameAction(heartbeat.action, names) as Heartbeat['action'] | null);
  return {
    ...wait,
    routine: renameRoutes(routine, names),
    ...(action && {
      heartbeat: { ...heartbeat, action, routine: renameRoutes(heartbeat.routine, names) },
    }),
  };
}

export const renameNodes = (steps: readonly Step[], names: Renaming): Step[] =>
  steps.flatMap(({ routine, wait, ...step }) => {
    const action = renameAction(step.action, names);
    if (action === null) return [];
    return {
      ...step,
      action,
      ...(routine && { routine: renameRoutes(routine, names) }),
      ...(wait && { wait: renameWait(wait, names) }),
    };
  });

/** Lists the ways to keep `size` nodes. They keep their order, which often breaks ties between ballots. */
export const listRemovals = (nodes: readonly string[], size: number): Renaming[] =>
  subsetsOf(nodes, size).map(
    (keptNodes) => new Map(nodeIds(size).map((name, index) => [keptNodes[index]!, name])),
  );

/** Like `listRemovals`, but a kept node may also take over the steps of each removed one. */
export function listMerges(nodes: readonly string[], size: number): Renaming[] {
  let renamings = listRemovals(nodes, size);
  for (const node of nodes)
    renamings = renamings.flatMap((names) =>
      names.has(node)
        ? [names]
        : [names, ...nodeIds(size).map((name) => new Map(names).set(node, name))],
    );
  return renamings;
}
