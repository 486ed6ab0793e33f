/** Checks that the normative pages state the model's rules and invariants. */

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { referenceLeader } from './leader.js';
import { PROPERTIES } from './properties/invariants.js';
import { CONSENSUS_INVARIANTS } from './refinement/consensus.js';
import { VOTING_INVARIANTS } from './refinement/voting.js';
import { RULES } from './rules/rules.js';

const root = new URL('..', import.meta.url);
const read = (path: string): string => readFileSync(new URL(path, root), 'utf8');
const synodText = read('spec/synod.md');
const invariantsText = read('spec/invariants.md');

/** Returns the cells of every Markdown table row in the text. */
const rowsOf = (text: string): string[][] =>
  text
    .split('\n')
    .filter((line) => line.startsWith('| '))
    .map((line) =>
      line
        .slice(2, -2)
        .split(' | ')
        .map((cell) => cell.trim()),
    );
/** Splits Markdown at the headings of one level and maps each heading to its text. */
const sectionsOf = (text: string, level: string): Map<string, string> =>
  new Map(
    text
      .split(new RegExp(`^${level} `, 'm'))
      .slice(1)
      .map((section) => [
        section.slice(0, section.indexOf('\n')),
        section.slice(section.indexOf('\n')).trim(),
      ]),
  );
const paragraph = (section: string, index: number): string => section.split('\n\n')[index]!.trim();
const field = (section: string, name: string): string =>
  new RegExp(`^- ${name}: ((?:.|\n(?!-|\n))*)`, 'm').exec(section)?.[1] ?? '';
/** Returns the documentation for `name`, or throws if it is missing. */
function requireDocumented<T>(name: string, text: T | undefined): T {
  if (text === undefined)
    throw new Error(
      `${name} is not documented yet. model/finished.test.ts lists the pages to edit.`,
    );
  return text;
}

describe('spec/synod.md and the model', () => {
  const sections = [...sectionsOf(synodText, '###')].flatMap(([heading, text]) => {
    const id = /^S\d+ `(.*)`/.exec(heading)?.[1];
    return id === undefined ? [] : [{ id, text }];
  });
  const guardedSections = sections.filter(
    ({ text }) => !field(text, 'Model').startsWith('no guard'),
  );

  it('list the same rules, apart from those documented as having no guard', () => {
    expect(guardedSections.map(({ id }) => id).sort()).toEqual(RULES.map(({ id }) => id).sort());
  });

  it.each(RULES.map(({ id, sentence, severity }) => [id, sentence, severity]))(
    'give the same sentence and severity for %s',
    (id, sentence, severity) => {
      const { text } = requireDocumented(
        id,
        sections.find((section) => section.id === id),
      );
      expect([paragraph(text, 0), field(text, 'Severity')]).toEqual([sentence, severity]);
    },
  );

  const texts = sections.map(({ id, text }) => [id, text] as const);

  it.each(texts)('%s: is exported from the files that the page names', async (_id, text) => {
    const model = field(text, 'Model');
    const files = [...model.matchAll(/`(model\/.*?\.ts)`/g)].map((match) => match[1]!);
    const modules = await Promise.all(
      files.map(
        async (file) => (await import(new URL(file, root).href)) as Record<string, unknown>,
      ),
    );
    const names = [...model.matchAll(/`(\w+)`/g)].map((match) => match[1]!);
    expect(names.length).toBeGreaterThan(0);
    for (const name of names)
      expect([name, modules.some((module) => name in module)]).toEqual([name, true]);
  });

  it("both cover every conjunct of the leader's guard", () => {
    for (const id of Object.keys(referenceLeader.mayAccept))
      expect(sections.map((section) => section.id)).toContain(id);
  });
});

describe('spec/invariants.md and the model', () => {
  const sections = sectionsOf(invariantsText, '##');

  it.each(PROPERTIES.map(({ name, sentence, formula }) => [name, sentence, formula]))(
    'give the same sentence and formula for %s',
    (name, sentence, formula) => {
      const text = requireDocumented(name, sections.get(name));
      expect([paragraph(text, 0), paragraph(text, 1)]).toEqual([sentence, formula]);
    },
  );

  it('list the same invariants for Voting and Consensus', () => {
    const rows = rowsOf(sections.get('Refinement')!)
      .slice(1)
      .map(([level, name, formula, sentence]) => [level, name, formula, sentence]);
    const model = (
      level: string,
      invariants: readonly { name: string; formula: string; sentence: string }[],
    ) => invariants.map(({ name, formula, sentence }) => [level, name, `\`${formula}\``, sentence]);
    expect(rows).toEqual([
      ...model('Voting', VOTING_INVARIANTS),
      ...model('Consensus', CONSENSUS_INVARIANTS),
    ]);
  });
});
