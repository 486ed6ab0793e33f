/** Collects the paxos-trace lines among one node's stderr, and turns them into per-node traces. */

import { TraceLineExtractor } from '../../trace/files/trace-line-extractor.js';
import { TraceError } from '../../trace/parse/errors.js';
import { type JsonObject, parseLine } from '../../trace/parse/parse.js';
import type { Trace, TracedEvent } from '../../trace/trace.js';
import { isExtensionKind, isUnknownKind, rejectMisspelledKind } from '../../trace/wire/kinds.js';
import { TRACE_FORMAT, validateEvent, validateHeader } from '../../trace/wire/validate.js';
import { canonicalJson } from '../../trace/wire/values.js';
import { quoteUnsafeNumbers, quoteWideBallots } from '../../trace/wire/wide-numbers.js';

export interface StderrRecord {
  readonly file: string;
  readonly line: number;
  readonly data: JsonObject;
}

export interface StderrEvent extends StderrRecord {
  /** The event's `x-key`, as JSON text. */
  readonly key: string | undefined;
  /** The last header that the node wrote before the event. */
  readonly header: StderrRecord | undefined;
  /** The number of earlier places at which events of the node may be missing. */
  readonly gapsBefore: number;
}

/** Finds a scalar `x-key` in a logger's record, because the extractor keeps only standard fields. */
const KEY_IN_LOGGER_RECORD = /"x-key\\*"\s*:\s*([^,}]+)/;

export class StderrEvents {
  readonly events: StderrEvent[] = [];
  /** The first line that looks like an event but is not valid JSON, if events follow it. */
  damage: TraceError | undefined;
  private readonly extractor = new TraceLineExtractor();
  private header: StderrRecord | undefined;
  private lineCount = 0;
  private gapCount = 0;
  private firstSyntaxError: TraceError | undefined;

  constructor(
    private readonly node: string,
    private readonly file: string,
  ) {}

  /** Reads the next line of stderr. Returns true if it holds a header or an event. */
  addLine(text: string): boolean {
    const position = { file: this.file, line: ++this.lineCount };
    const data = this.parse(text);
    if (data === undefined) return false;
    if (data.format === TRACE_FORMAT) {
      this.header = { ...position, data };
      return true;
    }
    // Without a header, only the node's own name tells an event from other structured logging.
    if (this.header === undefined && data.at !== this.node && !('ballot' in data)) return false;
    if (typeof data.at !== 'string' || typeof data.kind !== 'string') return false;
    const key =
      'x-key' in data ? canonicalJson(data['x-key']) : KEY_IN_LOGGER_RECORD.exec(text)?.[1];
    this.events.push({ ...position, data, key, header: this.header, gapsBefore: this.gapCount });
    // A damaged last line is expected, because the node is killed at the end.
    this.damage = this.firstSyntaxError;
    return true;
  }

  /** Records that events may be missing after the lines so far. */
  addGap(): void {
    this.gapCount++;
  }

  private parse(text: string): JsonObject | undefined {
    if (!text.includes('"kind') && !text.includes(TRACE_FORMAT)) return undefined;
    const json = this.extractor.extract(text);
    if (json === null) return undefined;
    try {
      const line = { number: this.lineCount, text: quoteUnsafeNumbers(json), isTerminated: true };
      return quoteWideBallots(parseLine(line, this.file)) as JsonObject;
    } catch (error) {
      if (!(error instanceof TraceError)) throw error;
      this.firstSyntaxError ??= error;
      this.addGap();
      return undefined;
    }
  }
}

/**
 * Returns the trace of some events of one process. An invalid event is passed to `onInvalid` and
 * counts as lost. Throws TraceError if the header is invalid.
 *
 * Separate pipes show no order between nodes, and a killed node cannot know its number of events.
 * The trace is therefore per-node and open-ended, whatever the header says.
 */
export function toNodeTrace(
  header: StderrRecord,
  events: readonly StderrEvent[],
  onInvalid: (error: TraceError, event: StderrEvent) => void,
): Trace {
  const { events: _count, linearized: _linearized, id: _id, ...fields } = header.data;
  const context = validateHeader({ ...fields, order: 'per-node' }, header);
  const traced: TracedEvent[] = [];
  const nextIndexByNode = new Map<unknown, number>();
  // A node may number the events of all keys together, so `i` is replaced and `cause` is dropped.
  const append = ({ cause: _cause, ...data }: JsonObject, { file, line }: StderrRecord): void => {
    const i = nextIndexByNode.get(data.at) ?? 0;
    traced.push({ line, event: validateEvent({ ...data, i }, context, { file, line }) });
    nextIndexByNode.set(data.at, i + 1);
  };

  const previousByNode = new Map<unknown, StderrEvent>();
  for (const event of inNodeOrder(events)) {
    const { data, file, line } = event;
    const isAtNode = context.header.nodes.some(({ id }) => id === data.at);
    if (isAtNode && mayFollowMissingEvents(event, previousByNode.get(data.at)))
      append({ at: data.at, kind: 'lost' }, event);
    previousByNode.set(data.at, event);
    const kind = String(data.kind);
    try {
      if (isUnknownKind(kind))
        rejectMisspelledKind(kind, context.header.version, { file, line, field: 'kind' });
      else if (!isExtensionKind(kind)) append(data, event);
    } catch (error) {
      if (!(error instanceof TraceError)) throw error;
      onInvalid(error, event);
      if (isAtNode) append({ at: data.at, kind: 'lost' }, event);
    }
  }
  return {
    file: events[0]!.file,
    header: context.header,
    headerLine: header.line,
    events: traced,
    warnings: [],
  };
}

/** Threads may write their lines out of order, so a node's own numbering takes precedence. */
function inNodeOrder(events: readonly StderrEvent[]): readonly StderrEvent[] {
  if (events.some(({ data }) => data.i === undefined)) return events;
  return [...events].sort(
    (a, b) => a.gapsBefore - b.gapsBefore || Number(a.data.i) - Number(b.data.i),
  );
}

function mayFollowMissingEvents(event: StderrEvent, previous: StderrEvent | undefined): boolean {
  if (event.gapsBefore > (previous?.gapsBefore ?? 0)) return true;
  // With keys, a skipped number may belong to an event of another key.
  return event.key === undefined && Number(event.data.i) > Number(previous?.data.i ?? -1) + 1;
}
