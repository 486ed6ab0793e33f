/** Reads a map, in YAML or JSON, and says where in it something is wrong. */
import { Ajv2020 } from 'ajv/dist/2020.js';
import type { Document } from 'yaml';
import { LineCounter, parseDocument } from 'yaml';
import schema from '../../spec/schema/map.schema.json' with { type: 'json' };
import type { TraceError } from '../trace/parse/errors.js';
import { traceError } from '../trace/parse/errors.js';
import { didYouMean } from '../trace/parse/nearest.js';
import { show, showPath, showText } from '../trace/parse/show.js';
import { EVENT_FIELDS, EVENT_KINDS, REQUIRED_FIELDS } from '../trace/wire/fields.js';
import { SLOT_KINDS } from '../trace/wire/slots.js';
import { isLog, isWhole } from '../trace/wire/profiles.js';
import { NEEDS_LENGTH } from '../trace/wire/whole-fields.js';
import type { MapFile, MapLine } from '../trace/wire/wire.js';
import { compilePattern } from './patterns.js';

/** A line of the map, ready for use. */
export interface LineRule extends Pick<
  MapLine,
  'when' | 'known' | 'once' | 'events' | 'refuse' | 'members' | 'set' | 'forget' | 'continue'
> {
  readonly pattern: RegExp;
  /** By name, a pattern for one item. */
  readonly lists?: Readonly<Record<string, RegExp>>;
  /** As it stands in the map. */
  readonly match: string;
  /** In the map. */
  readonly line: number;
}

export interface LogMap {
  /** For messages. */
  readonly name: string;
  /** What it was called by, so that it can be again. */
  readonly given: string;
  readonly source: MapFile;
  readonly file: RegExp | undefined;
  readonly begin: RegExp | undefined;
  readonly prefix: RegExp | undefined;
  readonly signature: RegExp | undefined;
  readonly lines: readonly LineRule[];
  /** What its templates and lists name: captures, fields and columns. */
  readonly named: ReadonlySet<string>;
}

/** Whether a map must say it: some of what an event must have is found elsewhere in the log. */
const mustSay = (kind: string, field: string): boolean =>
  field !== 'kind' &&
  field !== 'at' &&
  field !== 'votes' &&
  !(field === 'value' && SLOT_KINDS.has(kind));

/** A pattern for the names of the nodes that vote; without it all do. */
export const votersOf = ({ header }: MapFile): string | undefined =>
  typeof header.quorums?.of === 'string' ? header.quorums.of : undefined;

type Path = readonly (string | number)[];

const HINT = 'spec/maps.md describes the format; "paxcheck map ceph" shows one that works';

/** The map. Throws TraceError with the line of the map for the first thing that is wrong. */
export function readMap(text: string, file: string): LogMap {
  const counter = new LineCounter();
  const document = parseDocument(text, { lineCounter: counter, prettyErrors: false });
  const [error] = document.errors;
  if (error !== undefined)
    throw traceError(
      'INVALID_JSON',
      { file, line: counter.linePos(error.pos[0]).line },
      { expected: 'YAML or JSON', got: showText(error.message), hint: HINT },
    );
  return new Reader(document, counter, file).map();
}

class Reader {
  constructor(
    private readonly document: Document,
    private readonly counter: LineCounter,
    private readonly file: string,
  ) {}

