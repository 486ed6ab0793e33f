/** Parses and validates a map in YAML or JSON, and reports errors with their line. */

import { type ValidateFunction, Ajv2020 } from 'ajv/dist/2020.js';
import { type Document, LineCounter, parseDocument } from 'yaml';
import { isExceptionId } from '../../model/rules/exceptions.js';
import schema from '../../spec/schema/map.schema.json' with { type: 'json' };
import { type TraceError, traceError } from '../trace/parse/errors.js';
import { showJson, showPath, showText } from '../trace/parse/show.js';
import { didYouMean } from '../trace/parse/spelling.js';
import { EVENT_FIELDS, EVENT_KINDS, REQUIRED_FIELDS } from '../trace/wire/fields.js';
import { isMultiPaxos, isRegister, isWholeLog } from '../trace/wire/profiles.js';
import { EPOCH_FIELDS, SLOT_KINDS } from '../trace/wire/slots.js';
import { suggestException } from '../trace/wire/validate.js';
import { isCommandKind } from '../trace/wire/versions.js';
import { KINDS_WITH_LOG_LENGTH } from '../trace/wire/whole-log-fields.js';
import type { MapFile, MapLine } from '../trace/wire/wire.js';
import { builtInMapNames, builtInMapText } from './map-folder.js';
import { REPLY_FIELDS, REQUIRED_REPLY_FIELDS } from './replies/fields.js';
import { OPERATORS } from './syntax/operators.js';
import { compilePattern } from './syntax/patterns.js';

/**
 * A rule that converts matching log lines to events: one entry of a log map's `lines` list, with
 * its patterns compiled.
 */
export interface LineRule extends Pick<
  MapLine,
  | 'when'
  | 'known'
  | 'once'
  | 'events'
  | 'refuse'
  | 'members'
  | 'set'
  | 'forget'
  | 'continue'
  | 'unreadable'
> {
  readonly pattern: RegExp;
  /**
   * For each list that the rule extracts from a log line, the pattern that matches one list item.
   */
  readonly lists?: Readonly<Record<string, RegExp>>;
  /** For each list whose items have several fields, the pattern of an item's beginning. */
  readonly itemStarts?: Readonly<Record<string, RegExp>>;
  /** For each capture, the pattern of the text to remove from it. */
  readonly strip?: Readonly<Record<string, RegExp>>;
  /** The name of the built-in map that defines the rule, if this map only includes it. */
  readonly includedFrom?: string;
  /** The pattern as written in the map. */
  readonly match: string;
  /** The rule's line number in the map file that defines it. */
  readonly line: number;
}

export interface LogMap {
  /** The map's name, as shown in error messages. */
  readonly name: string;
  /** The name or path by which the map was requested, so that it can be loaded again. */
  readonly requestedName: string;
  readonly isBuiltIn?: true;
  readonly source: MapFile;
  readonly file: RegExp | undefined;
  readonly recordStartPattern: RegExp | undefined;
  readonly prefix: RegExp | undefined;
  readonly signaturePattern: RegExp | undefined;
  readonly lines: readonly LineRule[];
  /** The names of all capture groups, JSON fields and CSV columns that the log map's rules use. */
  readonly referencedNames: ReadonlySet<string>;
}

/**
 * Returns true if a log map must supply this field of an event. Some fields that the trace format
 * requires may be left out of a map, because they can be inferred from other log lines.
 */
const isRequiredInMap = (kind: string, field: string): boolean =>
  field !== 'kind' &&
  field !== 'at' &&
  field !== 'votes' &&
  !(field === 'value' && SLOT_KINDS.has(kind));

function requiredConfigureFields(
  { pending }: Readonly<Record<string, unknown>>,
  profile: MapFile['header']['profile'],
): readonly string[] {
  if (!isWholeLog({ profile })) return EPOCH_FIELDS;
  return pending === true ? [] : ['members'];
}

/**
 * Returns the map's pattern for the names of acceptors. If the map has no such pattern, every node
 * is an acceptor.
 */
