/**
 * Escapes text for XML. Most control characters and lone surrogates are illegal even when escaped,
 * so they become U+FFFD. C1 controls, which terminals interpret, do too. Text that GitHub Actions
 * would execute as a workflow command is written with character references.
 */

export const escapeXmlText = (rawText: string): string =>
  rawText
    .replace(
      // eslint-disable-next-line no-control-regex
      /[\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f-\u009f\ufffe\uffff]|[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g,
      '\ufffd',
    )
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('##[', '##&#91;')
    .replace(/^(\s*)::/gm, '$1&#58;:');

/** Escapes text for a double-quoted XML attribute. */
export const escapeXmlAttribute = (rawText: string): string =>
  escapeXmlText(rawText)
    .replaceAll('"', '&quot;')
    .replaceAll('\n', '&#10;')
    .replaceAll('\t', '&#9;')
    .replaceAll('\r', '&#13;');
