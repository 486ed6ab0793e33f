/** Sees in a run without faults whether the nodes' events show their clients' values, and where. */

import {
  type CommandPath,
  type EntryFields,
  VerbatimCommands,
  isDecisionKind,
  isReplyWithSlot,
  pathTo,
} from '../../../check/clients/verbatim.js';
import type { ClusterHarness } from '../harness/harness.js';
import { clientValueAt } from '../options/options.js';
import type { DrivenCluster } from '../run/cluster.js';
import type { NodeTraits } from '../run/traits.js';
import type { TimerRoles } from '../timers/timer-roles.js';
import { serve } from './timer-probe.js';
import { WatchedRun } from './watched-run.js';

type ValueTraits = Pick<NodeTraits, 'verbatim' | 'hidesValues'>;

/** So many requests arrive at once, to show what a batch looks like. */
const BURST_REQUESTS = 3;
const BURST_EFFORT = 100;
/** Unlike a letter, such a value does not occur in an entry by chance. */
const FIRST_BURST_VALUE = 100;

export async function watchValues(
  harness: ClusterHarness,
  timers: TimerRoles,
): Promise<ValueTraits> {
  const first = await runRequests(harness, timers);
  const traits = readValues(first);
  if (!traits.hidesValues) return traits;
  // The first request may have been damaged on its way to the leader.
  const direct = await runRequests(harness, timers, [firstDeciderOf(first)]);
  return readValues(direct);
}

/** Without `accept` events, `findLeader` could name the very node that forwarded the request. */
const firstDeciderOf = ({ recorder, nodes }: DrivenCluster): string =>
  recorder.events.find(({ kind }) => kind === 'executed' || isDecisionKind(kind))?.at ?? nodes[0]!;

async function runRequests(
  harness: ClusterHarness,
  timers: TimerRoles,
  nodes?: readonly string[],
): Promise<DrivenCluster> {
  const cluster = await harness.createCluster();
  const run = new WatchedRun(cluster, timers, () => harness.options.isLate());
  await serve(harness, run, nodes);
  if (!cluster.profile.hasSlots) return cluster;
  for (let index = 0; index < BURST_REQUESTS; index++)
    await run.request(firstDeciderOf(cluster), { value: clientValueAt(FIRST_BURST_VALUE + index) });
  await run.runFor(BURST_EFFORT);
  return cluster;
}

function readValues({ recorder, profile, commandNames }: DrivenCluster): ValueTraits {
  const { events, header, ownValues } = recorder;
  const entries = events
    .filter(({ kind }) => kind === 'accept' || isDecisionKind(kind))
    .map((event) => event as EntryFields)
    .filter(({ value }) => value !== undefined);
  const listsOps = entries.some(({ ops }) => ops !== undefined);
  // Then a value is valid only if it is a client's, as a whole.
  if (!profile.adoptsWholeLog && !listsOps && ownValues.proposals.size === 0) return {};
  const paths = events
    .flatMap((event) => (event.kind === 'propose' && !ownValues.proposals.has(event) ? event : []))
    .flatMap((request) => entries.map(({ value }) => pathTo(request.value, value)))
    .filter((path) => path !== undefined);
  if (paths.length === 0) return { hidesValues: true };
  if (listsOps) return { verbatim: true };
  if (!profile.adoptsWholeLog && paths.every((path) => path.length === 0)) return {};
  // A path would take the entry of an operator command for a damaged one.
  const readings = commandNames.length > 0 ? [] : readingsOf(paths.at(-1)!);
  const candidates = events.some(isReplyWithSlot) ? [true as const] : readings;
  const verbatim = candidates.find((path) => {
    const commands = new VerbatimCommands({ ...header, verbatim: path }, Infinity);
    return !events.some((event, index) => commands.push(event, index + 1));
  });
  return verbatim === undefined ? { hidesValues: true } : { verbatim };
}

/** An index is a place in a batch, but the last step may also be a field of a tuple. */
const readingsOf = (path: CommandPath): (string | number)[][] => [
  path.filter((step) => typeof step === 'string'),
  path.filter((step, index) => typeof step === 'string' || index === path.length - 1),
];
