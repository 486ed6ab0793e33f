/** Characters that look like others: two values that differ must not be printed alike. */

/** In UTF-16 units, as JSON writes them. */
export const escaped = (text: string): string =>
  text.replace(/[^]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Hyphens and a minus sign that are no "-", ligatures, and what is a canonical form of another character. */
const SINGLE =
  // eslint-disable-next-line no-misleading-character-class -- each by itself
  /[\u2010-\u2013\u2212\ufb00-\ufb06\u0340\u0341\u0343\u0344\u0374\u037e\u0387\u1fbe\u1fef\u2126\u212a\u212b]/g;

/** A letter whose marks follow it, where there is one character for them together. */
const MARKED = /(\P{M})(\p{M}+)/gu;

/** Letters of other scripts that look like Latin ones. */
const CYRILLIC = 'АВЕКМНОРСТУХЅІЈԌԚԜаеорсухѕіјһԁԛԝӏ';
const GREEK = 'ΑΒΕΖΗΙΚΜΝΟΡΤΥΧονϲϳ';
const ALIKE = new RegExp(`[${CYRILLIC}${GREEK}]`, 'g');
/** Words that can be read as Latin, and are not. */
const DISGUISED = new RegExp(
  `(?<!\\p{L})[A-Za-z${CYRILLIC}${GREEK}]*[${CYRILLIC}${GREEK}][A-Za-z${CYRILLIC}${GREEK}]*(?!\\p{L})`,
  'gu',
);
/** Where these are, the reader knows what script it is. */
const PLAINLY_OTHER = new RegExp(
  `(?![${CYRILLIC}${GREEK}])[\\p{Script=Cyrillic}\\p{Script=Greek}]`,
  'u',
);

const PLAIN = /^[\x20-\x7e]*$/;

/** The text with those characters written as \uXXXX. */
export function apart(text: string): string {
  if (PLAIN.test(text)) return text;
  const isOther = PLAINLY_OTHER.test(text);
  return text
    .replace(MARKED, (whole, letter: string, marks: string) =>
      whole.normalize('NFC') === whole ? whole : letter + escaped(marks),
    )
    .replace(SINGLE, escaped)
    .replace(DISGUISED, (word) =>
      isOther && !/[A-Za-z]/.test(word) ? word : word.replace(ALIKE, escaped),
    );
}
