import { describe, expect, it } from 'vitest';
import { runOfLesson } from '../lessons/lesson.js';
import { LESSONS } from '../lessons/lessons.js';
import { frameText, isOfThisMachine, linkText } from '../run/share.js';
import { outcomeOf, paperText } from './paper.js';
import { storyOf } from './run.js';

const story = storyOf(runOfLesson(LESSONS[8]!.runs[0]));

describe('a run for a paper', () => {
  it('says what is chosen, and where it is two values', () => {
    expect([9, 10, 17].map((cursor) => outcomeOf(story, cursor))).toEqual([
      { isBad: false, text: 'Nothing is chosen.' },
      { isBad: false, text: 'Chosen: y in ballot 2.' },
      { isBad: true, text: 'Two values are chosen: y in ballot 2, x in ballot 3.' },
    ]);
  });

  it('is a table in Markdown, with a row for each step up to here', () => {
    const lines = paperText(story, 10, 'Three acceptors.', 'Markdown').split('\n');
    expect(lines.slice(0, 5)).toEqual([
      'Three acceptors.',
      '',
      '| step | message | what comes of it |',
      '| --: | --- | --- |',
      '| 1 | prepare(1) | opens the ballot |',
    ]);
    expect(lines.slice(-4)).toEqual([
      '| 10 | accept(2, y) → a1 | votes for y in 2; y is chosen in ballot 2 |',
      '',
      'Chosen: y in ballot 2.',
      '',
    ]);
  });

  it('keeps the signs of a log from being markup', () => {
    const odd = {
      ...story,
      rows: [{ ...story.rows[0]!, head: 'a_1 | 50% {x} \\y ~ $', detail: '<b>' }],
    };
    expect(paperText(odd, 1, 'T', 'Markdown')).toContain(
      '| 1 | a\\_1 \\| 50% {x} \\\\y ~ $ | \\<b\\> |',
    );
    expect(paperText(odd, 1, 'T', 'LaTeX')).toContain(
      '  1 & a\\_1 $|$ 50\\% \\{x\\} \\textbackslash{}y \\textasciitilde{} \\$ & $<$b$>$ \\\\\n',
    );
  });
});

describe('links for others', () => {
  const at = (href: string) => {
    const { protocol, hostname, hash } = new URL(href);
    return { protocol, hostname, hash, href };
  };

  it('lead to the same step from wherever the page is', () => {
    expect(linkText(at('https://example.org/a/learn.html#lesson=9&at=10&present'))).toBe(
      'https://example.org/a/learn.html#lesson=9&at=10',
    );
    expect(frameText(at('https://example.org/a/learn.html#lesson=9'))).toContain(
      'src="https://example.org/a/learn.html#lesson=9&amp;present"',
    );
  });

  it('name the page alone where nobody else could open its place', () => {
    for (const href of [
      'file:///home/me/page.html#lesson=9',
      'http://127.0.0.1:8080/#lesson=9',
      'http://localhost/#lesson=9',
    ]) {
      expect(isOfThisMachine(at(href))).toBe(true);
      expect(frameText(at(href))).toContain('src="page.html#lesson=9&amp;present"');
    }
    expect(isOfThisMachine(at('https://localhost.example.org/'))).toBe(false);
  });
});
