/**
 * Turns the records of one log file into events by applying a map's rules. A value that a pattern
 * captures stays available to later records until the same name is captured again.
 */
import { traceError } from '../trace/parse/errors.js';
import { showJson } from '../trace/parse/show.js';
import { validateMappedEvent } from './event-check.js';
import { distinguishingNames } from './file-names.js';
import type { LineRule, LogMap } from './map-file.js';
import type { MemberList } from './members.js';
import type { LogRecord } from './records.js';
import { requestIdOf, requestIdsOf } from './request-lists.js';
import type { Captures, CaptureLayers, ListCaptures } from './templates.js';
import {
  fillTemplate,
  fillNestedTemplates,
  tryFillTemplate,
  capturesPerInstance,
  MissingCaptureError,
  findCapture,
} from './templates.js';

/**
 * An event produced by applying a map to a log line. Its numbers are still strings, and its value
 * may be missing.
 */
export interface MappedEvent {
  readonly kind: string;
  readonly at: string;
  /** The source of the event, as `file:line`. */
  readonly loc: string;
  /** The text of the source line. It is omitted if it can be read from the file again. */
  readonly 'x-line'?: string | undefined;
  /** The key by which this event is sorted. Present only if the log map has a `sort` setting. */
  readonly order?: string;
  readonly ballot?: string;
  readonly slot?: string;
  readonly from?: string;
  readonly upto?: string;
  readonly value?: unknown;
  /**
   * Names another ballot that proposed the same value as this event. Used when the log line does
   * not contain the value itself.
   */
  readonly sameAs?: string;
  readonly votes?: readonly {
    readonly ballot?: string;
    readonly slot?: string;
    readonly value?: unknown;
  }[];
  op?: string;
  ops?: readonly string[];
}

/** The result of interpreting one record. */
export interface RecordResult {
  /**
   * The map rules that applied to the log record. Matching normally stops at the first rule that
   * applies, unless that rule sets `continue`.
   */
  readonly rules: readonly LineRule[];
  readonly events: readonly MappedEvent[];
  /**
   * Identifies the trace that the log record belongs to, since one log file can hold several
   * traces. Undefined if the values captured so far do not identify a trace.
   */
  readonly trace: string | undefined;
  readonly members?: MemberList;
  /**
   * Explains why the log record cannot be read. Set only for an unreadable record that might have
   * been a protocol event.
   */
  readonly unreadableReason?: string;
  /**
   * The name of the capture group whose value an event template needed but no log line had
   * supplied. Set only if that is why the record is unreadable.
   */
  readonly missingCaptureName?: string;
}

/**
 * The map rules whose patterns match a log record, in map order. Matching stops early at a rule
 * that is certain to be the last one applied: a rule without `when`, `known` or `continue`.
 */
export interface RecordMatches {
  readonly rules: readonly {
    readonly rule: LineRule;
    readonly matchCaptures: Readonly<Record<string, string>>;
    readonly lists: ListCaptures;
  }[];
  readonly prefixCaptures: Captures;
  /**
   * True if the log record is malformed JSON, for example truncated, and might have matched a map
   * rule.
   */
  readonly isDamaged?: boolean;
}

const NO_MATCHES: RecordMatches = { rules: [], prefixCaptures: {} };
const NO_LISTS: ListCaptures = {};
const EMPTY_RESULT: RecordResult = { rules: [], events: [], trace: undefined };
/**
 * The maximum number of characters of the original log line that an event keeps for display in
 * reports.
 */
const MAX_SOURCE_TEXT_LENGTH = 300;

type RetainedCaptures = Record<string, string | undefined>;

export class MapInterpreter {
  /**
   * The values captured from earlier log records, keyed by the map's `scope` (for example, the node
   * or thread).
   */
  private retainedByScope = new Map<string, RetainedCaptures>();
  /** The most recent node id that a log record mentioned. */
  private lastNode: string | undefined;
  private readonly fileNameCaptures: Captures;

  /**
   * `name` is a short name that distinguishes this log file from the other input files. The map's
   * `file` pattern is matched against that name. If `keepsLines` is set, events include the text of
   * their source line.
   */
  constructor(
    private readonly map: LogMap,
    private readonly file: string,
    private readonly emittedEventKeys: Set<string>,
    name = distinguishingNames([file])[0]!,
    private readonly keepsLines = true,
  ) {
    this.fileNameCaptures = groupsOf(map.file?.exec(name));
  }

