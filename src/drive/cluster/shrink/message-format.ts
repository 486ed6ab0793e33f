/**
 * Compares the messages of a saved schedule with those of nodes whose code has changed since. A fix
 * changes values, and may add or remove fields. Another implementation has other kinds and fields.
 */

import { isExactNumber, roundExactNumber, stringifyExactJson } from '../../../base/exact-json.js';
import { isObject, isSameJson } from '../../../base/objects.js';
import { sentTextOf } from '../../../report/schedule/action-text.js';
import type { Envelope } from '../../../schedule/schedule.js';

const KIND_FIELDS = [/^(m|msg|message)?_?type$/i, /^kind$/i, /^(tag|method|t|k)$/i];
const CODE_FIELD = /^(m|msg|message)?_?(type|kind|tag)$/i;
const BODY_FIELD = /^(body|msg|message|payload)$/i;

const fieldOf = (value: unknown, pattern: RegExp): unknown =>
  isObject(value) ? value[Object.keys(value).find((name) => pattern.test(name)) ?? ''] : undefined;

const isName = (value: unknown): value is string =>
  typeof value === 'string' && !isExactNumber(value);

const nameOfCode = (code: unknown): string | undefined =>
  typeof code === 'number' ? `type ${code}` : undefined;

/** Matches `Prepare` and `phase1a`, but no node name or slot. */
const VARIANT_NAME = /^(\D+|\D*\d[a-z]\D*|\D*(phase|round)_?\d\D*)$/i;
/** A variant without fields may be written as its bare name. */
const BARE_VARIANT = /^([A-Z][a-z]{2,})+$/;
const ENCODED_FIELD = /^(body|msg|message|payload|data|bytes)$/i;

/** Returns true if a message's only field is an enum's variant, and not a piece of data. */
function isVariant(name: string, content: unknown): boolean {
  if (!VARIANT_NAME.test(name)) return false;
  if (isObject(content)) return true;
  if (ENCODED_FIELD.test(name) || CODE_FIELD.test(name)) return false;
  return Array.isArray(content) || /^[A-Z]/.test(name);
}

/**
 * Returns the kind that a message names, as in `{"type":"prepare"}`, `{"Prepare":[0,1]}`,
 * `["prepare",1]` or `{"type":3}`. An envelope such as `{"rpc":"1.2","body":{...}}` has its body's kind.
 */
export function kindOf(message: unknown): string | undefined {
  if (isName(message)) return BARE_VARIANT.test(message) ? message : undefined;
  if (Array.isArray(message)) return isName(message[0]) ? message[0] : undefined;
  if (!isObject(message)) return undefined;
  for (const pattern of KIND_FIELDS) {
    const kind = fieldOf(message, pattern);
    if (isName(kind)) return kind;
  }
  const [name = '', ...otherNames] = Object.keys(message);
  const isWrapper = otherNames.length === 0 && isVariant(name, message[name]);
  const body = fieldOf(message, BODY_FIELD) ?? (isWrapper && fieldOf(message[name], BODY_FIELD));
  const ownKind = isWrapper ? name : nameOfCode(fieldOf(message, CODE_FIELD));
  if (isObject(body)) return kindOf(body) ?? ownKind;
  // A list in a body may also be a batch of the clients' short values.
  return ownKind ?? kindOf(body)?.match(/^[a-z]{3}.*/i)?.[0];
}

/** Returns a message as text. That of a program leaves out whether TCP has sent it before. */
export const textOf = ({ message }: Envelope): string =>
  sentTextOf(message)?.replace(/ \(resent\)$/, '') ?? stringifyExactJson(message);

const SLOT_FIELD = /^(slot|instance)/i;

/** Returns the one slot that a message seems to concern, as in `{"Accept":{"slot_num":7}}`. */
export function slotOf(message: unknown): number | undefined {
  if (!isObject(message)) return undefined;
  return Object.entries(message)
    .map(([name, value]) =>
      typeof value === 'number' && SLOT_FIELD.test(name) ? value : slotOf(value),
    )
    .find((slot) => slot !== undefined);
}

