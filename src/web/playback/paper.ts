/** Exports a run as a Markdown or LaTeX table of its steps, followed by its outcome. */
import { modelProfileOf } from '../../../model/profiles.js';
import { chosenVotes, distinct } from '../../../model/learner.js';
import { lostUpdate, toldBallots } from '../../../model/properties/register.js';
import { slotOf } from '../../../model/slots.js';
import { saidIn } from '../../../model/synod.js';
import type { Story } from './story.js';

export interface Outcome {
  /** True if two values are chosen or an update is lost. */
  readonly isBad: boolean;
  readonly text: string;
}

/** Summarizes in one sentence what is chosen at the cursor. */
export function outcomeOf({ protocol, names, clusterAt }: Story, cursor: number): Outcome {
  const cluster = clusterAt(cursor);
  const votes = chosenVotes(saidIn(protocol, cluster));
  const acknowledgedBallots = modelProfileOf(protocol).allowsUpdates
    ? toldBallots(protocol, cluster)
    : [];
  const lostUpdateBallots = lostUpdate(cluster.accepts, acknowledgedBallots, acknowledgedBallots);
  if (lostUpdateBallots !== null)
    return {
      isBad: true,
      text: `The update of ballot ${lostUpdateBallots[0]} is lost: the value of ballot ${lostUpdateBallots[1]} was made without it.`,
    };
  const isUnsafe =
    !modelProfileOf(protocol).allowsUpdates &&
    distinct(votes.map(({ value }) => value)).length >
      distinct(votes.map(({ value }) => slotOf(protocol, value))).length;
  const chosenList = votes
    .map(({ value, ballot }) => `${names.value(value)} in ballot ${names.ballot(ballot)}`)
    .join(', ');
  return {
    isBad: isUnsafe,
    text:
      votes.length === 0
        ? 'Nothing is chosen.'
        : isUnsafe
          ? `Two values are chosen: ${chosenList}.`
          : `Chosen: ${chosenList}.`,
  };
}

/** The supported export formats. The LaTeX output needs no packages. */
export type Markup = 'Markdown' | 'LaTeX';

const COLUMN_TITLES = ['step', 'message', 'what comes of it'];

const LATEX_ESCAPES: Readonly<Record<string, string>> = {
  '\\': '\\textbackslash{}',
  '~': '\\textasciitilde{}',
  '^': '\\textasciicircum{}',
  '→': '$\\to$',
  '<': '$<$',
  '>': '$>$',
  '|': '$|$',
  '…': '\\dots{}',
};
const ESCAPE_BY_FORMAT: Readonly<Record<Markup, (text: string) => string>> = {
  Markdown: (text) => text.replace(/[\\`*_|<>[\]]/g, '\\$&'),
  LaTeX: (text) =>
    text.replace(
      /[\\~^→<>|…#$%&_{}]/g,
      (character) => LATEX_ESCAPES[character] ?? `\\${character}`,
    ),
};

/**
 * Returns the steps up to the cursor as a table. `title` is a sentence that describes the cluster.
 */
export function paperText(playback: Story, cursor: number, title: string, markup: Markup): string {
  const escape = ESCAPE_BY_FORMAT[markup];
  const rows = playback.rows
    .slice(0, cursor)
    .map(({ head, detail, news }, index) => [
      String(index + 1),
      escape(head),
      escape([detail, ...news].join('; ')),
    ]);
  const outcome = escape(outcomeOf(playback, cursor).text);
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
    `% ${title.replace(/\s+/g, ' ')}`,
    '\\begin{tabular}{rll}',
    ...lines,
    '\\end{tabular}',
    '',
    outcome,
    '',
  ].join('\n');
}