  /** Continues with the values that were captured from the previous file of a rotated log. */
  inheritCapturesFrom(previousInterpreter: MapInterpreter): void {
    this.retainedByScope = previousInterpreter.retainedByScope;
    this.lastNode = previousInterpreter.lastNode;
  }

  /**
   * Matches a log record against the map's patterns. This method has no side effects, so it can be
   * interrupted by a timeout and called again.
   */
  matchRecord({ text, fields, parseFailure }: LogRecord): RecordMatches {
    const rules: RecordMatches['rules'][number][] = [];
    for (const rule of this.map.lines) {
      const match = rule.pattern.exec(text);
      if (match === null) continue;
      const matchCaptures = groupsOf(match);
      rules.push({
        rule,
        matchCaptures,
        lists:
          rule.lists === undefined
            ? NO_LISTS
            : matchLists(rule.lists, { ...fields, ...matchCaptures }),
      });
      if ((rule.when ?? rule.known) === undefined && rule.continue !== true) break;
    }
    const isDamaged = parseFailure !== undefined && this.mayMatchAnyRule(parseFailure.messages);
    return rules.length === 0 && !isDamaged
      ? NO_MATCHES
      : { rules, prefixCaptures: groupsOf(this.map.prefix?.exec(text)), isDamaged };
  }

  private mayMatchAnyRule(messages: readonly string[]): boolean {
    return (
      messages.length === 0 ||
      this.map.lines.some(({ pattern }) => messages.some((message) => pattern.test(message)))
    );
  }

  interpret(record: LogRecord, matches: RecordMatches = this.matchRecord(record)): RecordResult {
    if (matches === NO_MATCHES) return EMPTY_RESULT;
    const sharedCaptures = [matches.prefixCaptures, record.fields, this.fileNameCaptures];
    const result = this.applyRules(record, matches, sharedCaptures);
    if (
      matches.isDamaged !== true ||
      (result.rules.length > 0 && result.missingCaptureName === undefined)
    )
      return result;
    return this.unreadableResult(
      record,
      [this.retainedCapturesFor(sharedCaptures, {}), ...sharedCaptures],
      record.parseFailure!.reason,
    );
  }

  private applyRules(
    record: LogRecord,
    { rules }: RecordMatches,
    sharedCaptures: CaptureLayers,
  ): RecordResult {
    let result = EMPTY_RESULT;
    for (const { rule, matchCaptures, lists } of rules) {
      const retainedCaptures = this.retainedCapturesFor(sharedCaptures, matchCaptures);
      if (!isApplicable(rule, [matchCaptures, retainedCaptures, ...sharedCaptures])) continue;
      Object.assign(retainedCaptures, matchCaptures);
      if (rule.refuse !== undefined)
        throw traceError(
          'UNSUPPORTED',
          { file: this.file, line: record.line },
          {
            expected: `a line that the map ${this.map.name} supports`,
            got: showJson(record.text),
            hint: rule.refuse,
          },
        );
      const captures = [retainedCaptures, ...sharedCaptures];
      const ruleResult = this.applyRule(rule, record, captures, lists);
      result = result === EMPTY_RESULT ? ruleResult : mergeResults(result, ruleResult);
      updateCaptures(retainedCaptures, rule, captures);
      if (rule.continue !== true) break;
    }
    return result;
  }

  private retainedCapturesFor(
    sharedCaptures: CaptureLayers,
    matchCaptures: Captures,
  ): RetainedCaptures {
    const { scope = [] } = this.map.source;
    let key = '';
    for (const name of scope) {
      let value = matchCaptures[name] ?? findCapture(name, sharedCaptures);
      if (name === 'at') this.lastNode = value ??= this.lastNode;
      key += value === undefined ? '-' : `${value.length}:${value}`;
    }
    let retainedCaptures = this.retainedByScope.get(key);
    if (retainedCaptures === undefined) this.retainedByScope.set(key, (retainedCaptures = {}));
    return retainedCaptures;
  }

