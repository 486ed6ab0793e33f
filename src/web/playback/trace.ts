/** Builds the playback of a trace, so that it can be drawn like a run of the model. */
import { synod, initialCluster } from '../../../model/synod.js';
import type { Cluster } from '../../../model/synod.js';
import type { Names } from '../../../model/words.js';
import { benchFor } from '../../check/rules/context.js';
import type { Bench } from '../../check/rules/context.js';
import type { CheckResult } from '../../check/pipeline.js';
import { compile } from '../../check/rules/compile.js';
import type { Compiled } from '../../check/rules/compile.js';
import { judge } from '../../check/rules/judge.js';
import { causesOf } from '../../convert/causes.js';
import { describeEvent, describeLogged } from '../../report/text/event.js';
import { lineText } from '../../report/check/places.js';
import type { Trace, TracedEvent } from '../../trace/trace.js';
import { placeIn } from '../../trace/trace.js';
import { printable } from '../../trace/parse/show.js';
import type { BallotToken, TraceEvent } from '../../trace/wire/wire.js';
import type { Origin } from '../run/origin.js';
import { originOf } from '../run/origin.js';
import type { Lane, Row, Shape, Story } from './story.js';
import { NOTHING_SAID, brokenUpTo } from './story.js';

/** The maximum number of node lanes that fit in the diagram. */
const MAX_LANES = 24;

const SHAPE_BY_EVENT: Readonly<Partial<Record<TraceEvent['kind'], Shape>>> = {
  prepare: 'prepare',
  promise: 'promise',
  accept: 'accept',
  accepted: 'vote',
  nack: 'refusal',
  crash: 'crash',
  restart: 'act',
};

export interface TraceStory extends Story {
  /**
   * Returns the location and full JSON of the event at the cursor, which the page otherwise
   * abbreviates.
   */
  readonly lineAt: (cursor: number) => string;
  /**
   * Returns the starting point for a run that continues from the cursor, or a message that explains
   * why there is none.
   */
  readonly originAt: (cursor: number) => Origin | string;
}

/** Builds the playback of a single-decree trace, marking the lines of the given findings. */
export function traceStory(findings: CheckResult['findings'], trace: Trace): TraceStory {
  const compiled = compile(trace);
  const names = displayNames(compiled);
  const lanes = lanesOf(trace);
  const causes = causesOf(compiled);
  const violationsByLine = new Map<number, string[]>();
  for (const { line, rule, severity } of findings)
    violationsByLine.set(line, [
      ...(violationsByLine.get(line) ?? []),
      severity === 'deviation' ? `${rule} (a deviation)` : rule,
    ]);
  const laneByNode = new Map(lanes.map(({ id }, index) => [id, index]));
  const rows = trace.events.map((traced, eventIndex): Row => ({
    ...rowOf(traced, compiled, trace),
    lane: laneByNode.get(traced.event.at) ?? lanes.length - 1,
    from: causes[eventIndex]!,
    breaks: violationsByLine.get(traced.line) ?? [],
  }));
  const protocol = synod(
    compiled.acceptors.length,
    compiled.ballots,
    Math.max(1, compiled.values),
    { quorums: compiled.quorums },
  );
  const replay = new TraceReplay(compiled, initialCluster(protocol));
  const basePlayback: Omit<Story, 'clusterAt'> = {
    protocol,
    names,
    lanes,
    rows,
    start: NOTHING_SAID,
    brokenAtStart: violationsByLine.get(trace.headerLine) ?? [],
  };
  return {
    ...basePlayback,
    clusterAt: (cursor) => replay.at(cursor),
    lineAt: (cursor) => fullLineText(trace, cursor),
    originAt: (cursor) => {
      const origin = replay.originAt(cursor);
      return typeof origin === 'string'
        ? origin
        : { ...origin, broken: brokenUpTo(basePlayback, cursor).map(({ name }) => name) };
    },
  };
}