export const acceptorPatternOf = ({ header }: MapFile): string | undefined =>
  typeof header.quorums?.of === 'string' ? header.quorums.of : undefined;

/** Returns the sentences that every report prints about what the map cannot check. */
export const limitationsOf = ({ experimental, blind = [] }: MapFile): readonly string[] =>
  experimental === true
    ? ['This map is experimental: it was never tested on a running system.', ...blind]
    : blind;

/** Returns the objects in a template's list, which may repeat with `each`. */
const objectsIn = (list: unknown): Readonly<Record<string, unknown>>[] =>
  (Array.isArray(list) ? (list as unknown[]) : []).filter(
    (item): item is Record<string, unknown> => typeof item === 'object' && item !== null,
  );

type Path = readonly (string | number)[];

const MAP_FORMAT_HINT =
  'See docs/reference/maps.md for the syntax, or run "paxcheck map sanlock" for an example.';

/** Parses and compiles a map. Throws a TraceError with the map's line at the first error. */
export const readMap = (text: string, file: string): LogMap => compilerFor(text, file).compile();

function compilerFor(text: string, file: string): MapCompiler {
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { lineCounter, prettyErrors: false });
  const [error] = document.errors;
  if (error !== undefined)
    throw traceError(
      'INVALID_JSON',
      { file, line: lineCounter.linePos(error.pos[0]).line },
      { expected: 'YAML or JSON', got: showText(error.message), hint: MAP_FORMAT_HINT },
    );
  return new MapCompiler(document, lineCounter, file);
}

/** A rule as written, with the compiler of the map file that contains it. */
interface RuleDefinition {
  readonly compiler: MapCompiler;
  readonly line: MapLine;
  readonly index: number;
}

const withoutSample = ({ sample: _, ...line }: MapLine): MapLine => line;

/** Compiling the schema takes longer than reading a map, so all maps share the result. */
let schemaValidator: ValidateFunction<MapFile> | undefined;

class MapCompiler {
  constructor(
    private readonly document: Document,
    private readonly lineCounter: LineCounter,
    private readonly file: string,
  ) {}

