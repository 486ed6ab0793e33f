/**
 * Renders the part of the HTML report that explains what a verdict is based on, such as the files
 * read and any missing data.
 */

import { type EvidenceRow, ROW_LABELS } from '../check/evidence-rows.js';
import { type Html, html, EMPTY_HTML } from './html.js';

export const evidenceList = (rows: readonly EvidenceRow[]): Html =>
  html`<dl>${rows.map(
    ({ label, text, remedy }) =>
      html`<dt>${ROW_LABELS[label]}</dt><dd>${text}${remedy === undefined ? EMPTY_HTML : html`<br/><b>To fix:</b> ${remedy}`}</dd>`,
  )}</dl>`;