  private applyRule(
    rule: LineRule,
    record: LogRecord,
    captures: CaptureLayers,
    lists: ListCaptures,
  ): RecordResult {
    const rules = [rule];
    if (rule.events === undefined && rule.members === undefined) return { ...EMPTY_RESULT, rules };
    try {
      const trace = rule.events && fillTemplate(this.map.source.trace ?? '', captures);
      const events =
        trace === undefined ? [] : this.buildEvents(rule, record, trace, captures, lists);
      if (rule.members === undefined) return { rules, events, trace };
      const members = fillMemberList(rule.members, captures, lists, `${this.file}:${record.line}`);
      return { rules, events, trace, ...(members && { members }) };
    } catch (error) {
      if (!(error instanceof MissingCaptureError)) throw error;
      const reason = `The line matches the map, but {${error.captureName}} was not captured in it or before it.`;
      const at = rule.events?.[0]?.at;
      const result = this.unreadableResult(
        record,
        captures,
        reason,
        typeof at === 'string' ? at : '{at}',
      );
      return { ...result, rules, missingCaptureName: error.captureName };
    }
  }

  /**
   * Returns the result for an unreadable log record. If the node that wrote the record is known,
   * the result includes a `lost` event, which marks that one of that node's events may be missing.
   */
  private unreadableResult(
    record: LogRecord,
    captures: CaptureLayers,
    reason: string,
    node = '{at}',
  ): RecordResult {
    const trace = tryFillTemplate(this.map.source.trace ?? '', captures);
    const at = tryFillTemplate(node, captures) ?? '';
    const gap = {
      kind: 'lost',
      at,
      'x-gap': 'unreadable',
      ...this.sourceFieldsOf(record, captures),
    };
    const events = at === '' ? [] : [gap];
    return { rules: [], events, trace, unreadableReason: reason };
  }

  private sourceFieldsOf(
    { line, text, rawLine = text }: LogRecord,
    captures: CaptureLayers,
  ): Pick<MappedEvent, 'loc' | 'x-line' | 'order'> {
    const { sort } = this.map.source;
    const order = sort === undefined ? undefined : findCapture(sort, captures);
    return {
      loc: `${this.file}:${line}`,
      ...(this.keepsLines && {
        'x-line': joinRecordLines(rawLine).slice(0, MAX_SOURCE_TEXT_LENGTH),
      }),
      ...(order !== undefined && { order }),
    };
  }

  private buildEvents(
    rule: LineRule,
    record: LogRecord,
    trace: string,
    captures: CaptureLayers,
    lists: ListCaptures,
  ): MappedEvent[] {
    const { first: firstTemplates = [] } = this.map.source;
    const sourceFields = this.sourceFieldsOf(record, captures);
    const createEvent = (
      template: Readonly<Record<string, unknown>>,
      itemCaptures: CaptureLayers,
    ): MappedEvent => {
      const event = fillEventTemplate(template, itemCaptures, lists);
      const position = { file: this.file, line: record.line };
      validateMappedEvent(event, this.map.source, position);
      if (event.op !== undefined) event.op = requestIdOf(event.op, position);
      if (event.ops !== undefined) event.ops = requestIdsOf(event.ops, position);
      return event;
    };
    const events: MappedEvent[] = [];
    for (const template of rule.events ?? []) {
      for (const itemCaptures of capturesPerInstance(template, captures, lists)) {
        const event = createEvent(template, itemCaptures);
        if (firstTemplates.length > 0 && this.isFirstOccurrence(trace, event.at))
          for (const firstTemplate of firstTemplates)
            events.push(Object.assign(createEvent(firstTemplate, itemCaptures), sourceFields));
        if (rule.once !== true || this.isFirstOccurrence(trace, event))
          events.push(Object.assign(event, sourceFields));
      }
    }
    return events;
  }

  /**
   * Returns true if this event or node has not been seen in the trace before, and records it as
   * seen.
   */
  private isFirstOccurrence(trace: string, event: MappedEvent | string): boolean {
    const key = JSON.stringify([trace, event]);
    if (this.emittedEventKeys.has(key)) return false;
    this.emittedEventKeys.add(key);
    return true;
  }
}

/** Joins a multi-line record into one line for display. */
export const joinRecordLines = (text: string): string => text.trim().replace(/\s*\n\s*/g, ' | ');