  compile(): LogMap {
    const { source, definitions } = this.resolveIncludes();
    const {
      patterns = {},
      header: { profile, stamp },
    } = source;
    if (isWholeLog({ profile }) && stamp === undefined)
      throw this.createError(
        ['header'],
        'a "stamp" field: "entry" for Raft, or "history" for other whole-log protocols',
        'none',
        'spec/whole-logs.md explains "stamp".',
      );
    this.validateExceptions(source);
    const compile = (path: Path, text: string | undefined): RegExp | undefined =>
      text === undefined ? undefined : this.compileRegExp(path, text, patterns);
    compile(['header', 'quorums', 'of'], acceptorPatternOf(source));
    for (const [eventIndex, event] of (source.first ?? []).entries())
      this.validateEventTemplate(['first', eventIndex], event, profile, []);
    const lines = definitions.map(({ compiler, line, index }) =>
      compiler === this
        ? this.compileRule(line, index, source)
        : // This map's patterns may replace those for which the sample was written.
          {
            ...compiler.compileRule(withoutSample(line), index, source),
            includedFrom: compiler.file,
          },
    );
    this.validateJoin(source, lines);
    this.validateGenerations(source);
    return {
      name: source.name ?? this.file,
      requestedName: this.file,
      source,
      file: compile(['file'], source.file),
      recordStartPattern: compile(['begin'], source.begin),
      prefix: compile(['prefix'], source.prefix),
      signaturePattern: compile(['signature'], source.signature),
      lines,
      referencedNames: new Set(
        [...JSON.stringify(source).matchAll(/\{([A-Za-z_][\w.]*)(?:[+-]([A-Za-z_][\w.]*))?/g)]
          .flatMap(([, name, operand]) => (operand === undefined ? [name!] : [name!, operand]))
          .concat(source.lines.flatMap(({ lists = {} }) => Object.keys(lists))),
      ),
    };
  }

  /** Returns the map with the patterns and rules that it includes, and the origin of each rule. */
  private resolveIncludes(): { source: MapFile; definitions: readonly RuleDefinition[] } {
    const data: unknown = this.document.toJS({ maxAliasCount: 100 });
    // A map that includes rules needs none of its own.
    const source = this.validateSchema(
      this.document.has('include') ? { lines: [], ...(data as object) } : data,
    );
    const { include, lines } = source;
    if (include === undefined && lines.length === 0)
      throw this.createError(['lines'], 'at least one rule', 'none', MAP_FORMAT_HINT);
    const ownDefinitions = lines.map((line, index) => ({ compiler: this, line, index }));
    if (include === undefined) return { source, definitions: ownDefinitions };
    const text = builtInMapText(include);
    if (text === undefined)
      throw this.createError(
        ['include'],
        'the name of a built-in map',
        showJson(include),
        didYouMean(include, builtInMapNames(), 'Run "paxcheck map" to list the built-in maps.'),
      );
    const included = compilerFor(text, include).resolveIncludes();
    const definitions = [...ownDefinitions, ...included.definitions];
    return {
      source: {
        ...source,
        patterns: { ...included.source.patterns, ...source.patterns },
        lines: definitions.map(({ line }) => line),
      },
      definitions,
    };
  }

  private validateExceptions({ header: { exceptions = [] } }: MapFile): void {
    for (const [index, id] of exceptions.entries())
      if (!isExceptionId(id))
        throw this.createError(
          ['header', 'exceptions', index],
          'the id of an exception',
          showJson(id),
          suggestException(id),
        );
  }

  private validateGenerations({ generations, sort, header }: MapFile): void {
    if (generations === true && (sort === undefined || !isMultiPaxos(header)))
      throw this.createError(
        ['generations'],
        'a map with the profile multi and "sort"',
        '"generations" in a different kind of map',
        'Capture the time of each line in "prefix", and name that capture in "sort".',
      );
  }

  private validateJoin({ join = {} }: MapFile, rules: readonly LineRule[]): void {
    for (const name of Object.keys(join)) {
      const isSupplied = rules.some(
        ({ pattern, set = {} }) =>
          pattern.source.includes(`(?<${name}>`) || Object.hasOwn(set, name),
      );
      if (!isSupplied)
        throw this.createError(
          ['join', name],
          'a capture that a rule supplies',
          showJson(name),
          'Capture it in the "match" of a rule, or assign it with "set".',
        );
    }
  }

  private validateSchema(data: unknown): MapFile {
    const validate = (schemaValidator ??= new Ajv2020({
      validateSchema: false,
      strict: false,
    }).compile<MapFile>(schema));
    if (validate(data)) return data;
    const {
      instancePath,
      params,
      message = 'must match the map schema',
    } = validate.errors!.at(-1)!;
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
      throw this.createError(
        [...path, additionalProperty],
        `one of the fields ${fields.join(', ')}`,
        showJson(additionalProperty),
        didYouMean(additionalProperty, fields, MAP_FORMAT_HINT),
      );
    }
    throw this.createError(
      path,
      allowedValues === undefined
        ? `a value that ${message}`
        : allowedValues.map((value) => showJson(value)).join(' or '),
      showJson(this.document.getIn(path) ?? data),
      MAP_FORMAT_HINT,
    );
  }

