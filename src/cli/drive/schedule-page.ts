/** The HTML report of a failing cluster: the page, with the schedules and the text report in it. */

import { escapeXmlText } from '../../report/formats/xml.js';
import { type EmbeddedTrace, embedTraces } from '../terminal/web-server.js';

export function formatSchedulePage(
  page: string,
  schedules: readonly EmbeddedTrace[],
  textLines: readonly string[],
): string {
  // Some CI servers block the scripts of artifacts, which leaves only this part readable.
  const textReport =
    '<details><summary>Text report, with next steps</summary>' +
    `<pre>${escapeXmlText(textLines.join('\n'))}</pre></details>\n`;
  return embedTraces(page, schedules).replace('<script', (tag) => textReport + tag);
}
