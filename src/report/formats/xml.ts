/**
 * Escapes text for XML. Noncharacters and lone surrogates are illegal even when escaped, so they
 * become U+FFFD. Text that GitHub Actions would execute as a workflow command is written with
 * character references.
 */

import { escapeControls } from '../../trace/parse/show.js';

export const escapeXmlText = (rawText: string): string =>
  escapeControls(rawText)
    .replace(/[\ufffe\uffff\p{Surrogate}]/gu, '\ufffd')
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
