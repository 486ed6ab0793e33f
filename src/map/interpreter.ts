/** What the records of one log stand for: captures are kept until they are captured again, and events are made from them. */
import { traceError } from '../trace/parse/errors.js';
import { show } from '../trace/parse/show.js';
import { checkEvent } from './event-check.js';
import { namesOf } from './file-names.js';
import type { LineRule, LogMap } from './map-file.js';
import type { LogRecord } from './records.js';
import type { Captures, Known, Lists } from './templates.js';
import { fill, fillAll, knownToEach, NotCaptured, valueOf } from './templates.js';

/** An event as the map has it: with texts for numbers, and perhaps without its value. */
export interface MappedEvent {
  readonly kind: string;
  readonly at: string;
  /** Where the log says so. */
  readonly loc: string;
  /** And how; where that is not kept, it can be read again. */
  readonly 'x-line'?: string | undefined;
  /** What the log's lines are in order by, if the map names it. */
  readonly order?: string;
  readonly ballot?: string;
  readonly slot?: string;
  readonly from?: string;
  readonly upto?: string;
  readonly value?: unknown;
  /** The ballot whose value it is. */
  readonly sameAs?: string;
  readonly votes?: readonly {
    readonly ballot: string;
    readonly slot?: string;
    readonly value?: unknown;
  }[];
}

/** What came of one record; for those who write a map. */
export interface Taken {
  readonly rule: LineRule | undefined;
  readonly events: readonly MappedEvent[];
  readonly trace: string;
  /** What an event of it needs and was not captured: the log begins in the middle, or the map lacks a pattern. */
  readonly missing?: string;
}

/** What patterns found in a record: the rules that fit if their conditions hold, up to one that has none. */
export interface Matches {
  readonly rules: readonly {
    readonly rule: LineRule;
    readonly found: Readonly<Record<string, string>>;
    readonly lists: Lists;
  }[];
  readonly prefix: Captures;
}

const NO_MATCHES: Matches = { rules: [], prefix: {} };
const NO_LISTS: Lists = {};
const NOTHING: Taken = { rule: undefined, events: [], trace: '' };
/** Enough to know the line by. */
const SHOWN_TEXT = 300;

export class Interpreter {
  private readonly kept = new Map<string, Record<string, string>>();
  private readonly named: Captures;

  /** `name`: what the file is told from others by; `keepsLines`: events tell how the log has them. */
  constructor(
    private readonly map: LogMap,
    private readonly file: string,
    private readonly seen: Set<string>,
    name = namesOf([file])[0]!,
    private readonly keepsLines = true,
  ) {
    this.named = groupsOf(map.file?.exec(name));
  }

  /** What the patterns find. It changes nothing: it may be broken off anywhere, and done again. */
  matches({ text, fields }: LogRecord): Matches {
    const rules: Matches['rules'][number][] = [];
    for (const rule of this.map.lines) {
      const match = rule.pattern.exec(text);
      if (match === null) continue;
      const found = groupsOf(match);
      rules.push({
        rule,
        found,
        lists: rule.lists === undefined ? NO_LISTS : listsIn(rule.lists, { ...fields, ...found }),
      });
      if (rule.when === undefined) break;
    }
    return rules.length === 0
      ? NO_MATCHES
      : { rules, prefix: groupsOf(this.map.prefix?.exec(text)) };
  }

  take(record: LogRecord, { rules, prefix }: Matches = this.matches(record)): Taken {
    if (rules.length === 0) return NOTHING;
    const shared = [prefix, record.fields, this.named];
    for (const { rule, found, lists } of rules) {
      const kept = this.keptFor(shared, found);
      if (rule.when !== undefined && !holds(rule.when, [found, kept, ...shared])) continue;
      Object.assign(kept, found);
      if (rule.refuse !== undefined)
        throw traceError(
          'UNSUPPORTED',
          { file: this.file, line: record.line },
          {
            expected: `no line that ${this.map.name} refuses`,
            got: show(record.text),
            hint: rule.refuse,
          },
        );
      return this.eventsOf(rule, record, [kept, ...shared], lists);
    }
    return NOTHING;
  }

