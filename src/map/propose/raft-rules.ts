/** Drafts the rules of a `whole-log` map from the messages of a Raft implementation. */

import { shortestPattern } from './message-pattern.js';
import {
  type RaftField,
  type RaftStep,
  RAFT_KEYWORDS,
  raftFieldsOf,
  raftKeywordIndexOf,
} from './raft-vocabulary.js';
import { type DraftEvent, type DraftRule, type DraftRules, mergeRules } from './rules.js';
import type { MessageShape, Variable } from './shapes.js';
import { splitIdentifiers } from './vocabulary.js';

const MEANINGS: Readonly<Record<RaftStep, string>> = {
  restart: 'starts with the state that it recovered',
  candidacy: 'becomes a candidate',
  request: 'asks for votes; its last entry applies to the election',
  vote: 'votes for a candidate; add "to" if the line names it as "at" would',
  election: 'becomes leader',
  proposal: 'appends an entry as leader',
  append: "stores the entries of this term's leader",
  commit: 'learns that entries are committed',
};

/** The kinds that a draft needs in order to find conflicting entries. */
const MISSING_STEPS: Readonly<Record<string, string>> = {
  promise: 'votes for a candidate in a term',
  accept: 'becomes leader, with its term and the index of its last entry',
  decided: 'gives its commit index',
};

/** The template of each field that a message has. */
type Templates = Partial<Record<RaftField, string>>;

/** Returns no event if the message lacks a field that the step's event needs. */
function eventsOf(step: RaftStep, templates: Templates): DraftEvent[] {
  const { term: ballot, lastTerm, lastIndex, commit, index } = templates;
  const last =
    lastTerm === undefined || lastIndex === undefined ? undefined : [lastTerm, lastIndex];
  const decisionsUpTo = (upto?: string): DraftEvent[] =>
    upto === undefined ? [] : [{ kind: 'decided', upto }];
  if (step === 'commit') return decisionsUpTo(commit ?? index);
  if (ballot === undefined || step === 'request') return [];
  if (step === 'restart')
    return [
      { kind: 'restart', promised: ballot, ...(last && { log: [last] }) },
      ...decisionsUpTo(commit),
    ];
  if (step === 'candidacy') return [{ kind: 'prepare', ballot }];
  if (step === 'vote') return [{ kind: 'promise', ballot, ...(last && { last }) }];
  const upto = index ?? lastIndex;
  if (upto === undefined) return [];
  if (step === 'append') return [{ kind: 'accepted', ballot, upto }];
  return [{ kind: 'accept', ballot, upto, ...(step === 'election' && last && { last }) }];
}

interface Message {
  readonly shape: MessageShape;
  readonly keywordIndex: number;
  readonly step: RaftStep;
  readonly fields: ReadonlyMap<RaftField, Variable>;
}

const isCampaign = ({ step }: Message): boolean => step === 'candidacy' || step === 'request';

/** The fields of a candidate's last entry, which an election line may omit. */
const capturedLastEntryOf = ({ fields }: Message): RaftField[] =>
  (['lastTerm', 'lastIndex'] as const).filter((name) => fields.get(name)?.tokenIndex !== undefined);

function ruleOf(
  message: Message,
  borrowedFields: readonly RaftField[],
  shapes: readonly MessageShape[],
): DraftRule | undefined {
  const { shape, keywordIndex, step, fields } = message;
  const templates: Templates = {};
  if (step === 'election') for (const name of borrowedFields) templates[name] = `{${name}}`;
  for (const [name, { label, tokenIndex }] of fields)
    templates[name] = `{${tokenIndex === undefined ? label : name}}`;
  const events = eventsOf(step, templates);
  const lentFields = isCampaign(message) ? capturedLastEntryOf(message) : [];
  if (events.length === 0 && lentFields.length === 0) return undefined;
  const isUsed = (name: RaftField): boolean =>
    lentFields.includes(name) || JSON.stringify(events).includes(templates[name]!);
  const usedFields = [...fields].filter(([name]) => isUsed(name));
  const [keyword] = RAFT_KEYWORDS[keywordIndex]!;
  const match = shortestPattern(shape, {
    captures: new Map(
      usedFields.flatMap(([name, { tokenIndex }]) =>
        tokenIndex === undefined ? [] : [[tokenIndex, name]],
      ),
    ),
    hasKeyword: (start) => keyword.test(splitIdentifiers(start)),
    otherShapes: shapes.filter((other) => raftKeywordIndexOf(other) !== keywordIndex),
  });
  const guesses = [
    `This line means that this node ${MEANINGS[step]}.`,
    ...usedFields.map(([name, { label }]) => `${templates[name]!} is the number "${label}".`),
    ...borrowedFields
      .filter((name) => step === 'election' && !fields.has(name) && isUsed(name))
      .map((name) => `{${name}} is not in this line; the candidate's is used.`),
  ];
  return { shapes: [shape], match, events, guesses };
}

/** Drafting a rule compares it with every shape, so only the most frequent shapes are considered. */
const MAX_STEP_SHAPES = 100;

/** `shapes` must be sorted by descending frequency. */
export function draftRaftRules(shapes: readonly MessageShape[]): DraftRules {
  const messages = shapes
    .flatMap((shape): Message[] => {
      const keywordIndex = raftKeywordIndexOf(shape);
      const step = RAFT_KEYWORDS[keywordIndex]?.[1];
      return step === undefined ? [] : [{ shape, keywordIndex, step, fields: raftFieldsOf(shape) }];
    })
    .filter(({ fields }) => fields.size > 0)
    .slice(0, MAX_STEP_SHAPES)
    .sort((a, b) => a.keywordIndex - b.keywordIndex);
  const borrowedFields = [...new Set(messages.filter(isCampaign).flatMap(capturedLastEntryOf))];
  const bestKeywordByStep = new Map<RaftStep, number>();
  const rules: DraftRule[] = [];
  for (const message of messages) {
    const { step, keywordIndex } = message;
    if (keywordIndex > (bestKeywordByStep.get(step) ?? Infinity)) continue;
    const rule = ruleOf(message, borrowedFields, shapes);
    if (rule === undefined) continue;
    bestKeywordByStep.set(step, keywordIndex);
    rules.push(rule);
  }
  return {
    rules: mergeRules(rules),
    profile: 'whole-log',
    trace: undefined,
    ballots: 'integer',
    stepMeanings: MISSING_STEPS,
  };
}
