/**
 * The wording of the evidence behind a verdict. Every output format lays out these sentences.
 * They contain the user's node IDs and file names verbatim, so each format must escape them.
 */
import { count, plural } from '../../base/base.js';
import type { CheckResult } from '../../check/pipeline.js';
import type {
  Assumption,
  BlindSpot,
  EvidenceGap,
  GapCause,
  UnresolvedPrerequisite,
} from '../../check/evidence/types.js';
import { isWhole } from '../../trace/wire/whole.js';
import { linesOf } from './neighbours.js';
import { lineText, waitText } from './places.js';

/** One limit of the evidence. Both fields are lower-case clauses without a final period. */
export interface Note {
  readonly text: string;
  /** What the user can log or supply to remove the limit. */
  readonly remedy?: string;
}

/** One wording function for each kind, so that a new kind fails compilation until it has one. */
type Wording<Item extends { readonly kind: string }, Context> = {
  readonly [Kind in Item['kind']]: (item: Item & { readonly kind: Kind }, context: Context) => Note;
};

const wordingOf =
  <Item extends { readonly kind: string }, Context>(table: Wording<Item, Context>) =>
  (item: Item, context: Context): Note =>
    table[item.kind as Item['kind']](item, context);

const MAX_LISTED = 8;

/** Joins items as in "a, b and c". Items beyond `limit` are only counted. */
export function listText(items: readonly string[], limit = MAX_LISTED): string {
  const shown =
    items.length > limit
      ? [...items.slice(0, limit), `${count(items.length - limit)} more`]
      : items;
  return shown.length < 2 ? shown.join() : `${shown.slice(0, -1).join(', ')} and ${shown.at(-1)!}`;
}

const logsOf = (nodes: readonly string[]): string =>
  `the ${nodes.length === 1 ? 'log' : 'logs'} of ${listText(nodes)}`;

const inSlot = (slot: number | undefined): string => (slot === undefined ? '' : ` in slot ${slot}`);

/** The unit in which a trace's start is measured. */
function unitOf({ register, trace }: CheckResult): string {
  if (isWhole(trace.header)) return 'log position';
  return register === true ? 'ballot' : 'slot';
}

const absentMembers = ({ evidence }: CheckResult): string[] =>
  (evidence?.blindSpots ?? []).flatMap((spot) => (spot.kind === 'absent-member' ? spot.node : []));

/** An absent log explains missing events better than a wrong `complete`, so it takes precedence. */
function logEvery(kinds: readonly string[], result: CheckResult): string {
  const absent = absentMembers(result);
  if (absent.length > 0) return `supply ${logsOf(absent)}`;
  const events = `log every ${kinds.length === 0 ? '' : `${listText(kinds)} `}event`;
  return isWhole(result.trace.header) ? events : `${events} and declare that in "complete"`;
}

function neverLogged(kinds: readonly string[], result: CheckResult): Note {
  const absent = absentMembers(result);
  return {
    text: `the input has no ${listText(kinds)} events, although they are declared complete`,
    remedy:
      absent.length > 0
        ? `supply ${logsOf(absent)}`
        : `supply every node's log, at a log level that records ${listText(kinds)} events${result.evidence?.map === undefined ? '' : ', and check that the map matches those lines'}`,
  };
}

const LOG_VALUES =
  'log each proposal\'s "value" (a hash is enough), or capture "sameAs" in the map';
const SUPPLY_START = 'supply the older rotated files, or logs from the start of the cluster';
const DECLARE_MEMBERS = 'list all members under "nodes" in the header';
const DECLARE_PER_NODE = 'declare "order": "per-node", which needs no common clock';
const SHORTEN = 'check a shorter part of the run';

const INTERRUPTIONS: Readonly<Record<GapCause, Required<Note>>> = {
  lost: {
    text: 'lost lines',
    remedy: 'supply the missing lines or rotated files, and keep the logger from dropping lines',
  },
  unreadable: {
    text: 'unreadable records',
    remedy: 'supply intact copies of the files, or make the map capture the missing fields',
  },
  join: {
    text: 'file rotation',
    remedy: 'number each node\'s events with "i", or concatenate the files if no line was lost',
  },
};

interface BlindSpotGroup {
  readonly result: CheckResult;
  /** The nodes that have this kind of blind spot. */
  readonly nodes: readonly string[];
  readonly spots: readonly BlindSpot[];
}

