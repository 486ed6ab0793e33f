/** Writes a draft map as YAML, with a CONFIRM comment on every guess. */

import { toPrintable } from '../../trace/parse/show.js';
import type { LogFieldRoles } from './fields.js';
import { nodePrefixPattern } from './prefix.js';
import { draftRaftRules } from './raft-rules.js';
import { isRaftLog } from './raft-vocabulary.js';
import {
  type DraftEvent,
  type DraftRule,
  type DraftRules,
  type Template,
  draftRules,
} from './rules.js';
import type { MessageShape } from './shapes.js';
import { DRAFT_PATTERNS } from './tokens.js';

/** The guessed format of the log files. */
export interface LogFormat {
  readonly input: 'lines' | 'json' | 'csv';
  readonly fields: LogFieldRoles | null;
  readonly begin: string | undefined;
  /** The node names in the lines' prefixes. Empty if the file name identifies the node. */
  readonly nodes: readonly string[];
}

/** Stands in the draft's `blind` list, which every report repeats. */
export const DRAFT_WARNING =
  'This map is an unreviewed draft, so the verdict may be wrong. Review its CONFIRM comments.';

export const NODE_IN_FILE_NAME = '^(?<at>.+?)(?:\\.(?:log|txt|out|csv|json|ndjson|jsonl)\\b.*)?$';
/** Keeps "accepting 3" from matching inside "not accepting 3" or "we are accepting 3". */
const START_AFTER_PUNCTUATION = '(?<![A-Za-z] |\\w)';
const START_AFTER_WORD = '(?<!\\b(?:not|Not|NOT) |\\w)';
const BALLOT_ORDERS = {
  numbers: 'Ballots are ordered by the numbers in them, from left to right.',
  timeuuid: 'Ballots are version 1 UUIDs, ordered by their time.',
};
const MAX_LISTED_SHAPES = 12;
const MAX_COMMENT_SAMPLE_LENGTH = 120;

/** Quotes a YAML string. Control characters from the log file become escape sequences. */
const quote = (text: string): string =>
  toPrintable(text) === text && !/[\n\t]/.test(text)
    ? `'${text.replaceAll("'", "''")}'`
    : toPrintable(JSON.stringify(text));
const comment = (text: string): string => `# ${toPrintable(text.replace(/\s+/g, ' '))}`;
const confirm = (text: string): string => comment(`CONFIRM: ${text}`);
const formatName = (name: string): string => (/^\w+$/.test(name) ? name : quote(name));
const formatTemplate = (template: Template): string =>
  typeof template === 'string'
    ? formatName(template)
    : `[${template.map(formatTemplate).join(', ')}]`;
const formatObject = (object: DraftEvent): string =>
  `{ ${Object.entries(object)
    .map(([name, text]) => `${formatName(name)}: ${formatTemplate(text)}`)
    .join(', ')} }`;

interface ProfileText {
  readonly guess: string;
  readonly header: string;
  /** An event, for a draft that has none. */
  readonly example: string;
  readonly hasValues: boolean;
}

const MULTI_TEXT: ProfileText = {
  guess: 'The logs hold one replicated log. If they hold several, add "trace".',
  header: 'profile: multi',
  example: "{ kind: accepted, ballot: '{ballot}', slot: '{slot}', value: '{value}' }",
  hasValues: true,
};

const PROFILE_TEXTS: Readonly<Record<DraftRules['profile'], ProfileText>> = {
  multi: MULTI_TEXT,
  synod: {
    ...MULTI_TEXT,
    guess: 'The logs hold one decision. Use "register" for a value that changes.',
    header: 'profile: synod',
  },
  'whole-log': {
    guess:
      'The logs hold one Raft group, whose terms are the ballots. If they hold several, add "trace".',
    header: 'profile: whole-log, stamp: entry',
    example: "{ kind: accept, ballot: '{term}', upto: '{lastIndex}' }",
    hasValues: false,
  },
};

