/** Text for XML, which has no place for most control characters, not even escaped. */

export const xmlText = (raw: string): string =>
  raw
    .replace(
      // eslint-disable-next-line no-control-regex
      /[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]|[\ud800-\udbff](?![\udc00-\udfff])|(?<![\ud800-\udbff])[\udc00-\udfff]/g,
      '\ufffd',
    )
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;');

/** Seconds, for the attribute `time`: viewers of test results reckon with it, and show nonsense where there is none. */
export const secondsText = (milliseconds: number): string => (milliseconds / 1000).toFixed(3);

/** To be put in double quotes. */
export const xmlAttribute = (raw: string): string =>
  xmlText(raw)
    .replaceAll('"', '&quot;')
    .replaceAll('\n', '&#10;')
    .replaceAll('\t', '&#9;')
    .replaceAll('\r', '&#13;');