const blindSpotNote = wordingOf<BlindSpot, BlindSpotGroup>({
  'open-start': (_, { result, spots }) => {
    const starts = spots.flatMap((spot) =>
      spot.kind === 'open-start'
        ? `${spot.node}${spot.beginning === undefined ? '' : ` (${unitOf(result)} ${spot.beginning})`}`
        : [],
    );
    const canDeclare = result.trace.header.profile === 'multi';
    return {
      text: `${logsOf(starts)} may start in mid-run`,
      remedy: `${SUPPLY_START}${canDeclare ? ', or declare the first complete slot as "since"' : ''}`,
    };
  },
  'open-end': (_, { result, nodes }) => ({
    text: `${logsOf(nodes)} may end early`,
    remedy: `copy the logs after the cluster is quiet, then ${result.evidence?.map === undefined ? 'give "events" in each header or ' : ''}pass --strict`,
  }),
  gap: ({ cause }, { nodes, spots }) => {
    const total = spots.reduce((sum, spot) => sum + (spot.kind === 'gap' ? spot.count : 0), 0);
    const { text, remedy } = INTERRUPTIONS[cause];
    return { text: `${plural(total, 'interruption')} in ${logsOf(nodes)} (${text})`, remedy };
  },
  'absent-member': (_, { nodes }) => ({
    text: `the input has no events from ${listText(nodes)}`,
    remedy: `supply ${logsOf(nodes)}`,
  }),
  'unknown-member': () => ({
    text: 'the cluster may have a member that no log mentions',
    remedy: DECLARE_MEMBERS,
  }),
  'never-logged': (_, { result, spots }) =>
    neverLogged(
      spots.flatMap((spot) => (spot.kind === 'never-logged' ? spot.eventKind : [])),
      result,
    ),
  lossy: () => ({
    text: 'the map declares that lines may be sampled or dropped anywhere',
    remedy: 'turn off sampling and rate limits, then remove "lossy" from the map',
  }),
  'inferred-events': ({ eventKinds }, { result }) => ({
    text: `${listText(eventKinds)} events may be unlogged, so they were inferred`,
    ...(absentMembers(result).length === 0 && { remedy: logEvery(eventKinds, result) }),
  }),
});

/** Describes a group of blind spots that have the same kind and cause. */
export function describeBlindSpots(spots: readonly BlindSpot[], result: CheckResult): Note {
  const nodes = spots.flatMap((spot) => ('node' in spot ? spot.node : []));
  return blindSpotNote(spots[0]!, { result, nodes, spots });
}

/** Returns one note for each kind of blind spot, naming all the nodes that have it. */
export function blindSpotNotes(spots: readonly BlindSpot[], result: CheckResult): Note[] {
  const groups = new Map<string, BlindSpot[]>();
  for (const spot of spots) {
    const key = spot.kind === 'gap' ? spot.cause : spot.kind;
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key)!.push(spot);
  }
  return [...groups.values()].map((group) => describeBlindSpots(group, result));
}

export const describeAssumption = wordingOf<Assumption, CheckResult>({
  'equal-sizes': () => ({
    text: 'values of equal size are equal, so a disagreement between them would be missed',
    remedy: 'log the values or their hashes',
  }),
  'omitted-fields': ({ events, hasUnknownValues }) => ({
    text: `the values or reported votes omitted from ${plural(events, 'event')} obey the rules${hasUnknownValues ? "; some ballots' values are in no event and were not compared" : ''}`,
    remedy: 'log "value" in every proposal and "votes" in every promise',
  }),
  'inferred-members': ({ nodes }) => ({
    text: `the cluster consists of the nodes that the logs mention: ${listText(nodes)}`,
    remedy:
      nodes.length === 1
        ? `a single node is its own majority, so supply the other nodes' logs or ${DECLARE_MEMBERS}`
        : DECLARE_MEMBERS,
  }),
  'excused-start': ({ since, lacksPhase1 }, result) => {
    const missing = [
      ...(lacksPhase1 ? ['phase 1 of a ballot that was already running'] : []),
      ...(since === undefined ? [] : [`the missing events below ${unitOf(result)} ${since}`]),
    ];
    return {
      text: `${listText(missing) || 'the missing events'} happened before the logs start`,
      remedy: `${SUPPLY_START}; if nothing precedes these logs, pass --strict`,
    };
  },
  since: ({ since, slots }) => ({
    text: `the logs are complete from slot ${since} ("since"); ${plural(slots, 'lower slot')} ${slots === 1 ? 'was' : 'were'} not checked`,
    remedy: 'supply the older rotated files and lower "since"',
  }),
  reordered: ({ nodes }) => ({
    text: `clock skew${nodes.length === 0 ? '' : ` at ${listText(nodes)}`} put the lines out of causal order, so they were reordered, keeping each node's own order`,
    remedy: DECLARE_PER_NODE,
  }),
  'map-limit': ({ text }) => ({ text: `limit of the map: ${text}` }),
});

function unresolvedNote(gap: UnresolvedPrerequisite, result: CheckResult): Note {
  const causes = blindSpotNotes(gap.blindSpots, result);
  const remedies = new Set(causes.flatMap(({ remedy }) => remedy ?? []));
  const place = lineText(linesOf(result, gap), gap.line);
  const needs = gap.needs.length === 0 ? 'earlier' : listText(gap.needs);
  const others = gap.count > 1 ? ` (and ${count(gap.count - 1)} more like it)` : '';
  const why = causes.length === 0 ? '' : `: ${causes.map(({ text }) => text).join('; ')}`;
  return {
    text: `cannot check ${gap.rule}${inSlot(gap.slot)} at ${place}${others}, because the ${needs} events that it needs may be missing${why}`,
    ...(remedies.size > 0 && { remedy: [...remedies].join('; ') }),
  };
}

