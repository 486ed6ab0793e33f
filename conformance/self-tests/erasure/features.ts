/** The situations that make a run realistic, as recognised from its lines. */

import { type Run, type RunEvent, isDecision } from './run.js';

/** Returns true if a node logs the same event of this kind twice. */
function repeats({ events }: Run, kind: string): boolean {
  const keys = events
    .filter((event) => event.kind === kind)
    .map(({ at, ballot, slot, upto }) => JSON.stringify([at, ballot, slot, upto]));
  return new Set(keys).size < keys.length;
}

const hasKind = ({ events }: Run, kind: string): boolean =>
  events.some((event) => event.kind === kind);

const acceptorCount = ({ header }: Run): number =>
  header.nodes.filter(({ roles }) => roles.includes('acceptor')).length;

/** Returns true if a node learns a decision for which it has not voted. */
function hasCatchUp({ events }: Run): boolean {
  const covers = (vote: RunEvent, { at, slot, upto = 0 }: RunEvent): boolean =>
    vote.kind === 'accepted' && vote.at === at && vote.slot === slot && (vote.upto ?? 0) >= upto;
  return events.some(
    (event, line) =>
      'installed' in event ||
      (event.kind === 'decided' && !events.slice(0, line).some((vote) => covers(vote, event))),
  );
}

/** Returns true if an event of this kind follows a decision in a higher ballot or slot. */
function lagsDecisions({ events }: Run, kind: string, field: 'ballot' | 'slot'): boolean {
  let highestDecided = 0;
  return events.some((event) => {
    if (isDecision(event)) highestDecided = Math.max(highestDecided, event[field] ?? 0);
    return event.kind === kind && event[field]! < highestDecided;
  });
}

const FEATURES: Readonly<Record<string, (run: Run) => boolean>> = {
  'three nodes': (run) => acceptorCount(run) === 3,
  'five nodes': (run) => acceptorCount(run) === 5,
  decision: ({ events }) => events.some(isDecision),
  'several leaders': ({ events }) =>
    new Set(events.filter(({ kind }) => kind === 'accept').map(({ at }) => at)).size > 1,
  resend: (run) => repeats(run, 'accept'),
  'repeated vote': (run) => repeats(run, 'accepted'),
  'deposed leader': (run) => lagsDecisions(run, 'accept', 'ballot'),
  'late vote': (run) => lagsDecisions(run, 'accepted', 'slot'),
  batch: ({ events }) => events.some(({ ops = [] }) => ops.length > 1),
  read: (run) => hasKind(run, 'read'),
  'catch-up': hasCatchUp,
  restart: (run) => hasKind(run, 'restart'),
  replay: (run) => repeats(run, 'applied'),
  snapshot: (run) => hasKind(run, 'snapshot'),
  trimming: (run) => hasKind(run, 'trim'),
  reconfiguration: (run) => hasKind(run, 'configure'),
};

export const featuresOf = (run: Run): string[] =>
  Object.keys(FEATURES).filter((name) => FEATURES[name]!(run));
