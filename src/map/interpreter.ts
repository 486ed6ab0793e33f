/** What the records of one log stand for: captures are kept until they are captured again, and events are made from them. */
import { traceError } from '../trace/parse/errors.js';
import { show } from '../trace/parse/show.js';
import { checkEvent } from './event-check.js';
import { namesOf } from './file-names.js';
import type { LineRule, LogMap } from './map-file.js';
import type { MemberList } from './members.js';
import type { LogRecord } from './records.js';
import type { Captures, Known, Lists } from './templates.js';
import { fill, fillAll, fillIfKnown, knownToEach, NotCaptured, valueOf } from './templates.js';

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

/** The result of interpreting one record. */
export interface Taken {
  /** The rules that applied. There are several only after `continue`. */
  readonly rules: readonly LineRule[];
  readonly events: readonly MappedEvent[];
  /** The key of its trace, or undefined if the captures do not determine one. */
  readonly trace: string | undefined;
  readonly members?: MemberList;
  /** Why the record may be an event and cannot be read. */
  readonly unreadable?: string;
  /** The capture that it lacks, if that is the reason. */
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
  /** The record is damaged and may have matched a rule. */
  readonly isDamaged?: boolean;
}

const NO_MATCHES: Matches = { rules: [], prefix: {} };
const NO_LISTS: Lists = {};
const NOTHING: Taken = { rules: [], events: [], trace: undefined };
/** Enough to know the line by. */
const SHOWN_TEXT = 300;

type Kept = Record<string, string | undefined>;

export class Interpreter {
  /** The captures of earlier records, by scope. */
  private kept = new Map<string, Kept>();
  /** The node of the last record that named one. */
  private lastNode: string | undefined;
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

  /** Takes over the captures of the previous rotated file. */
  resume(previous: Interpreter): void {
    this.kept = previous.kept;
    this.lastNode = previous.lastNode;
  }