/**
 * Fills in an event template with captured values. The field names were validated when the map was
 * loaded, so assigning them cannot modify an object's prototype.
 */
function fillEventTemplate(
  template: Readonly<Record<string, unknown>>,
  captures: CaptureLayers,
  lists: ListCaptures,
): MappedEvent {
  const event: Record<string, unknown> =
    template.at === undefined ? { at: fillTemplate('{at}', captures) } : {};
  for (const field of Object.keys(template))
    if (field !== 'each') event[field] = fillNestedTemplates(template[field], captures, lists);
  return event as unknown as MappedEvent;
}

/**
 * Splits each list in a log line into items, and returns the values captured from each item, by
 * list name.
 */
const matchLists = (patterns: NonNullable<LineRule['lists']>, captures: Captures): ListCaptures =>
  Object.fromEntries(
    Object.entries(patterns).map(([name, pattern]) => [
      name,
      [...(captures[name] ?? '').matchAll(pattern)].map(groupsOf),
    ]),
  );

/** Returns the named groups of a match, omitting those that did not participate. */
function groupsOf(match: RegExpExecArray | null | undefined): Record<string, string> {
  const groups: Record<string, string> = {};
  const matchCaptures = match?.groups as Readonly<Record<string, string | undefined>> | undefined;
  if (matchCaptures === undefined) return groups;
  for (const name of Object.keys(matchCaptures))
    if (matchCaptures[name] !== undefined) groups[name] = matchCaptures[name];
  return groups;
}

const mergeResults = (firstResult: RecordResult, secondResult: RecordResult): RecordResult => ({
  ...firstResult,
  ...secondResult,
  rules: [...firstResult.rules, ...secondResult.rules],
  events: [...firstResult.events, ...secondResult.events],
  trace: secondResult.trace ?? firstResult.trace,
});

/**
 * Updates the captured values that are kept for later log lines: a rule's `set` action assigns
 * values and its `forget` action removes them. If a `set` template cannot be filled in, its target
 * becomes unknown.
 */
function updateCaptures(
  retainedCaptures: RetainedCaptures,
  { set, forget }: LineRule,
  captures: CaptureLayers,
): void {
  if (set !== undefined)
    for (const name in set) retainedCaptures[name] = tryFillTemplate(set[name]!, captures);
  if (forget !== undefined) for (const name of forget) retainedCaptures[name] = undefined;
}

function fillMemberList(
  template: NonNullable<LineRule['members']>,
  captures: CaptureLayers,
  lists: ListCaptures,
  loc: string,
): MemberList | undefined {
  const names = capturesPerInstance(template, captures, lists).map((itemCaptures) =>
    fillTemplate(template.name, itemCaptures),
  );
  if (names.length === 0) return undefined;
  const epoch = template.epoch === undefined ? undefined : fillTemplate(template.epoch, captures);
  const from = template.from === undefined ? undefined : tryFillTemplate(template.from, captures);
  return {
    names: [...new Set(names)].sort(),
    ...(epoch !== undefined && { epoch: Number(parseInteger(epoch)) }),
    ...(from !== undefined && { from: Number(parseInteger(from)) }),
    loc,
  };
}

function parseInteger(text: string): bigint {
  if (!/^-?[0-9]+$/.test(text)) throw new RangeError(`"${text}" is not an integer`);
  return BigInt(text);
}

const isApplicable = (
  { when, known: requiredCaptures = [] }: LineRule,
  captures: CaptureLayers,
): boolean =>
  requiredCaptures.every((name) => findCapture(name, captures) !== undefined) &&
  (when === undefined || isConditionTrue(when, captures));

function isConditionTrue(
  [left, relation, right]: readonly string[],
  captures: CaptureLayers,
): boolean {
  const [leftValue, rightValue] = [
    tryFillTemplate(left!, captures),
    tryFillTemplate(right!, captures),
  ];
  if (leftValue === undefined || rightValue === undefined) return false;
  if (relation === '<') return parseInteger(leftValue) < parseInteger(rightValue);
  if (relation === '>') return parseInteger(leftValue) > parseInteger(rightValue);
  return (leftValue === rightValue) === (relation !== '!=');
}
