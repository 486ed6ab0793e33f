/** Lists what the student can do to a node or a request, and why other things are not possible. */

import { describeBallotLimit } from '../run/automatic.js';
import {
  type ActionChoice,
  availableChoices,
  formatFalseConjunct,
  needsUnsentMessage,
} from '../run/choices.js';
import { leaderOf, unusedBallots } from '../run/config.js';
import { canLoseDisk } from '../run/disk-loss.js';
import { reasonOf } from '../run/reasons.js';
import {
  type Delivery,
  type NodeChange,
  type RunAction,
  formatRequest,
  formatRunAction,
  isSameRunAction,
} from '../run/run-action.js';
import { type Run, clusterAt, executeRun } from '../run/run.js';
import {
  acceptorsDownAfter,
  cutNodesAfter,
  leadersDownAfter,
  obstaclesAfter,
} from '../run/traffic.js';

interface MenuItem {
  readonly label: string;
  readonly action: RunAction;
  /** The digit that takes the action without the menu. */
  readonly key?: number | null;
}

interface MenuNote {
  readonly text: string;
  /** The model's condition that is false. */
  readonly formula?: string;
}

export interface Menu {
  readonly items: readonly MenuItem[];
  readonly notes: readonly MenuNote[];
}

const noteOf = (statement: string, { falseConjuncts }: ActionChoice): MenuNote => ({
  text: `${[statement, ...falseConjuncts.slice(0, 1).map(reasonOf)].join(': ')}.`,
  formula: falseConjuncts.map(formatFalseConjunct).join('; '),
});

export function menuOfRequest(run: Run, cursor: number, delivery: Delivery): Menu {
  const acceptor = executeRun(run).names.acceptor(delivery.acceptor);
  const choice = availableChoices(run, cursor)
    .flatMap(({ choices }) => choices)
    .find(({ action }) => isSameRunAction(action, delivery));
  const faults: MenuItem[] = [
    { label: 'Drop', action: { kind: 'lose', delivery } },
    { label: 'Duplicate', action: { kind: 'copy', delivery } },
  ];
  const obstacle = obstaclesAfter(run.config, run.actions.slice(0, cursor))(delivery);
  if (choice === undefined)
    return { items: faults, notes: [{ text: `${obstacle ?? `${acceptor} is down`}.` }] };
  return {
    items: [{ label: 'Deliver', action: delivery, key: choice.key }, ...faults],
    notes: choice.kind === 'refused' ? [noteOf(`${acceptor} will reject it`, choice)] : [],
  };
}

function itemOf(run: Run, cursor: number, { action, label, kind, key }: ActionChoice): MenuItem {
  if (action.kind === 'prepare' || action.kind === 'accept')
    return { label: `${kind === 'again' ? 'Resend' : 'Send'} ${label}`, action, key };
  if (action.kind === 'promise' || action.kind === 'vote')
    return { label: `Receive ${formatRequest(action, executeRun(run).names)}`, action, key };
  if (action.kind !== 'crash') return { label, action, key };
  return acceptorsDownAfter(run.actions.slice(0, cursor)).has(action.acceptor)
    ? { label: 'Restart', action, key }
    : { label: 'Crash', action: { ...action, kind: 'down' } };
}

/** Gives each reason once, for the proposals of the leader's latest ballot. */
function explainBlocked(choices: readonly ActionChoice[]): MenuNote[] {
  const begun = choices.flatMap((choice) =>
    choice.action.kind === 'accept' && !needsUnsentMessage(choice.falseConjuncts)
      ? [{ choice, ballot: choice.action.ballot }]
      : [],
  );
  const latest = Math.max(...begun.map(({ ballot }) => ballot));
  const byReason = new Map<string, ActionChoice[]>();
  for (const { choice, ballot } of begun) {
    if (ballot !== latest || choice.kind !== 'blocked') continue;
    const { conjunct } = choice.falseConjuncts[0]!;
    byReason.set(conjunct, [...(byReason.get(conjunct) ?? []), choice]);
  }
  return [...byReason.values()].map((blocked) =>
    noteOf(`Cannot send ${blocked.map(({ label }) => label).join(' or ')}`, blocked[0]!),
  );
}

/** A node's own new steps come first, and then repeated messages. */
function rankOf({ action, kind }: ActionChoice): number {
  if (action.kind === 'promise' || action.kind === 'vote' || kind === 'again') return 2;
  return action.kind === 'prepare' ? 1 : 0;
}

function linkItem(run: Run, cursor: number, role: NodeChange['role'], node: number): MenuItem {
  return cutNodesAfter(run.actions.slice(0, cursor))[`${role}s`].has(node)
    ? { label: 'Mend its links', action: { kind: 'mend', role, node } }
    : { label: 'Cut its links', action: { kind: 'cut', role, node } };
}

/** Adds a ballot beyond those that the cluster has so far, and the leader's faults. */
function menuOfLeader(run: Run, cursor: number, node: number, { items, notes }: Menu): Menu {
  const { config } = run;
  const link = linkItem(run, cursor, 'leader', node);
  if (leadersDownAfter(run.actions.slice(0, cursor)).has(node))
    return {
      items: [{ label: 'Restart', action: { kind: 'leaderUp', role: 'leader', node } }, link],
      notes: [],
    };
  const ballot = unusedBallots(config, clusterAt(executeRun(run), cursor).prepares).find(
    (unused) => leaderOf(config, unused) === node,
  );
  const added: RunAction[] =
    ballot !== undefined && ballot > config.ballots ? [{ kind: 'prepare', ballot }] : [];
  return {
    items: [
      ...items,
      ...added.map((action) => ({ label: `Send ${formatRunAction(action)}`, action })),
      { label: 'Crash', action: { kind: 'leaderDown', role: 'leader', node } },
      link,
    ],
    notes:
      ballot === undefined
        ? [...notes, { text: `No higher ballot is left: ${describeBallotLimit(run)}.` }]
        : notes,
  };
}

/** `drawn` holds the requests that have menus of their own. */
export function menuOfNode(run: Run, cursor: number, id: string, drawn: readonly Delivery[]): Menu {
  const { config } = run;
  const groups = availableChoices(run, cursor);
  const lane = groups.findIndex(({ actor }) => actor === id);
  const { choices } = groups[lane]!;
  const items = choices
    .filter(({ kind }) => kind !== 'blocked')
    .filter(({ action }) => !drawn.some((delivery) => isSameRunAction(delivery, action)))
    .sort((a, b) => rankOf(a) - rankOf(b))
    .map((choice) => itemOf(run, cursor, choice));
  if (lane < config.leaders)
    return menuOfLeader(run, cursor, lane, { items, notes: explainBlocked(choices) });
  const acceptor = lane - config.leaders;
  const faults: MenuItem[] = [
    ...(canLoseDisk(config)
      ? [{ label: 'Restart without its disk', action: { kind: 'wipe', acceptor } } as const]
      : []),
    linkItem(run, cursor, 'acceptor', acceptor),
  ];
  const isRepeat = ({ action }: MenuItem): boolean => 'ballot' in action;
  return {
    items: [...items.filter((item) => !isRepeat(item)), ...faults, ...items.filter(isRepeat)],
    notes: [],
  };
}