  private compileRule(
    { match, lists, strip, sample, ...actions }: MapLine,
    index: number,
    source: MapFile,
  ): LineRule {
    const { patterns = {}, header } = source;
    const { events, members, when } = actions;
    const path = ['lines', index];
    const pattern = this.compileRegExp([...path, 'match'], match, patterns);
    if (sample !== undefined && !pattern.test(sample))
      throw this.createError(
        [...path, 'sample'],
        'a sample that matches the pattern',
        showJson(sample),
        `Correct the sample or the pattern, which is ${showJson(match)}.`,
      );
    if (when !== undefined && !OPERATORS.has(when[1]))
      throw this.createError(
        [...path, 'when', 1],
        `one of the operators ${[...OPERATORS.keys()].join(', ')}`,
        showJson(when[1]),
        MAP_FORMAT_HINT,
      );
    for (const [eventIndex, event] of (events ?? []).entries())
      this.validateEventTemplate(
        [...path, 'events', eventIndex],
        event,
        header.profile,
        Object.keys(lists ?? {}),
      );
    if (members !== undefined)
      this.validateMembersTemplate([...path, 'members'], members, lists ?? {}, source);
    if (actions.unreadable !== undefined && (events ?? members) !== undefined)
      throw this.createError(
        [...path, 'unreadable'],
        'a rule without "events" and "members"',
        'a rule with them',
        'Move "unreadable" to a later rule, which then applies to the remaining lines.',
      );
    const compileEach = (
      field: string,
      texts: Readonly<Record<string, string>>,
    ): Record<string, RegExp> =>
      Object.fromEntries(
        Object.entries(texts).map(([name, text]) => [
          name,
          new RegExp(this.compileRegExp([...path, field, name], text, patterns), 'gs'),
        ]),
      );
    return {
      ...actions,
      pattern,
      match,
      line: this.lineOf(path),
      ...(lists && {
        lists: compileEach('lists', lists),
        itemStarts: compileEach('lists', itemStartsOf(lists)),
      }),
      ...(strip && { strip: compileEach('strip', strip) }),
    };
  }

  private validateMembersTemplate(
    path: Path,
    { each: listName, epoch, from }: NonNullable<MapLine['members']>,
    lists: NonNullable<MapLine['lists']>,
    { header: { profile, quorums }, trace }: MapFile,
  ): void {
    if (!Object.hasOwn(lists, listName))
      throw this.createError(
        [...path, 'each'],
        'the name of one of the "lists" of this rule',
        showJson(listName),
        `Add a pattern for one member, such as lists: { ${listName}: '%{name:node}' }.`,
      );
    if (epoch === undefined && from !== undefined)
      throw this.createError(
        path,
        '"epoch" together with "from"',
        'no epoch',
        'Add "epoch", or remove "from".',
      );
    const hasMajorities = (quorums?.kind ?? 'majority') === 'majority';
    if (
      epoch !== undefined &&
      (!isMultiPaxos({ profile }) || trace !== undefined || !hasMajorities)
    )
      throw this.createError(
        [...path, 'epoch'],
        'a map with the profile multi, majority quorums and no "trace"',
        '"epoch" in a different kind of map',
        'Remove "epoch". The members are then all nodes that any line lists.',
      );
  }

  private validateEventTemplate(
    path: Path,
    event: Readonly<Record<string, unknown>>,
    profile: MapFile['header']['profile'],
    lists: readonly string[],
  ): void {
    const kind = String(event.kind);
    const replyFields = isRegister({ profile }) ? REPLY_FIELDS.get(kind) : undefined;
    const fields = [...(EVENT_FIELDS.get(kind) ?? []), ...(replyFields ?? [])];
    if (fields.length === 0)
      throw this.createError(
        [...path, 'kind'],
        `one of ${EVENT_KINDS.join(', ')}`,
        showJson(event.kind),
        didYouMean(kind, EVENT_KINDS, 'spec/trace-format.md defines the event kinds.'),
      );
    const listItems = [event.votes, event.ops, event.members, event.outgoing].flatMap(objectsIn);
    for (const { each: listName } of [event, ...listItems]) {
      if (listName !== undefined && !lists.includes(listName as string))
        throw this.createError(
          path,
          '"each" to name one of the "lists" of this rule',
          showJson(listName),
          `Add a pattern for one list item, such as lists: { ${listName as string}: '%{int:slot}' }.`,
        );
    }
    const unknownField = Object.keys(event).find(
      (field) =>
        !fields.includes(field) &&
        field !== 'each' &&
        !field.startsWith('x-') &&
        !(field === 'sameAs' && fields.includes('value')),
    );
    if (unknownField !== undefined)
      throw this.createError(
        [...path, unknownField],
        `a field of the ${kind} event (${fields.join(', ')})`,
        showJson(unknownField),
        didYouMean(unknownField, fields, 'Remove the field.'),
      );
    const hasReplicatedLog = isMultiPaxos({ profile }) || isWholeLog({ profile });
    if (!hasReplicatedLog && (isCommandKind(kind) || 'ops' in event))
      throw this.createError(
        [...path, 'ops' in event ? 'ops' : 'kind'],
        `no commands in the profile ${profile}`,
        showJson('ops' in event ? 'ops' : kind),
        'Commands belong to slots. Remove this, or write "profile: multi" in the header.',
      );
    for (const [index, vote] of objectsIn(event.votes).entries())
      this.validateVoteTemplate([...path, 'votes', index], vote, profile);
    const positionField = isWholeLog({ profile })
      ? KINDS_WITH_LOG_LENGTH.has(kind) && 'upto'
      : isMultiPaxos({ profile }) && SLOT_KINDS.has(kind) && !('upto' in event) && 'slot';
    const requiredFields = [
      ...(REQUIRED_FIELDS.get(kind) ?? REQUIRED_REPLY_FIELDS).filter((field) =>
        isRequiredInMap(kind, field),
      ),
      ...(positionField === false ? [] : [positionField]),
      ...(kind === 'configure' ? requiredConfigureFields(event, profile) : []),
    ];
    const missingField = requiredFields.find((field) => !(field in event));
    if (missingField !== undefined)
      throw this.createError(
        path,
        `${requiredFields.join(' and ')} in the ${kind} event`,
        `no ${missingField}`,
        `Add ${missingField}: '{${missingField}}' to the event, and make a pattern ` +
          `capture {${missingField}} in this log line or an earlier one.`,
      );
  }

