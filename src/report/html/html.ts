/**
 * A template tag that builds HTML safely. Every interpolated value is escaped, unless the value is
 * itself markup built with this tag.
 */

import { toPrintable } from '../../trace/parse/show.js';
import { replaceLoneSurrogates } from '../text/lines.js';

class Markup {
  constructor(readonly text: string) {}
}

export type Html = Markup;
export type HtmlContent = string | number | Html | readonly HtmlContent[];

const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** Interpolated text is truncated to this length. */
const MAX_TEXT_CHARS = 2000;

const truncate = (text: string): string =>
  text.length <= MAX_TEXT_CHARS
    ? text
    : `${text.slice(0, MAX_TEXT_CHARS)}… (${text.length - MAX_TEXT_CHARS} more characters)`;

const escape = (text: string): string =>
  replaceLoneSurrogates(toPrintable(truncate(text)))
    .replace(/[&<>"']/g, (character) => ENTITIES[character]!)
    // GitHub Actions would execute these as workflow commands if the page were printed in a job.
    .replaceAll('##[', '##&#91;')
    .replace(/^(\s*)::/, '$1&#58;:');

function renderContent(content: HtmlContent): string {
  if (content instanceof Markup) return content.text;
  if (typeof content === 'object') return content.map(renderContent).join('');
  return escape(String(content));
}

/**
 * Builds HTML from a template, escaping and truncating its values and joining arrays. Attribute
 * values must be in double quotes.
 */
export const html = (strings: TemplateStringsArray, ...parts: readonly HtmlContent[]): Html =>
  new Markup(
    strings
      .map((text, index) => text + (index < parts.length ? renderContent(parts[index]!) : ''))
      .join(''),
  );

/** Marks trusted text as HTML without escaping it. */
export const verbatim = (text: string): Html => new Markup(text);

export const EMPTY_HTML = html``;

export const preformatted = (lines: readonly string[]): Html =>
  html`<pre class="scroll" tabindex="0">${lines.map((line) => html`${line}\n`)}</pre>`;
