/**
 * Gives each value of a trace a short, unique label. Diagram symbols and table cells have room for
 * only a few characters, and truncation would make values with a common prefix look alike.
 */

/** The number of characters that fit in a diagram symbol. */
export const MAX_LABEL_LENGTH = 3;

/** Returns the label for a value's JSON text. The same text always gets the same label. */
export type ValueLabeler = (text: string) => string;

const withoutQuotes = (text: string): string => text.replace(/^"(\S+)"$/, '$1');

/** Returns the name at `index` in the sequence A, B, ..., Z, AA, AB, ... */
const letterName = (index: number): string =>
  (index < 26 ? '' : letterName(Math.floor(index / 26) - 1)) +
  String.fromCharCode('A'.charCodeAt(0) + (index % 26));

/**
 * Creates a labeler that keeps short values as they are and names the others with letters. Letters
 * are assigned in the order of `knownTexts`, and skip any letter that is itself a known value.
 */
export function createValueLabeler(knownTexts: readonly string[]): ValueLabeler {
  const literalValues = new Set(knownTexts.map(withoutQuotes));
  const labelByText = new Map<string, string>();
  const usedLabels = new Set<string>();
  let letterIndex = 0;
  const newLabel = (text: string): string => {
    const literal = withoutQuotes(text);
    // A letter would make the absence of a value look like a value.
    if (text === 'null') return text;
    if (literal.length <= MAX_LABEL_LENGTH && !usedLabels.has(literal)) return literal;
    for (;;) {
      const letters = letterName(letterIndex++);
      if (!literalValues.has(letters) && !usedLabels.has(letters)) return letters;
    }
  };
  const labelOf: ValueLabeler = (text) => {
    const label = labelByText.get(text) ?? newLabel(text);
    labelByText.set(text, label);
    usedLabels.add(label);
    return label;
  };
  for (const text of knownTexts) labelOf(text);
  return labelOf;
}

/** Returns true if a label is a letter name that the page must explain, not the value itself. */
export const isAlias = (label: string, text: string): boolean => label !== withoutQuotes(text);