  private validateVoteTemplate(
    path: Path,
    vote: Readonly<Record<string, unknown>>,
    profile: MapFile['header']['profile'],
  ): void {
    if ('chosen' in vote && isRegister({ profile }))
      throw this.createError(
        [...path, 'chosen'],
        `no "chosen" in the profile ${profile}`,
        'the field',
        'Report the vote with its ballot.',
      );
    if ('chosen' in vote ? vote.chosen !== true || !('value' in vote) : !('ballot' in vote))
      throw this.createError(
        path,
        'a vote with a ballot, or with a value and "chosen: true"',
        showJson(vote),
        MAP_FORMAT_HINT,
      );
  }

  private compileRegExp(
    path: Path,
    text: string,
    customPatterns: Readonly<Record<string, string>>,
  ): RegExp {
    try {
      return compilePattern(text, customPatterns);
    } catch (error) {
      throw this.createError(
        path,
        'a JavaScript regular expression, with %{...} for named patterns',
        showText((error as Error).message),
        MAP_FORMAT_HINT,
      );
    }
  }

  private createError(path: Path, expected: string, actual: string, hint: string): TraceError {
    return traceError(
      'BAD_VALUE',
      { file: this.file, line: this.lineOf(path), field: showPath(path) },
      { expected, got: actual, hint },
    );
  }

  /** Returns the line of the YAML node at `path`, or of its nearest existing ancestor. */
  private lineOf(path: Path): number {
    for (let length = path.length; length > 0; length--) {
      const node = this.document.getIn(path.slice(0, length), true) as
        | { readonly range?: readonly number[] }
        | undefined;
      if (node?.range?.[0] !== undefined) return this.lineCounter.linePos(node.range[0]).line;
    }
    return 1;
  }
}

/** A character of a pattern that opens no field, group, class or alternative. */
const PLAIN = String.raw`(?:\\.|[^\\%([|])`;
const ITEM_START = new RegExp(String.raw`^${PLAIN}*%\{[^}]+\}(${PLAIN}+)(?=%\{|\()`);

/** Cuts each pattern before its second field. A mere space between the fields identifies no item. */
const itemStartsOf = (lists: NonNullable<MapLine['lists']>): Record<string, string> =>
  Object.fromEntries(
    Object.entries(lists).flatMap(([name, pattern]) => {
      const [start = '', separator = ''] = ITEM_START.exec(pattern) ?? [];
      return /^(?:\\s|[ .*+?])*$/.test(separator) ? [] : [[name, start]];
    }),
  );
