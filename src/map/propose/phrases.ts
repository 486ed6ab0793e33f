/** Finds the end of an unquoted value, which may hold spaces and brackets. */

import { CONFIDENCE, labelConfidence } from './vocabulary.js';

/** Words that join a value to the rest of its sentence. */
export const CONNECTOR = 'to|from|by|at|in|for|with|of|on|as|and|after|under|is|was|has|been';
const OUTCOME =
  /^(?:accepted|chosen|elected|decided|committed|learned|received|sent|(?:reject|refus|ignor|deni|fail)ed|not)\b/i;
const STARTS_WITH_CONNECTOR = new RegExp(`^(?:${CONNECTOR})\\b`);
const TRAILING_FILLER = new RegExp(`(?:[\\s,;|("']*\\s(?:${CONNECTOR}))*(?:[\\s,;|(]|\\s["'])*$`);
const PIECE = /"(?:[^"\\]|\\.)*"(?!:)|(?<!\w)'[^']*'(?!:)|\w+|[^]/g;
const FIELD = /^(\w+)(?: (?:id|no|num|number)\b)?["']?([\s=:#]*)(?:[-(<[{"']|\w*[0-9]|\w+[({])/i;

/** A weak label such as `b=` belongs to the value if the line already has a ballot. */
function startsField(text: string, labels: readonly string[]): boolean {
  const [, word = '', separator = ''] = FIELD.exec(text) ?? [];
  if (separator === '') return false;
  if (word === 'key') return separator !== ' ' && /^val/i.test(labels.at(-1)!);
  return (['ballot', 'slot', 'from'] as const).some((role) => {
    const confidence = labelConfidence(word, role);
    const isTaken = labels.some((label) => labelConfidence(label, role) >= CONFIDENCE.ambiguous);
    return (
      confidence === CONFIDENCE.clear ||
      (confidence === CONFIDENCE.ambiguous && !isTaken && /[=:]/.test(separator))
    );
  });
}

/**
 * Returns the value with which `text` starts, up to the next field of the protocol or the bracket
 * that encloses it. `labels` are those of the line so far, ending with the value's own.
 */
export function phraseAt(text: string, labels: readonly string[]): string {
  if (STARTS_WITH_CONNECTOR.test(text)) return '';
  let depth = 0;
  for (const { 0: piece, index } of text.matchAll(PIECE)) {
    if ('([{'.includes(piece)) depth++;
    else if (')]}'.includes(piece)) depth--;
    const rest = text.slice(index);
    const isOutside = depth === 0 || (depth === 1 && text.slice(0, index).endsWith(' ('));
    if (depth < 0 || piece === '\n' || piece === '\x1b') return text.slice(0, index).trimEnd();
    if (isOutside && (OUTCOME.test(rest) || startsField(rest, labels)))
      return text.slice(0, index).replace(TRAILING_FILLER, '');
  }
  return text;
}