function headerLines({ profile, trace, ballots, acceptors }: DraftRules): string[] {
  const { guess, header } = PROFILE_TEXTS[profile];
  const quorums = acceptors === undefined ? '' : `, quorums: { of: ${quote(acceptors)} }`;
  return [
    confirm(trace === undefined ? guess : 'Each key is one single-decree Paxos instance.'),
    confirm('Is a node that never promises or votes still an acceptor? Add to the header'),
    comment(
      `"quorums: { of: '^acceptor' }" to name the acceptors, or "quorums: { kind: majority }" if all are.`,
    ),
    comment('In "complete", list the event kinds that are always logged.'),
    `header: { ${header}${quorums}, complete: [] }`,
    ...(trace === undefined ? [] : [`trace: ${quote(trace)}`]),
    ...(ballots === 'integer' ? [] : [confirm(BALLOT_ORDERS[ballots]), `ballots: ${ballots}`]),
  ];
}

function formatLines({ input, fields, begin }: LogFormat): string[] {
  return [
    ...(fields === null
      ? []
      : [
          `input: ${input}`,
          confirm('This field holds the message.'),
          `text: ${quote(fields.messageField)}`,
        ]),
    ...(begin === undefined
      ? []
      : [confirm('An indented line continues the record before it.'), `begin: ${quote(begin)}`]),
  ];
}

function nodeLines({ fields, nodes }: LogFormat): string[] {
  if (fields?.nodeField !== undefined)
    return [confirm(`The field "${fields.nodeField}" names the node that logged the record.`)];
  return nodes.length === 0
    ? [
        confirm('Each node has its own log file, named after the node.'),
        `file: ${quote(NODE_IN_FILE_NAME)}`,
      ]
    : [
        confirm(`Each line names the node that logged it: ${nodes.join(', ')}.`),
        `prefix: ${quote(nodePrefixPattern(nodes))}`,
        'scope: [at]',
      ];
}

function ruleLines(
  { shapes, match, lists, strip, unreadable, events, guesses }: DraftRule,
  nodeField: string | undefined,
): string[] {
  const at = nodeField === undefined ? {} : { at: `{${nodeField}}` };
  return [
    '',
    ...guesses.map((guess) => `  ${confirm(guess)}`),
    `  - match: ${quote(`%{start}${match}`)}`,
    `    sample: ${quote(shapes[0]!.sample)}`,
    ...(lists === undefined ? [] : [`    lists: ${formatObject(lists)}`]),
    ...(strip === undefined ? [] : [`    strip: ${formatObject(strip)}`]),
    ...(unreadable === undefined ? [] : [`    unreadable: ${quote(unreadable)}`]),
    ...(events.length === 0
      ? []
      : [`    events: [${events.map((event) => formatObject({ ...at, ...event })).join(', ')}]`]),
  ];
}

/** Rules without events, as a starting point when no message looks like a protocol step. */
const placeholderRules = (shapes: readonly MessageShape[]): DraftRule[] =>
  shapes.slice(0, MAX_LISTED_SHAPES).map((shape) => ({
    shapes: [shape],
    match: shape.tokens.map(({ pattern }) => pattern).join(''),
    events: [],
    guesses: [],
  }));

function missingPartLines({ rules, profile, stepMeanings }: DraftRules): string[] {
  const { example, hasValues } = PROFILE_TEXTS[profile];
  const kinds = Object.keys(stepMeanings);
  const events = rules.flatMap((rule) => rule.events);
  if (events.length === 0)
    return [
      comment('No message was recognised as a Paxos step. The rules below have no events yet.'),
      comment('Check the log level. Then capture fields, as in %{int:slot}, and add events:'),
      `#   events: [${example}]`,
      comment(`The main kinds are ${kinds.join(', ')}.`),
    ];
  return [
    ...kinds
      .filter((kind) => !events.some((event) => event.kind === kind))
      .map((kind) =>
        comment(`MISSING: No line was found in which a node ${stepMeanings[kind]!} (${kind}).`),
      ),
    ...(!hasValues || events.some((event) => 'value' in event)
      ? []
      : [
          comment(
            'MISSING: No value was found. Without "value" or "sameAs", proposals cannot be compared.',
          ),
        ]),
  ];
}