  map(): LogMap {
    const source = this.shaped(this.document.toJS({ maxAliasCount: 100 }));
    const {
      patterns = {},
      header: { profile, stamp },
    } = source;
    if (isWhole({ profile }) && stamp === undefined)
      throw this.error(
        ['header'],
        'a stamp: entry for Raft, history for others',
        'none',
        'spec/whole-logs.md says what it is',
      );
    const compile = (path: Path, text: string | undefined): RegExp | undefined =>
      text === undefined ? undefined : this.pattern(path, text, patterns);
    compile(['header', 'quorums', 'of'], votersOf(source));
    for (const [place, event] of (source.first ?? []).entries())
      this.event(['first', place], event, profile, []);
    return {
      name: source.name ?? this.file,
      given: this.file,
      source,
      file: compile(['file'], source.file),
      begin: compile(['begin'], source.begin),
      prefix: compile(['prefix'], source.prefix),
      signature: compile(['signature'], source.signature),
      lines: source.lines.map((line, index) => this.rule(line, index, source)),
      named: new Set(
        [...JSON.stringify(source).matchAll(/\{([A-Za-z_][\w.]*)/g)]
          .map(([, name]) => name!)
          .concat(source.lines.flatMap(({ lists = {} }) => Object.keys(lists))),
      ),
    };
  }

  private shaped(data: unknown): MapFile {
    const validate = new Ajv2020({ validateSchema: false, strict: false }).compile<MapFile>(schema);
    if (validate(data)) return data;
    const { instancePath, params, message = 'something else' } = validate.errors!.at(-1)!;
    const path = instancePath
      .split('/')
      .slice(1)
      .map((part) =>
        /^[0-9]+$/.test(part) ? Number(part) : part.replaceAll('~1', '/').replaceAll('~0', '~'),
      );
    const { additionalProperty, allowedValues } = params as {
      additionalProperty?: string;
      allowedValues?: readonly string[];
    };
    if (additionalProperty !== undefined) {
      const fields = Object.keys(
        path[0] === 'lines'
          ? schema.$defs[path[2] === 'members' ? 'mapMembers' : 'mapLine'].properties
          : path[0] === 'header'
            ? schema.$defs.mapHeader.properties
            : schema.properties,
      );
      throw this.error(
        [...path, additionalProperty],
        `one of the fields ${fields.join(', ')}`,
        show(additionalProperty),
        didYouMean(additionalProperty, fields, HINT),
      );
    }
    throw this.error(
      path,
      allowedValues === undefined
        ? `what ${message}`
        : allowedValues.map((value) => show(value)).join(' or '),
      show(this.document.getIn(path) ?? data),
      HINT,
    );
  }

  private rule(
    { match, lists, sample, ...actions }: MapLine,
    index: number,
    source: MapFile,
  ): LineRule {
    const { patterns = {}, header } = source;
    const { events, members } = actions;
    const path = ['lines', index];
    const pattern = this.pattern([...path, 'match'], match, patterns);
    if (sample !== undefined && !pattern.test(sample))
      throw this.error(
        [...path, 'sample'],
        'a line that the pattern finds',
        show(sample),
        `the pattern is ${show(match)}`,
      );
    for (const [place, event] of (events ?? []).entries())
      this.event([...path, 'events', place], event, header.profile, Object.keys(lists ?? {}));
    if (members !== undefined) this.members([...path, 'members'], members, lists ?? {}, source);
    const items = Object.entries(lists ?? {}).map(
      ([name, item]) =>
        [name, new RegExp(this.pattern([...path, 'lists', name], item, patterns), 'gs')] as const,
    );
    return {
      ...actions,
      pattern,
      match,
      line: this.lineOf(path),
      ...(lists && { lists: Object.fromEntries(items) }),
    };
  }

  private members(
    path: Path,
    { each, epoch, from }: NonNullable<MapLine['members']>,
    lists: NonNullable<MapLine['lists']>,
    { header: { profile, quorums }, trace }: MapFile,
  ): void {
    if (!Object.hasOwn(lists, each))
      throw this.error(
        [...path, 'each'],
        'the name of one of the "lists" of this rule',
        show(each),
        `add a pattern for one member, such as lists: { ${each}: '%{name:node}' }`,
      );
    if (epoch === undefined && from !== undefined)
      throw this.error(
        path,
        '"epoch" together with "from"',
        'no epoch',
        'add it, or remove "from"',
      );
    const hasMajorities = (quorums?.kind ?? 'majority') === 'majority';
    if (epoch !== undefined && (!isLog({ profile }) || trace !== undefined || !hasMajorities))
      throw this.error(
        [...path, 'epoch'],
        'a map with the profile multi, majority quorums and no "trace"',
        'another map',
        'remove "epoch": the members are then all nodes that any line lists',
      );
  }

  private event(
    path: Path,
    event: Readonly<Record<string, unknown>>,
    profile: MapFile['header']['profile'],
    lists: readonly string[],
  ): void {
    const kind = String(event.kind);
    const fields = EVENT_FIELDS.get(kind);
    if (fields === undefined)
      throw this.error(
        [...path, 'kind'],
        `one of ${EVENT_KINDS.join(', ')}`,
        show(event.kind),
        didYouMean(kind, EVENT_KINDS, 'spec/trace-format.md says what each kind stands for'),
      );
    for (const { each } of [
      event as { readonly each?: string },
      ...(Array.isArray(event.votes) ? (event.votes as readonly { readonly each?: string }[]) : []),
    ]) {
      if (each !== undefined && !lists.includes(each))
        throw this.error(
          path,
          'in "each" the name of one of the "lists" of this line',
          show(each),
          `add a pattern for its items, such as lists: { ${each}: '%{int:slot}' }`,
        );
    }
    const odd = Object.keys(event).find(
      (field) =>
        !fields.includes(field) &&
        field !== 'each' &&
        !field.startsWith('x-') &&
        !(field === 'sameAs' && fields.includes('value')),
    );
    if (odd !== undefined)
      throw this.error(
        [...path, odd],
        `fields of ${kind}: ${fields.join(', ')}`,
        show(odd),
        didYouMean(odd, fields, 'remove it'),
      );
    const place = isWhole({ profile })
      ? NEEDS_LENGTH.has(kind) && 'upto'
      : isLog({ profile }) && SLOT_KINDS.has(kind) && !('upto' in event) && 'slot';
    const needed = [
      ...REQUIRED_FIELDS.get(kind)!.filter((field) => mustSay(kind, field)),
      ...(place === false ? [] : [place]),
    ];
    const lacking = needed.find((field) => !(field in event));
    if (lacking !== undefined)
      throw this.error(
        path,
        `${needed.join(', ')}: ${kind} needs ${needed.length === 1 ? 'it' : 'them'}`,
        `no ${lacking}`,
        `add it, such as ${lacking}: '{${lacking}}', with a pattern that captures {${lacking}} in this line or one before`,
      );
  }

  private pattern(path: Path, text: string, own: Readonly<Record<string, string>>): RegExp {
    try {
      return compilePattern(text, own);
    } catch (error) {
      throw this.error(
        path,
        'a regular expression of JavaScript, with %{...} for named patterns',
        showText((error as Error).message),
        HINT,
      );
    }
  }

  private error(path: Path, expected: string, got: string, hint: string): TraceError {
    return traceError(
      'BAD_VALUE',
      { file: this.file, line: this.lineOf(path), field: showPath(path) },
      { expected, got, hint },
    );
  }

  /** Of the node, or of the nearest one around it. */
  private lineOf(path: Path): number {
    for (let length = path.length; length > 0; length--) {
      const node = this.document.getIn(path.slice(0, length), true) as
        { readonly range?: readonly number[] } | undefined;
      if (node?.range?.[0] !== undefined) return this.counter.linePos(node.range[0]).line;
    }
    return 1;
  }
}