  /** What the patterns find. It changes nothing: it may be broken off anywhere, and done again. */
  matches({ text, fields, damage }: LogRecord): Matches {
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
      if ((rule.when ?? rule.known) === undefined && rule.continue !== true) break;
    }
    const isDamaged = damage !== undefined && this.mayMatch(damage.messages);
    return rules.length === 0 && !isDamaged
      ? NO_MATCHES
      : { rules, prefix: groupsOf(this.map.prefix?.exec(text)), isDamaged };
  }

  private mayMatch(messages: readonly string[]): boolean {
    return (
      messages.length === 0 ||
      this.map.lines.some(({ pattern }) => messages.some((message) => pattern.test(message)))
    );
  }

  take(record: LogRecord, matches: Matches = this.matches(record)): Taken {
    if (matches === NO_MATCHES) return NOTHING;
    const shared = [matches.prefix, record.fields, this.named];
    const taken = this.applyRules(record, matches, shared);
    if (matches.isDamaged !== true || (taken.rules.length > 0 && taken.missing === undefined))
      return taken;
    return this.unreadable(record, [this.keptFor(shared, {}), ...shared], record.damage!.reason);
  }

  private applyRules(record: LogRecord, { rules }: Matches, shared: Known): Taken {
    let taken = NOTHING;
    for (const { rule, found, lists } of rules) {
      const kept = this.keptFor(shared, found);
      if (!applies(rule, [found, kept, ...shared])) continue;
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
      const known = [kept, ...shared];
      const own = this.apply(rule, record, known, lists);
      taken = taken === NOTHING ? own : combined(taken, own);
      update(kept, rule, known);
      if (rule.continue !== true) break;
    }
    return taken;
  }

  private keptFor(shared: Known, found: Captures): Kept {
    const { scope = [] } = this.map.source;
    let key = '';
    for (const name of scope) {
      let value = found[name] ?? valueOf(name, shared);
      if (name === 'at') this.lastNode = value ??= this.lastNode;
      key += value === undefined ? '-' : `${value.length}:${value}`;
    }
    let kept = this.kept.get(key);
    if (kept === undefined) this.kept.set(key, (kept = {}));
    return kept;
  }

  private apply(rule: LineRule, record: LogRecord, known: Known, lists: Lists): Taken {
    const rules = [rule];
    if (rule.events === undefined && rule.members === undefined) return { ...NOTHING, rules };
    try {
      const trace = rule.events && fill(this.map.source.trace ?? '', known);
      const events = trace === undefined ? [] : this.eventsOf(rule, record, trace, known, lists);
      if (rule.members === undefined) return { rules, events, trace };
      const members = membersOf(rule.members, known, lists, `${this.file}:${record.line}`);
      return { rules, events, trace, ...(members && { members }) };
    } catch (error) {
      if (!(error instanceof NotCaptured)) throw error;
      const reason = `The line matches the map, but {${error.capture}} was not captured in it or before it.`;
      const at = rule.events?.[0]?.at;
      const taken = this.unreadable(record, known, reason, typeof at === 'string' ? at : '{at}');
      return { ...taken, rules, missing: error.capture };
    }
  }

  /** The record becomes a gap in its node's log, if the node is known. */
  private unreadable(record: LogRecord, known: Known, reason: string, node = '{at}'): Taken {
    const trace = fillIfKnown(this.map.source.trace ?? '', known);
    const at = fillIfKnown(node, known) ?? '';
    const gap = { kind: 'lost', at, 'x-gap': 'unreadable', ...this.placeOf(record, known) };
    const events = at === '' ? [] : [gap];
    return { rules: [], events, trace, unreadable: reason };
  }

  private placeOf(
    { line, text, raw = text }: LogRecord,
    known: Known,
  ): Pick<MappedEvent, 'loc' | 'x-line' | 'order'> {
    const { sort } = this.map.source;
    const order = sort === undefined ? undefined : valueOf(sort, known);
    return {
      loc: `${this.file}:${line}`,
      ...(this.keepsLines && { 'x-line': inOneLine(raw).slice(0, SHOWN_TEXT) }),
      ...(order !== undefined && { order }),
    };
  }

  private eventsOf(
    rule: LineRule,
    record: LogRecord,
    trace: string,
    known: Known,
    lists: Lists,
  ): MappedEvent[] {
    const { first = [] } = this.map.source;
    const place = this.placeOf(record, known);
    const make = (template: Readonly<Record<string, unknown>>, all: Known): MappedEvent => {
      const event = eventOf(template, all, lists);
      checkEvent(event, this.map.source, { file: this.file, line: record.line });
      return event;
    };
    const events: MappedEvent[] = [];
    for (const template of rule.events ?? []) {
      for (const all of knownToEach(template, known, lists)) {
        const event = make(template, all);
        if (first.length > 0 && this.isNew(trace, event.at))
          for (const before of first) events.push(Object.assign(make(before, all), place));
        if (rule.once !== true || this.isNew(trace, event))
          events.push(Object.assign(event, place));
      }
    }
    return events;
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

const combined = (first: Taken, second: Taken): Taken => ({
  ...first,
  ...second,
  rules: [...first.rules, ...second.rules],
  events: [...first.events, ...second.events],
  trace: second.trace ?? first.trace,
});

/** Applies `set` and `forget`. A template that cannot be filled leaves its capture unknown. */
function update(kept: Kept, { set, forget }: LineRule, known: Known): void {
  if (set !== undefined) for (const name in set) kept[name] = fillIfKnown(set[name]!, known);
  if (forget !== undefined) for (const name of forget) kept[name] = undefined;
}

function membersOf(
  template: NonNullable<LineRule['members']>,
  known: Known,
  lists: Lists,
  loc: string,
): MemberList | undefined {
  const names = knownToEach(template, known, lists).map((all) => fill(template.name, all));
  if (names.length === 0) return undefined;
  const epoch = template.epoch === undefined ? undefined : fill(template.epoch, known);
  const from = template.from === undefined ? undefined : fillIfKnown(template.from, known);
  return {
    names: [...new Set(names)].sort(),
    ...(epoch !== undefined && { epoch: Number(integer(epoch)) }),
    ...(from !== undefined && { from: Number(integer(from)) }),
    loc,
  };
}

function integer(text: string): bigint {
  if (!/^-?[0-9]+$/.test(text)) throw new RangeError(`"${text}" is not an integer`);
  return BigInt(text);
}

const applies = ({ when, known: needed = [] }: LineRule, known: Known): boolean =>
  needed.every((name) => valueOf(name, known) !== undefined) &&
  (when === undefined || holds(when, known));

function holds([left, relation, right]: readonly string[], known: Known): boolean {
  const [one, other] = [fillIfKnown(left!, known), fillIfKnown(right!, known)];
  if (one === undefined || other === undefined) return false;
  if (relation === '<') return integer(one) < integer(other);
  if (relation === '>') return integer(one) > integer(other);
  return (one === other) === (relation !== '!=');
}
