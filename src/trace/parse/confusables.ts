/** Escapes confusable characters, so that two different values never look the same in a report. */

/** Escapes every UTF-16 code unit as \uXXXX, as JSON does. */
export const escapeCodeUnits = (text: string): string =>
  text.replace(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/**
 * Matches dashes that resemble "-", ligatures, and characters that are canonically equivalent to
 * another one.
 */
const CONFUSABLE_CHARACTER =
  // oxlint-disable-next-line no-misleading-character-class -- each by itself
  /[\u2010-\u2013\u2212\ufb00-\ufb06\u0340\u0341\u0343\u0344\u0374\u037e\u0387\u1fbe\u1fef\u2126\u212a\u212b]/g;

/** Matches a character followed by combining marks, which may have a precomposed equivalent. */
const COMBINING_SEQUENCE = /(\P{M})(\p{M}+)/gu;

/**
 * The Cyrillic letters that look like Latin letters. GREEK_LOOKALIKES lists the Greek equivalents.
 */
const CYRILLIC_LOOKALIKES = 'АВЕКМНОРСТУХЅІЈԌԚԜаеорсухѕіјһԁԛԝӏ';
const GREEK_LOOKALIKES = 'ΑΒΕΖΗΙΚΜΝΟΡΤΥΧονϲϳ';
const LOOKALIKE_LETTER = new RegExp(`[${CYRILLIC_LOOKALIKES}${GREEK_LOOKALIKES}]`, 'g');
/** Matches words that look Latin but contain Cyrillic or Greek letters. */
const PSEUDO_LATIN_WORD = new RegExp(
  `(?<!\\p{L})[A-Za-z${CYRILLIC_LOOKALIKES}${GREEK_LOOKALIKES}]*[${CYRILLIC_LOOKALIKES}` +
    `${GREEK_LOOKALIKES}][A-Za-z${CYRILLIC_LOOKALIKES}${GREEK_LOOKALIKES}]*(?!\\p{L})`,
  'gu',
);
/**
 * Matches a letter that is unmistakably Cyrillic or Greek. Text with such a letter is visibly not
 * Latin, so its purely Cyrillic or Greek words need no escaping.
 */
const DISTINCTLY_NON_LATIN = new RegExp(
  `(?![${CYRILLIC_LOOKALIKES}${GREEK_LOOKALIKES}])[\\p{Script=Cyrillic}\\p{Script=Greek}]`,
  'u',
);

const PRINTABLE_ASCII = /^[\x20-\x7e]*$/;

/** Returns the text with confusable characters written as \uXXXX. */
export function escapeConfusables(text: string): string {
  if (PRINTABLE_ASCII.test(text)) return text;
  const isNonLatinText = DISTINCTLY_NON_LATIN.test(text);
  return text
    .replace(COMBINING_SEQUENCE, (sequence, letter: string, marks: string) =>
      sequence.normalize('NFC') === sequence ? sequence : letter + escapeCodeUnits(marks),
    )
    .replace(CONFUSABLE_CHARACTER, escapeCodeUnits)
    .replace(PSEUDO_LATIN_WORD, (word) =>
      isNonLatinText && !/[A-Za-z]/.test(word)
        ? word
        : word.replace(LOOKALIKE_LETTER, escapeCodeUnits),
    );
}
