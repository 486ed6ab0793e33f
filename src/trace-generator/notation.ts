/** The short notation of events in example traces and tests, and some runs to begin with. */

import { isMultiPaxos, isWholeLog } from '../trace/wire/profiles.js';
import type { TraceEvent, TraceHeader } from '../trace/wire/wire.js';

type Profile = TraceHeader['profile'];
type Fields = Record<string, unknown>;

/** An event, or its text in the short notation. */
export type Step = string | TraceEvent;
/** A list of steps, or their texts separated by semicolons or line breaks. */
export type Script = string | readonly Step[];

const SYNOD_FIELDS = {
  propose: ['value'],
  prepare: ['ballot'],
  promise: ['ballot'],
  accept: ['ballot', 'value'],
  accepted: ['ballot', 'value'],
  nack: ['ballot', 'of'],
  chosen: ['value'],
  decided: ['value'],
  restart: ['promised'],
  state: ['promised'],
};
const REPLICA_FIELDS = {
  applied: ['slot', 'value'],
  executed: ['slot', 'op', 'result'],
  skipped: ['slot', 'op', 'result'],
  snapshot: ['upto'],
  trim: ['upto'],
  read: ['upto'],
  returned: ['op', 'slot'],
  failed: ['op'],
};

/** The fields that a step may give without their names, in order. */
const POSITIONAL_FIELDS: Record<Profile, Record<string, readonly string[]>> = {
  synod: SYNOD_FIELDS,
  fast: SYNOD_FIELDS,
  register: { ...SYNOD_FIELDS, returned: ['op', 'value'], unknown: ['op'] },
  multi: { ...SYNOD_FIELDS, ...REPLICA_FIELDS },
  'whole-log': {
    ...REPLICA_FIELDS,
    propose: ['op'],
    promise: ['ballot', 'to', 'last'],
    accept: ['ballot', 'upto'],
    accepted: ['ballot', 'upto'],
    chosen: ['ballot', 'upto'],
    decided: ['upto'],
  },
};
const KINDS_WITH_VOTES = ['promise', 'restart', 'state'];

/** Parses JSON in which strings need no quotes, such as `[n1,n2]`. */
const parseJson = (text: string): unknown =>
  JSON.parse(
    text.replaceAll(/"[^"]*"|\b[a-z][\w+]*/gi, (word) =>
      /^(".*|true|false|null)$/.test(word) ? word : `"${word}"`,
    ),
  );

/** In Multi-Paxos, a value is in slot 1 unless it ends like `x@2`. */
function parseValue(profile: Profile, text: string): Fields {
  if (!isMultiPaxos({ profile })) return { value: parseJson(text) };
  const [value = '', slot = 1] = text.split('@');
  return { slot: Number(slot), value: parseJson(value) };
}

/**
 * Parses a step such as `a1 promise 2 1:x to=p1`: the node, the kind, and then the fields. `1:x`
 * reports a vote for x in ballot 1, and `chosen:x` a chosen value. Named fields imply no others, so
 * `promise 2` reports that there are no votes, whereas `promise ballot=2` omits the report.
 */
export function eventOf(profile: Profile, step: Step): TraceEvent {
  if (typeof step !== 'string') return step;
  const [at, kind = '', ...words] = step.trim().split(/\s+/);
  const names = [...(POSITIONAL_FIELDS[profile][kind] ?? [])];
  const event: Fields = { at, kind };
  const votes: Fields[] = [];
  for (const word of words) {
    const [, label = '', separator, text = ''] = /^([\w-]+)([=:])(.*)/.exec(word) ?? [];
    if (separator === '=') event[label] = parseJson(text);
    else if (separator === ':') {
      const source = label === 'chosen' ? { chosen: true } : { ballot: Number(label) };
      votes.push({ ...source, ...parseValue(profile, text) });
      event.votes = votes;
    } else {
      const name = names.shift();
      if (name === undefined) throw new Error(`"${word}" needs a field name in "${step}".`);
      if (name === 'value' && !('slot' in event)) Object.assign(event, parseValue(profile, word));
      else event[name] = parseJson(word);
      if (!isWholeLog({ profile }) && KINDS_WITH_VOTES.includes(kind)) event.votes ??= votes;
    }
  }
  return event as unknown as TraceEvent;
}

/** Parses a script. A step such as `a,b accepted 2 y` stands for one event at each of the nodes. */
export const eventsOf = (profile: Profile, script: Script): TraceEvent[] =>
  (typeof script === 'string' ? script.split(/[;\n]/) : script).flatMap((step) => {
    if (typeof step !== 'string') return [step];
    if (step.trim() === '') return [];
    const event = eventOf(profile, step);
    return event.at.split(',').map((at) => ({ ...event, at }));
  });

export const P1_ELECTED = ['p1 prepare 1', 'a1 promise 1', 'a2 promise 1'];
export const PROPOSED_X = [...P1_ELECTED, 'p1 accept 1 x'];
export const VOTED_X = [...PROPOSED_X, 'a1 accepted 1 x'];
export const CHOSEN_X = [...VOTED_X, 'a2 accepted 1 x'];