function searchLimitNote(result: CheckResult): Note {
  const { steps = 0, line, hidden = [], slot } = result.explanation ?? {};
  const progress =
    line === undefined ? '' : `; the events up to ${lineText(result.trace, line)} are explained`;
  return {
    text:
      steps === 0
        ? 'the trace is too long to search for the events that it omits'
        : `the search for unlogged events${inSlot(slot)} reached its limit after ${plural(steps, 'step')}${progress}`,
    // Without hidden kinds, the search was only for votes that a crash interrupted.
    remedy: hidden.length === 0 ? SHORTEN : logEvery(hidden, result),
  };
}

function noValidOrderNote({ trace, unexplained }: CheckResult): Note {
  const [first] = unexplained;
  if (first === undefined)
    return {
      text: 'no interleaving of these traces is valid in all slots at once',
      remedy: 'log "slot" instead of "upto" in votes, and do not change the files during the check',
    };
  return {
    text: `${lineText(trace, first[0])}: ${waitText(first[1])}`,
    remedy: "check that the files come from one run and keep each node's events in order",
  };
}

function clockSkewNote({ trace, clocks }: CheckResult): Note {
  const example =
    clocks === undefined
      ? ''
      : `: ${lineText(trace, clocks.line)} uses a message that is sent ${plural(clocks.lines, 'line')} later, which suggests clock skew at ${listText(clocks.nodes)}`;
  return { text: `the lines are not in causal order${example}`, remedy: DECLARE_PER_NODE };
}

export const describeGap = wordingOf<EvidenceGap, CheckResult>({
  unresolved: unresolvedNote,
  'lost-events': (gap) => ({
    text: `${plural(gap.count, 'line')} of the log ${gap.count === 1 ? 'is' : 'are'} missing`,
    remedy: INTERRUPTIONS.lost.remedy,
  }),
  'unreadable-records': (gap) => ({
    text: `${plural(gap.count, 'record')} could not be read${gap.reasons.length === 0 ? '' : `: ${gap.reasons.slice(0, MAX_LISTED).join('; ')}`}`,
    remedy: INTERRUPTIONS.unreadable.remedy,
  }),
  'never-logged': ({ eventKinds }, result) => neverLogged(eventKinds, result),
  'values-not-comparable': ({ slot }) => ({
    text: `a value was chosen${inSlot(slot)} and a later ballot proposed again, but the logs do not show whether the values are equal`,
    remedy: LOG_VALUES,
  }),
  'mostly-excused': ({ excused, checked }, result) => ({
    text: `the logs start in mid-run: ${plural(excused, unitOf(result))} may have begun before them, and only ${count(checked)} could be checked`,
    remedy:
      'supply the older rotated files or longer logs; if nothing precedes them, pass --strict',
  }),
  'decisions-only': ({ eventKinds }, result) => ({
    text: `only decisions were compared, because ${listText(eventKinds)} events may be missing and cannot be inferred in fast ballots`,
    remedy: result.lost > 0 ? INTERRUPTIONS.lost.remedy : logEvery(eventKinds, result),
  }),
  'search-limit': (_, result) => searchLimitNote(result),
  'unsearched-slots': (gap, result) => ({
    text: `${plural(gap.count, 'slot')} could not be searched for unlogged events: the trace is too long, trims slots or changes its configuration`,
    remedy: logEvery(['promise', 'accepted'], result),
  }),
  'unexamined-slots': (gap) => ({
    text: `there were too many suspicious slots, so ${count(gap.count)} of them ${gap.count === 1 ? 'was' : 'were'} not examined`,
    remedy: `resolve the other reported problems, or ${SHORTEN}`,
  }),
  'trimmed-slots': (gap) => ({
    text: `${plural(gap.count, 'event')} about slots that every acceptor had already trimmed could not be checked`,
    remedy: 'record a run that trims slots later, or not at all',
  }),
  'no-valid-order': (_, result) => noValidOrderNote(result),
  'clock-skew': (_, result) => clockSkewNote(result),
  'linearizability-limit': () => ({
    text: 'the linearizability check reached its limit, because too many client operations overlap',
    remedy: 'record a history with fewer concurrent or timed-out operations',
  }),
});

/** Names an untested rule and, if known, the events that would exercise it. */
export function untestedRuleText(rule: string, result: CheckResult): string {
  const kinds = result.lacking.find((each) => each.rule === rule)?.kinds.join(' and ') ?? '';
  if (kinds === '') return rule;
  if (isWhole(result.trace.header)) return `${rule} (needs lines of the kind ${kinds})`;
  return absentMembers(result).length > 0
    ? `${rule} (needs every ${kinds} event)`
    : `${rule} (needs ${kinds} in "complete")`;
}

/** Summarises coverage, as in "16 of 25 rules exercised (23 events, 7 slots)". */
export function coverageText({ events, log, exercised, notTested }: CheckResult): string {
  const rules = Object.keys(exercised).length;
  const slots = log === undefined ? '' : `, ${plural(log.slots, 'slot')}`;
  return `${rules - notTested.length} of ${rules} rules exercised (${plural(events, 'event')}${slots})`;
}