function unusedShapeLines(shapes: readonly MessageShape[], rules: readonly DraftRule[]): string[] {
  const usedShapes = new Set(rules.flatMap((rule) => rule.shapes));
  const unusedShapes = shapes.filter((shape) => !usedShapes.has(shape));
  const list = (title: string, listed: readonly MessageShape[]): string[] =>
    listed.length === 0
      ? []
      : ['', comment(title), ...listed.slice(0, MAX_LISTED_SHAPES).map(describeShape)];
  return [
    ...list(
      'Unused messages with Paxos keywords, most frequent first:',
      unusedShapes.filter(({ step }) => step !== undefined),
    ),
    ...list(
      'Other unused messages:',
      unusedShapes.filter(({ step }) => step === undefined),
    ),
  ];
}

function describeShape({ count, sample, variables }: MessageShape): string {
  const fields = variables
    .filter(({ tokenIndex }) => tokenIndex === undefined)
    .map(({ label }) => label);
  const fieldList = fields.length === 0 ? '' : ` (fields: ${fields.join(', ')})`;
  return comment(`${count} x ${sample.slice(0, MAX_COMMENT_SAMPLE_LENGTH)}${fieldList}`);
}

export interface Draft {
  readonly yaml: string;
  /** The most frequent messages that may be steps which the draft cannot read. */
  readonly unmapped: readonly string[];
}

function unmappedSamples(
  shapes: readonly MessageShape[],
  { rules, profile }: DraftRules,
): string[] {
  const mapped = rules.filter(({ events }) => events.length > 0);
  const kinds = new Set(mapped.flatMap((rule) => rule.shapes.map(({ step }) => step?.kind)));
  const unreadable = rules.flatMap((rule) => (rule.unreadable === undefined ? [] : rule.shapes));
  const isMissing = ({ step }: MessageShape): boolean =>
    PROFILE_TEXTS[profile].hasValues &&
    step !== undefined &&
    step.kind !== 'nack' &&
    !step.isReceived &&
    !kinds.has(step.kind);
  return shapes
    .filter((shape) => mapped.length === 0 || unreadable.includes(shape) || isMissing(shape))
    .slice(0, MAX_LISTED_SHAPES)
    .map(({ sample }) =>
      toPrintable(sample.replace(/\s+/g, ' ').slice(0, MAX_COMMENT_SAMPLE_LENGTH)),
    );
}

/** `shapes` must be sorted by descending frequency. */
export function draftMap(shapes: readonly MessageShape[], format: LogFormat): Draft {
  const draft = isRaftLog(shapes) ? draftRaftRules(shapes) : draftRules(shapes);
  const rules = draft.rules.length > 0 ? draft.rules : placeholderRules(shapes);
  const followsWord = rules.some((rule) => rule.shapes.some((shape) => shape.followsWord));
  const settings = [...headerLines(draft), ...formatLines(format), ...nodeLines(format)];
  const lines = rules.flatMap((rule) => ruleLines(rule, format.fields?.nodeField)).slice(1);
  const usedPatterns = Object.entries(DRAFT_PATTERNS).filter(([name]) =>
    [...settings, ...lines].some((line) => line.includes(`%{${name}`)),
  );
  const yaml = [
    comment('A draft from "paxcheck map new". Each CONFIRM comment marks a guess.'),
    comment('Compare each guess with the source code and the output of "paxcheck map try".'),
    ...missingPartLines(draft),
    'format: paxcheck-map',
    'version: 1',
    'name: draft',
    'blind: # Reports repeat this warning. Delete it when you have confirmed every guess.',
    `  - ${DRAFT_WARNING}`,
    ...settings,
    'patterns:',
    `  start: ${quote(followsWord ? START_AFTER_WORD : START_AFTER_PUNCTUATION)} # the start of a message, after any prefix`,
    ...usedPatterns.map(([name, pattern]) => `  ${name}: ${quote(pattern)}`),
    'lines:',
    ...lines,
    ...unusedShapeLines(shapes, rules),
  ].join('\n');
  return { yaml, unmapped: unmappedSamples(shapes, draft) };
}