/** Names a trace line, as in `line 15 of run.ndjson`. */
export function titleOfLine(trace: Trace, line: number = trace.headerLine): string {
  const place = placeIn(trace, line);
  return `line ${place.line} of ${trace.places === undefined ? (trace.header.id ?? place.file) : place.file}`;
}

function fullLineText(trace: Trace, cursor: number): string {
  const traced = trace.events[cursor - 1];
  const { file, line } = placeIn(trace, traced?.line ?? trace.headerLine);
  return `${file}, line ${line}:\n${printable(JSON.stringify(traced?.event ?? trace.header))}`;
}

/** Returns the trace's display names, without the quotes around values that are a single word. */
const displayNames = ({ names }: Compiled): Names => ({
  ...names,
  value: (value) => printable(names.value(value)).replace(/^"(\w+)"$/, '$1'),
});

function lanesOf({ header, events }: Trace): Lane[] {
  const activeNodes = new Set(events.map(({ event }) => event.at));
  const roleOf = (roles: readonly string[]): Lane['role'] =>
    (['acceptor', 'leader', 'learner'] as const).find((role) => roles.includes(role)) ?? 'client';
  const roleOrder = ['leader', 'acceptor', 'learner', 'client'];
  const nodes = header.nodes
    .map(({ id, roles }): Lane => ({ id, role: roleOf(roles) }))
    .filter(({ id, role }) => role === 'acceptor' || activeNodes.has(id));
  return nodes
    .sort((a, b) => roleOrder.indexOf(a.role) - roleOrder.indexOf(b.role))
    .slice(0, MAX_LANES);
}

function rowOf(
  { event, line }: TracedEvent,
  compiled: Compiled,
  trace: Trace,
): Omit<Row, 'lane' | 'from' | 'breaks'> {
  const { ballot, value } = event as { readonly ballot?: BallotToken; readonly value?: unknown };
  const shape = SHAPE_BY_EVENT[event.kind] ?? 'other';
  const carriesValue = shape === 'accept' || shape === 'vote';
  return {
    head: printable(describeEvent(event)),
    detail: lineText(trace, line),
    sentence: `${lineText(trace, line)}: ${printable(describeLogged(event))}`,
    news:
      event.kind === 'chosen' || event.kind === 'decided' ? [printable(describeEvent(event))] : [],
    shape,
    ballot: ballot === undefined ? null : compiled.rankOf(ballot),
    value: carriesValue && value !== undefined ? compiled.valueOf(value) : null,
  };
}

/**
 * Replays a trace through the checker to obtain the state after any event. Moving forward is
 * incremental, and moving backward restarts from the first event.
 */
class TraceReplay {
  private bench: Bench<Compiled>;
  private place = 0;
  private readonly recent = new Map<number, Cluster>();

  constructor(
    private readonly compiled: Compiled,
    private readonly start: Cluster,
  ) {
    this.bench = benchFor(compiled);
  }

  /**
   * Returns the starting point for a run that continues from the cursor, or a message that explains
   * why there is none.
   */
  originAt(cursor: number): Origin | string {
    this.goTo(cursor);
    return originOf(
      this.bench,
      titleOfLine(this.compiled.trace, this.compiled.trace.events[cursor - 1]?.line),
    );
  }

  at(cursor: number): Cluster {
    if (cursor === 0) return this.start;
    const cached = this.recent.get(cursor);
    if (cached !== undefined) return cached;
    this.goTo(cursor);
    const { cluster } = this.bench.state;
    if (this.recent.size >= MAX_CACHED_STATES) this.recent.clear();
    this.recent.set(cursor, cluster);
    return cluster;
  }

  private goTo(cursor: number): void {
    if (cursor < this.place) {
      this.bench = benchFor(this.compiled);
      this.place = 0;
    }
    const { events } = this.compiled.trace;
    for (; this.place < cursor; this.place++)
      judge(this.bench, events[this.place]!.event, events[this.place]!.line);
  }
}

const MAX_CACHED_STATES = 200;
