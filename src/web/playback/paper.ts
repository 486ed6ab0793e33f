/** A run as text for a paper or a slide: a table of its steps, and what came of it. */
import { chosenVotes, distinct } from '../../../model/learner.js';
import { lostUpdate, toldBallots } from '../../../model/properties/register.js';
import { slotOf } from '../../../model/slots.js';
import { saidIn } from '../../../model/synod.js';
import type { Story } from './story.js';

export interface Outcome {
  /** Two values, or a lost update. */
  readonly isBad: boolean;
  readonly text: string;
}

/** What is chosen after so many steps, in a line. */
export function outcomeOf({ protocol, names, clusterAt }: Story, cursor: number): Outcome {
  const cluster = clusterAt(cursor);
  const votes = chosenVotes(saidIn(protocol, cluster));
  const told = protocol.profile === 'register' ? toldBallots(protocol, cluster) : [];
  const lost = lostUpdate(cluster.accepts, told, told);
  if (lost !== null)
    return {
      isBad: true,
      text: `The update of ballot ${lost[0]} is lost: the value of ballot ${lost[1]} was made without it.`,
    };
  const isBad =
    protocol.profile !== 'register' &&
    distinct(votes.map(({ value }) => value)).length >
      distinct(votes.map(({ value }) => slotOf(protocol, value))).length;
  const list = votes
    .map(({ value, ballot }) => `${names.value(value)} in ballot ${names.ballot(ballot)}`)
    .join(', ');
  return {
    isBad,
    text:
      votes.length === 0
        ? 'Nothing is chosen.'
        : isBad
          ? `Two values are chosen: ${list}.`
          : `Chosen: ${list}.`,
  };
}

/** `Markdown`, and LaTeX without any package. */
export type Markup = 'Markdown' | 'LaTeX';

const HEAD = ['step', 'message', 'what comes of it'];

const IN_LATEX: Readonly<Record<string, string>> = {
  '\\': '\\textbackslash{}',
  '~': '\\textasciitilde{}',
  '^': '\\textasciicircum{}',
  '→': '$\\to$',
  '<': '$<$',
  '>': '$>$',
  '|': '$|$',
  '…': '\\dots{}',
};
const escaped: Readonly<Record<Markup, (text: string) => string>> = {
  Markdown: (text) => text.replace(/[\\`*_|<>[\]]/g, '\\$&'),
  LaTeX: (text) => text.replace(/[\\~^→<>|…#$%&_{}]/g, (sign) => IN_LATEX[sign] ?? `\\${sign}`),
};

/** The steps up to here. `title` is a sentence on the cluster. */
export function paperText(story: Story, cursor: number, title: string, markup: Markup): string {
  const escape = escaped[markup];
  const rows = story.rows
    .slice(0, cursor)
    .map(({ head, detail, news }, at) => [
      String(at + 1),
      escape(head),
      escape([detail, ...news].join('; ')),
    ]);
  const outcome = escape(outcomeOf(story, cursor).text);
  if (markup === 'Markdown')
    return [
      escape(title),
      '',
      ...[HEAD, ['--:', '---', '---'], ...rows].map((cells) => `| ${cells.join(' | ')} |`),
      '',
      outcome,
      '',
    ].join('\n');
  const lines = [HEAD, ...rows].map(
    (cells, at) => `  ${cells.join(' & ')} \\\\${at === 0 ? ' \\hline' : ''}`,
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
