/** Exports a run as a Markdown or LaTeX table of its steps, followed by its outcome. */

import { chosenVotes, distinct } from '../../../model/learner.js';
import { modelProfileOf } from '../../../model/profiles.js';
import { lostUpdate, observedBallots } from '../../../model/properties/register.js';
import { slotOf } from '../../../model/slots.js';
import { messageHistoryOf } from '../../../model/synod.js';
import { type Vote, showValueOf } from '../../../model/types.js';
import { escapeControls } from '../../trace/parse/show.js';
import { type Playback, aliasedValueText } from './playback.js';

export interface RunOutcome {
  /** True if two values are chosen or an update is lost. */
  readonly isUnsafe: boolean;
  readonly text: string;
}

/** Summarizes in one sentence which values are chosen after `cursor` steps. */
export function runOutcomeAt(playback: Playback, cursor: number): RunOutcome {
  const { protocol, names, clusterAt } = playback;
  const cluster = clusterAt(cursor);
  const votes = chosenVotes(messageHistoryOf(protocol, cluster));
  const acknowledgedBallots = modelProfileOf(protocol).allowsUpdates
    ? observedBallots(protocol, cluster)
    : [];
  const lostUpdateBallots = lostUpdate(cluster.accepts, acknowledgedBallots, acknowledgedBallots);
  if (lostUpdateBallots !== null)
    return {
      isUnsafe: true,
      text:
        `The update of ballot ${lostUpdateBallots[0]} is lost: the value of ` +
        `ballot ${lostUpdateBallots[1]} does not include it.`,
    };
  const isUnsafe =
    !modelProfileOf(protocol).allowsUpdates &&
    distinct(votes.map(({ value }) => value)).length >
      distinct(votes.map(({ value }) => slotOf(protocol, value))).length;
  const describeValue = (vote: Vote): string => {
    const fullText = aliasedValueText(playback, vote.value);
    return showValueOf(vote, names) + (fullText === null ? '' : ` (${fullText})`);
  };
  const chosenList = votes
    .map((vote) => `${describeValue(vote)} in ballot ${names.ballot(vote.ballot)}`)
    .join(', ');
  return {
    isUnsafe,
    text:
      votes.length === 0
        ? 'Nothing is chosen.'
        : isUnsafe
          ? `Two values are chosen: ${chosenList}.`
          : `Chosen: ${chosenList}.`,
  };
}

/** The supported export formats. The LaTeX output needs no packages. */
export type MarkupFormat = 'Markdown' | 'LaTeX';

const COLUMN_TITLES = ['step', 'message', 'result'];

const LATEX_ESCAPES: Readonly<Record<string, string>> = {
  '\\': '\\textbackslash{}',
  '~': '\\textasciitilde{}',
  '^': '\\textasciicircum{}',
  '→': '$\\to$',
  '∅': '$\\emptyset$',
  '<': '$<$',
  '>': '$>$',
  '|': '$|$',
  '…': '\\dots{}',
};
const ESCAPE_BY_FORMAT: Readonly<Record<MarkupFormat, (text: string) => string>> = {
  Markdown: (text) => text.replace(/[\\`*_|<>[\]]/g, '\\$&'),
  LaTeX: (text) =>
    text.replace(
      /[\\~^→∅<>|…#$%&_{}]/g,
      (character) => LATEX_ESCAPES[character] ?? `\\${character}`,
    ),
};

/**
 * Formats the first `cursor` steps of a run as a Markdown or LaTeX table. `title` is a sentence
 * that describes the cluster.
 */
export function formatRunTable(
  playback: Playback,
  cursor: number,
  title: string,
  markup: MarkupFormat,
): string {
  const escape = (text: string): string => ESCAPE_BY_FORMAT[markup](escapeControls(text));
  const rows = playback.rows
    .slice(0, cursor)
    .map(({ actionText, resultText, outcomes }, index) => [
      String(index + 1),
      escape(actionText),
      escape([resultText, ...outcomes].join('; ')),
    ]);
  const outcome = escape(runOutcomeAt(playback, cursor).text);
  if (markup === 'Markdown')
    return [
      escape(title),
      '',
      ...[COLUMN_TITLES, ['--:', '---', '---'], ...rows].map((cells) => `| ${cells.join(' | ')} |`),
      '',
      outcome,
      '',
    ].join('\n');
  const lines = [COLUMN_TITLES, ...rows].map(
    (cells, index) => `  ${cells.join(' & ')} \\\\${index === 0 ? ' \\hline' : ''}`,
  );
  return [
    `% ${escapeControls(title.replace(/\s+/g, ' '))}`,
    '\\begin{tabular}{rll}',
    ...lines,
    '\\end{tabular}',
    '',
    outcome,
    '',
  ].join('\n');
}
