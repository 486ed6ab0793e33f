/** The story of a trace: what somebody's nodes logged, drawn as a run of the model is. */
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

/** More of them have no room beside each other. */
const MAX_LANES = 24;

const SHAPES: Readonly<Partial<Record<TraceEvent['kind'], Shape>>> = {
  prepare: 'prepare',
  promise: 'promise',
  accept: 'accept',
  accepted: 'vote',
  nack: 'refusal',
  crash: 'crash',
  restart: 'act',
};

export interface TraceStory extends Story {
  /** The line of so many rows, where it is and with all its fields in full: the page shortens what is long. */
  readonly lineAt: (cursor: number) => string;
  /** A cluster that goes on after so many rows; a string says why none can. */
  readonly originAt: (cursor: number) => Origin | string;
}

/** `trace`: of one decision; `findings`: in it. */
export function traceStory(findings: CheckResult['findings'], trace: Trace): TraceStory {
  const compiled = compile(trace);
  const names = namesOf(compiled);
  const lanes = lanesOf(trace);
  const causes = causesOf(compiled);
  const wrong = new Map<number, string[]>();
  for (const { line, rule, severity } of findings)
    wrong.set(line, [
      ...(wrong.get(line) ?? []),
      severity === 'deviation' ? `${rule} (a deviation)` : rule,
    ]);
  const laneOf = new Map(lanes.map(({ id }, index) => [id, index]));
  const rows = trace.events.map((traced, place): Row => ({
    ...rowOf(traced, compiled, trace),
    lane: laneOf.get(traced.event.at) ?? lanes.length - 1,
    from: causes[place]!,
    breaks: wrong.get(traced.line) ?? [],
  }));
  const protocol = synod(
    compiled.acceptors.length,
    compiled.ballots,
    Math.max(1, compiled.values),
    { quorums: compiled.quorums },
  );
  const replay = new Replay(compiled, initialCluster(protocol));
  const told = {
    protocol,
    names,
    lanes,
    rows,
    start: NOTHING_SAID,
    brokenAtStart: wrong.get(trace.headerLine) ?? [],
  };
  return {
    ...told,
    clusterAt: (cursor) => replay.at(cursor),
    lineAt: (cursor) => fullText(trace, cursor),
    originAt: (cursor) => {
      const origin = replay.originAt(cursor);
      return typeof origin === 'string'
        ? origin
        : { ...origin, broken: brokenUpTo(told, cursor).map(({ name }) => name) };
    },
  };
}

/** `line 15 of run.ndjson`. */
export function titleOfLine(trace: Trace, line: number = trace.headerLine): string {
  const place = placeIn(trace, line);
  return `line ${place.line} of ${trace.places === undefined ? (trace.header.id ?? place.file) : place.file}`;
}

function fullText(trace: Trace, cursor: number): string {
  const traced = trace.events[cursor - 1];
  const { file, line } = placeIn(trace, traced?.line ?? trace.headerLine);
  return `${file}, line ${line}:\n${printable(JSON.stringify(traced?.event ?? trace.header))}`;
}

/** Strings without their quotes, where no mistake is possible. */
const namesOf = ({ names }: Compiled): Names => ({
  ...names,
  value: (value) => printable(names.value(value)).replace(/^"(\w+)"$/, '$1'),
});

function lanesOf({ header, events }: Trace): Lane[] {
  const active = new Set(events.map(({ event }) => event.at));
  const roleOf = (roles: readonly string[]): Lane['role'] =>
    (['acceptor', 'leader', 'learner'] as const).find((role) => roles.includes(role)) ?? 'client';
  const order = ['leader', 'acceptor', 'learner', 'client'];
  const nodes = header.nodes
    .map(({ id, roles }): Lane => ({ id, role: roleOf(roles) }))
    .filter(({ id, role }) => role === 'acceptor' || active.has(id));
  return nodes
    .sort((one, other) => order.indexOf(one.role) - order.indexOf(other.role))
    .slice(0, MAX_LANES);
}

function rowOf(
  { event, line }: TracedEvent,
  compiled: Compiled,
  trace: Trace,
): Omit<Row, 'lane' | 'from' | 'breaks'> {
  const { ballot, value } = event as { readonly ballot?: BallotToken; readonly value?: unknown };
  const shape = SHAPES[event.kind] ?? 'other';
  const isOfValue = shape === 'accept' || shape === 'vote';
  return {
    head: printable(describeEvent(event)),
    detail: lineText(trace, line),
    sentence: `${lineText(trace, line)}: ${printable(describeLogged(event))}`,
    news:
      event.kind === 'chosen' || event.kind === 'decided' ? [printable(describeEvent(event))] : [],
    shape,
    ballot: ballot === undefined ? null : compiled.rankOf(ballot),
    value: isOfValue && value !== undefined ? compiled.valueOf(value) : null,
  };
}

/** The cluster after each event, as the checker sees it. To go on is quick; to go back is to begin again. */
class Replay {
  private bench: Bench<Compiled>;
  private place = 0;
  private readonly recent = new Map<number, Cluster>();

  constructor(
    private readonly compiled: Compiled,
    private readonly start: Cluster,
  ) {
    this.bench = benchFor(compiled);
  }

  /** For a run that goes on from here; a string says why there is none. */
  originAt(cursor: number): Origin | string {
    this.goTo(cursor);
    return originOf(
      this.bench,
      titleOfLine(this.compiled.trace, this.compiled.trace.events[cursor - 1]?.line),
    );
  }

  at(cursor: number): Cluster {
    if (cursor === 0) return this.start;
    const known = this.recent.get(cursor);
    if (known !== undefined) return known;
    this.goTo(cursor);
    const { cluster } = this.bench.state;
    if (this.recent.size >= RECENT) this.recent.clear();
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

const RECENT = 200;