/** A key with a digit is probably data, such as a slot or a node. */
const isFieldName = (key: string): boolean => !/\d/.test(key);

/** Returns true if `message` equals `part`, apart from additional fields at any depth. */
export function isExtensionOf(message: unknown, part: unknown): boolean {
  if (Array.isArray(message) && Array.isArray(part))
    return (
      message.length === part.length &&
      part.every((item, index) => isExtensionOf(message[index], item))
    );
  // Earlier releases saved schedules with rounded numbers.
  if (!isObject(message) || !isObject(part))
    return message === part || roundExactNumber(message) === part;
  return (
    Object.keys(part).every((key) => isExtensionOf(message[key], part[key])) &&
    Object.keys(message).every((key) => key in part || isFieldName(key))
  );
}

/** Returns the field names that occur at each path, such as `append.entries`. */
function fieldsByPath(messages: readonly unknown[]): Map<string, Set<string>> {
  const fields = new Map<string, Set<string>>();
  const visit = (value: unknown, parentPath: readonly string[]): void => {
    if (Array.isArray(value)) for (const item of value) visit(item, parentPath);
    if (!isObject(value)) return;
    const kind = kindOf(value);
    const path =
      kind === undefined || parentPath.includes(kind) ? parentPath : [...parentPath, kind];
    for (const [key, child] of Object.entries(value)) {
      const name = isFieldName(key) ? key : '*';
      fields.set(path.join('.'), (fields.get(path.join('.')) ?? new Set<string>()).add(name));
      visit(child, [...path, name]);
    }
  };
  // Without a kind, different fields may only mean different kinds of message.
  for (const message of messages) if (kindOf(message) !== undefined) visit(message, []);
  return fields;
}

/** Returns what a message says apart from its kind. */
function contentOf(message: unknown): unknown {
  const kind = kindOf(message);
  if (kind === undefined) return message;
  if (!isObject(message)) return Array.isArray(message) ? message.slice(1) : null;
  if (isSameJson(Object.keys(message), [kind])) return message[kind];
  return Object.fromEntries(
    Object.entries(message)
      .filter(([name, value]) => value !== kind && !CODE_FIELD.test(name))
      .map(([name, value]) => [name, kindOf(value) === kind ? contentOf(value) : value]),
  );
}

/**
 * Says why the saved messages cannot come from the implementation that sent the others, or returns
 * undefined if they can. Either list may lack the implementation's rare kinds of message.
 */
export function findFormatMismatch(
  saved: readonly unknown[],
  sent: readonly unknown[],
): string | undefined {
  const sentKinds = new Set(sent.map(kindOf));
  const savedKinds = [...new Set(saved.map(kindOf))];
  const unknownKinds = savedKinds.filter((kind) => kind !== undefined && !sentKinds.has(kind));
  if (unknownKinds.length > savedKinds.length / 2)
    return `the nodes send no ${JSON.stringify(unknownKinds[0])} message`;
  // One renamed kind is enough to skip the deliveries that show the bug.
  const newMessages = sent.filter((message) => !savedKinds.includes(kindOf(message)));
  for (const kind of unknownKinds) {
    const content = contentOf(saved.find((message) => kindOf(message) === kind));
    const newKind = kindOf(newMessages.find((message) => isSameJson(contentOf(message), content)));
    if (newKind !== undefined)
      return `the nodes send ${JSON.stringify(newKind)} in place of the message ${JSON.stringify(kind)}`;
  }
  const sentFields = fieldsByPath(sent);
  for (const [path, savedNames] of fieldsByPath(saved)) {
    const sentNames = sentFields.get(path) ?? savedNames;
    const lostName = [...savedNames].find((name) => !sentNames.has(name));
    const newName = [...sentNames].find((name) => !savedNames.has(name));
    if (lostName !== undefined && newName !== undefined)
      return (
        `${JSON.stringify(path)} has the field ${JSON.stringify(lostName)} in the schedule, ` +
        `but the nodes send ${JSON.stringify(newName)}`
      );
  }
  return undefined;
}
