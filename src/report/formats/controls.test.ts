import { expect, test } from 'vitest';
import { escapeControls } from '../../trace/parse/show.js';
import { toPrintableJson } from '../text/terminal.js';
import { createAnnotation, escapeMarkdownCell } from './github-actions.js';
import { sarifMessage } from './sarif.js';
import { escapeXmlAttribute, escapeXmlText } from './xml.js';

const TEXT = '\u001b\u0007\u009b\u202e\u2067\u200f\u061c';

test.each([
  ['an annotation', createAnnotation(0, { file: TEXT }, TEXT, TEXT).text],
  ['Markdown', escapeMarkdownCell(TEXT)],
  ['XML', escapeXmlText(TEXT) + escapeXmlAttribute(TEXT)],
  ['a SARIF message', sarifMessage(TEXT).text],
  ['JSON', toPrintableJson(TEXT)],
])('%s spells out terminal escapes and direction overrides', (_, output) => {
  expect(output).toContain(String.raw`\u001b\u0007\u009b\u202e\u2067\u200f\u061c`);
  expect(output).toMatch(/^[ -~]*$/);
});

test('lines, tabs and other scripts are kept, but no line can be overwritten', () => {
  expect(escapeControls('a\tשלום – b\r\nc\nd\re')).toBe('a\tשלום – b\r\nc\nd\\u000de');
});