  private keptFor(shared: Known, found: Captures): Record<string, string> {
    const { scope = [] } = this.map.source;
    const key =
      scope.length === 0
        ? ''
        : JSON.stringify(scope.map((name) => valueOf(name, [found, ...shared])));
    let kept = this.kept.get(key);
    if (kept === undefined) this.kept.set(key, (kept = {}));
    return kept;
  }

  private eventsOf(
    rule: LineRule,
    { line, text, raw = text }: LogRecord,
    known: Known,
    lists: Lists,
  ): Taken {
    const { first = [] } = this.map.source;
    const order =
      this.map.source.sort === undefined ? undefined : valueOf(this.map.source.sort, known);
    const logged = {
      loc: `${this.file}:${line}`,
      ...(this.keepsLines && { 'x-line': inOneLine(raw).slice(0, SHOWN_TEXT) }),
      ...(order !== undefined && { order }),
    };
    const events: MappedEvent[] = [];
    let trace = '';
    let missing: string | undefined;
    if (rule.events !== undefined) {
      try {
        trace = fill(this.map.source.trace ?? '', known);
        const make = (template: Readonly<Record<string, unknown>>, all: Known): MappedEvent => {
          const event = eventOf(template, all, lists);
          checkEvent(event, this.map.source, { file: this.file, line });
          return event;
        };
        for (const template of rule.events) {
          for (const all of knownToEach(template, known, lists)) {
            const event = make(template, all);
            if (first.length > 0 && this.isNew(trace, event.at))
              for (const before of first) events.push(Object.assign(make(before, all), logged));
            if (rule.once !== true || this.isNew(trace, event))
              events.push(Object.assign(event, logged));
          }
        }
      } catch (error) {
        if (!(error instanceof NotCaptured)) throw error;
        missing = error.capture;
        const at = valueOf('at', known) ?? '';
        // Something happened here that cannot be told: what the node did is not complete.
        events.splice(0, events.length, ...(at === '' ? [] : [{ kind: 'lost', at, ...logged }]));
      }
    }
    return { rule, events, trace, ...(missing !== undefined && { missing }) };
  }

  /** The event, or the node. */
  private isNew(trace: string, event: MappedEvent | string): boolean {
    const key = JSON.stringify([trace, event]);
    if (this.seen.has(key)) return false;
    this.seen.add(key);
    return true;
  }
}

/** A record of several lines, for people. */
export const inOneLine = (text: string): string => text.trim().replace(/\s*\n\s*/g, ' | ');

/** Fields that a map may name are none of a prototype. */
function eventOf(
  template: Readonly<Record<string, unknown>>,
  known: Known,
  lists: Lists,
): MappedEvent {
  const event: Record<string, unknown> =
    template.at === undefined ? { at: fill('{at}', known) } : {};
  for (const field of Object.keys(template))
    if (field !== 'each') event[field] = fillAll(template[field], known, lists);
  return event as unknown as MappedEvent;
}

/** What the pattern of each list captures in its items. */
const listsIn = (patterns: NonNullable<LineRule['lists']>, known: Captures): Lists =>
  Object.fromEntries(
    Object.entries(patterns).map(([name, pattern]) => [
      name,
      [...(known[name] ?? '').matchAll(pattern)].map(groupsOf),
    ]),
  );

/** Groups that took no part stand for nothing. */
function groupsOf(match: RegExpExecArray | null | undefined): Record<string, string> {
  const groups: Record<string, string> = {};
  const found = match?.groups as Readonly<Record<string, string | undefined>> | undefined;
  if (found === undefined) return groups;
  for (const name of Object.keys(found)) if (found[name] !== undefined) groups[name] = found[name];
  return groups;
}

function holds([one, relation, other]: readonly string[], known: Known): boolean {
  try {
    return (fill(one!, known) === fill(other!, known)) === (relation !== '!=');
  } catch (error) {
    if (error instanceof NotCaptured) return false;
    throw error;
  }
}
