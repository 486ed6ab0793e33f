/** Checks that the pages in spec/ match the model. */
import { existsSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { CONSENSUS_INVARIANTS } from './refinement/consensus.js';
import { allows } from './guard.js';
import { EMPTY_HISTORY, addReply } from './history.js';
import { PROPERTIES } from './properties/invariants.js';
import { referenceLeader } from './leader.js';
import type { Mutant } from './mutants/mutant.js';
import { FAST_MUTANTS } from './mutants/fast-mutants.js';
import { LOG_MUTANTS } from './mutants/log-mutants.js';
import { RECONFIGURATION_MUTANTS } from './mutants/reconfiguration-mutants.js';
import { REGISTER_MUTANTS } from './mutants/register-mutants.js';
import { MUTANTS, mutantNamed } from './mutants/mutants.js';
import { RULES } from './rules/rules.js';
import { promiseKept, promiseReportsHighestVote } from './rules/acceptor-rules.js';
import type { Action } from './synod.js';
import { afterStep, localStep } from './synod.js';
import { VOTING_INVARIANTS } from './refinement/voting.js';

const root = new URL('..', import.meta.url);
const read = (path: string): string => readFileSync(new URL(path, root), 'utf8');
const BUGS_PAGE = 'docs/reference/bugs.md';
const PAGES = ['docs/reference/glossary.md', 'spec/synod.md', 'spec/invariants.md', BUGS_PAGE];
const [glossary, synodText, invariantsText, bugsText] = PAGES.map(read) as [
  string,
  string,
  string,
  string,
];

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
const namesIn = (list: string): string[] => (list === '' ? [] : list.split(', '));
/** Returns the documentation for `name`, or throws if it is missing. */
function requireDocumented<T>(name: string, text: T | undefined): T {
  if (text === undefined)
    throw new Error(
      `${name} is not documented yet. model/finished.test.ts lists the pages to edit.`,
    );
  return text;
}

describe('spec/synod.md and the model', () => {
  const sections = [
    ...sectionsOf(
      synodText.slice(0, synodText.indexOf('## Rules that safety does not need')),
      '###',
    ),
  ].map(([heading, text]) => ({
    number: /^S(\d+) /.exec(heading)?.[1],
    id: /`(.*)`/.exec(heading)![1]!,
    text,
  }));
  const guardedSections = sections.filter(
    ({ text }) => !field(text, 'Model').startsWith('no guard'),
  );

  it('list the same rules, apart from those documented as having no guard', () => {
    expect(guardedSections.map(({ id }) => id).sort()).toEqual(RULES.map(({ id }) => id).sort());
    expect(sections.map(({ number }) => Number(number))).toEqual(
      sections.map((_, index) => index + 1),
    );
  });

  it.each(RULES.map(({ id, sentence, severity }) => [id, sentence, severity]))(
    'give the same sentence and severity for %s',
    (id, sentence, severity) => {
      const { text } = requireDocumented(
        id,
        sections.find((section) => section.id === id),
      );
      expect([paragraph(text, 0), field(text, 'Severity')]).toEqual([sentence, severity]);
      for (const name of ['Source', 'If violated', 'Model'])
        expect([id, name, field(text, name) !== '']).toEqual([id, name, true]);
    },
  );

  const texts = sections.map(({ id, text }) => [id, text] as const);

  it.each(texts)('%s: lists the same mutants as the catalogue', (id, text) => {
    expect(namesIn(field(text, 'Mutants'))).toEqual(
      MUTANTS.filter(({ rule }) => rule === id).map((mutant) => mutant.id),
    );
  });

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

/**
 * The recorded model checking results, as shown in docs/reference/measurements.md. They say which properties each
 * mutant violates with three acceptors.
 */
const { searches } = JSON.parse(read('spec/results.json')) as {
  searches: { protocol: string; id?: string; breaks: Record<string, number | null> }[];
};

describe('spec/invariants.md and the model', () => {
  const sections = sectionsOf(invariantsText, '##');

  it('have the same properties, in the same order', () => {
    const headings = [...sections.keys()];
    expect(headings.slice(0, headings.indexOf('Refinement'))).toEqual(
      PROPERTIES.map(({ name }) => name),
    );
  });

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

  it.each(PROPERTIES.map(({ name }) => name))(
    'agree on the mutants for which %s fails first',
    (name) => {
      const earliestFailingIds = searches.flatMap(({ protocol, id, breaks }) => {
        const lengths = Object.values(breaks).map((length) => length ?? 0);
        return protocol === 'synod' &&
          id !== undefined &&
          name in breaks &&
          (breaks[name] ?? 0) === Math.min(...lengths)
          ? [id]
          : [];
      });
      expect(namesIn(field(sections.get(name)!, 'First to fail')).sort()).toEqual(
        [...new Set(earliestFailingIds)].sort(),
      );
    },
  );
});

describe('docs/reference/bugs.md and the model', () => {
  const rows = rowsOf(bugsText.slice(0, bugsText.indexOf('## Not modelled')));
  const entries = rows.filter(([id]) => /^[A-Z]\d+$/.test(id!));
  const entryOf = ({ id }: Mutant): string[] =>
    requireDocumented(
      id,
      entries.find((entry) => entry[0] === id),
    );

  const isSingleDecreeBug = (id: string): boolean => MUTANTS.some((mutant) => mutant.id === id);

  it('name the same single-decree bugs as applying to registers', () => {
    const [, listedIds] = /bug ids: (.*)\./.exec(sectionsOf(bugsText, '##').get('Registers')!)!;
    expect(namesIn(listedIds!)).toEqual(
      REGISTER_MUTANTS.filter(
        ({ id, breaks }) => isSingleDecreeBug(id) && breaks === 'agreement',
      ).map(({ id }) => id),
    );
  });

  it('have the same mutants and variants, under the same titles', () => {
    expect(entries.map(([id, title]) => [id, title]).sort()).toEqual(
      MUTANTS.map(({ id, title }) => [id, title]).sort(),
    );
  });

  it.each([
    [BUGS_PAGE, '## Fast Paxos', FAST_MUTANTS],
    [BUGS_PAGE, '## Multi-Paxos', LOG_MUTANTS],
    [BUGS_PAGE, '## Reconfiguration', RECONFIGURATION_MUTANTS],
    [BUGS_PAGE, '## Registers', REGISTER_MUTANTS.filter(({ id }) => !isSingleDecreeBug(id))],
  ])('%s lists each mutant with its title under %s', (file, heading, mutants) => {
    const text = read(file);
    const listedRows = rowsOf(text.slice(text.indexOf(`\n${heading}\n`)).split('\n## ')[1]!).filter(
      (cells) => cells.length === 2 && /^[A-Z]\d+$/.test(cells[0]!),
    );
    expect(listedRows.sort()).toEqual(
      mutants
        .filter(({ breaks }) => breaks === 'agreement')
        .map(({ id, title }) => [id, title])
        .sort(),
    );
  });

  it('put each mutant under the same rule', () => {
    for (const mutant of MUTANTS.filter(({ role }) => role !== 'legitimate'))
      expect([mutant.id, entryOf(mutant)[2]]).toEqual([
        mutant.id,
        mutant.rule === undefined ? '-' : `\`${mutant.rule}\``,
      ]);
  });

  it('agree on which bugs are not modelled', () => {
    const unmodelledIds = rowsOf(sectionsOf(bugsText, '##').get('Not modelled')!)
      .slice(1)
      .flatMap(([ids]) => ids!.match(/[A-Z]\d+/g)!);
    expect(unmodelledIds.filter((id) => mutantNamed(id) !== undefined)).toEqual([]);
  });
});

/**
 * Parses an acceptor input: `P2` is prepare(2), `A2b` is accept(2, b), `X` is crash and restart,
 * and `!` is an internal step.
 */
function inputOf(text: string): Action {
  const [, kind, ballot, valueLetter] = /^([PAX!])(\d?)([ab]?)$/.exec(text)!;
  if (kind === 'P') return { kind: 'promise', acceptor: 0, ballot: Number(ballot) };
  if (kind === 'A')
    return {
      kind: 'vote',
      acceptor: 0,
      ballot: Number(ballot),
      value: valueLetter === 'b' ? 1 : 0,
    };
  return { kind: kind === 'X' ? 'crash' : 'act', acceptor: 0 };
}

/**
 * Returns the 1-based position of the first input whose reply violates an acceptor rule, or null.
 */
function firstViolatingInput(mutant: Mutant, inputs: readonly Action[]): number | null {
  const machine = mutant.machine!(0, 1);
  let [state, history]: [unknown, typeof EMPTY_HISTORY] = [machine.initial, EMPTY_HISTORY];
  for (const [index, input] of inputs.entries()) {
    const step = localStep(machine, state, input);
    for (const reply of step.replies) {
      if (
        reply.kind === 'promise' &&
        !allows(promiseReportsHighestVote, { history, promise: reply })
      )
        return index + 1;
      if (reply.kind !== 'accepted') continue;
      const wasRequested = inputs
        .slice(0, index + 1)
        .some(
          (request) =>
            request.kind === 'vote' &&
            request.ballot === reply.ballot &&
            request.value === reply.value,
        );
      if (
        !wasRequested ||
        !allows(promiseKept, { history, vote: { ballot: reply.ballot, value: reply.value } })
      )
        return index + 1;
      history = addReply(history, reply);
    }
    ({ state, history } = afterStep(referenceLeader, history, step));
  }
  return null;
}

/**
 * Returns all acceptor input sequences of the given length, over three ballots and two values, in
 * which each ballot proposes a single value.
 */
function sequences(length: number, hasInternalStep: boolean): Action[][] {
  const inputs = [
    'P1',
    'P2',
    'P3',
    'A1a',
    'A1b',
    'A2a',
    'A2b',
    'A3a',
    'A3b',
    'X',
    ...(hasInternalStep ? ['!'] : []),
  ].map(inputOf);
  const isConflicting = (firstAction: Action, secondAction: Action): boolean =>
    firstAction.kind === 'vote' &&
    secondAction.kind === 'vote' &&
    firstAction.ballot === secondAction.ballot &&
    firstAction.value !== secondAction.value;
  return Array.from({ length }).reduce<Action[][]>(
    (shorterSequences) =>
      shorterSequences.flatMap((prefix) =>
        inputs
          .filter((input) => !prefix.some((earlierInput) => isConflicting(earlierInput, input)))
          .map((input) => [...prefix, input]),
      ),
    [[]],
  );
}

describe('the input sequences in docs/reference/bugs.md (A=1 B=3 V=2)', () => {
  const inputSequences = new Map(
    rowsOf(bugsText).flatMap((row) =>
      /^`[PAX!]/.test(row.at(-1)!) ? [[row[0]!, row.at(-1)!.replaceAll('`', '')] as const] : [],
    ),
  );
  const acceptorMutants = MUTANTS.filter(
    ({ machine, role, rule }) =>
      machine !== undefined && role !== 'legitimate' && rule !== undefined,
  );

  it.each(acceptorMutants.map((mutant) => [mutant.id, mutant.rule!, mutant] as const))(
    '%s: the last input causes a violation, and no shorter sequence does [%s]',
    (id, _rule, mutant) => {
      const inputs = requireDocumented(id, inputSequences.get(id)).split(' ').map(inputOf);
      expect(firstViolatingInput(mutant, inputs)).toBe(inputs.length);
      const shorterSequences = sequences(
        inputs.length - 1,
        mutant.machine!(0, 1).act !== undefined,
      );
      expect(
        shorterSequences.filter((sequence) => firstViolatingInput(mutant, sequence) !== null),
      ).toEqual([]);
    },
  );

  it.each(['A23', 'A24'])(
    '%s: refuses the last input, which the reference accepts [needless-refusal]',
    (id) => {
      const inputs = inputSequences.get(id)!.split(' ').map(inputOf);
      const kindsOf = (mutant: Mutant): string[] => {
        const machine = mutant.machine!(0, 1);
        let state = machine.initial;
        return inputs.flatMap((input) => {
          const step = localStep(machine, state, input);
          state = step.state;
          return step.replies.map(({ kind }) => kind);
        });
      };
      expect(kindsOf(mutantNamed(id)!).at(-1)).toBe('nack');
      expect(kindsOf(mutantNamed('H9')!)).not.toContain('nack');
    },
  );

  it('cover every acceptor mutant', () => {
    const acceptors = MUTANTS.filter(
      ({ machine, role }) => machine !== undefined && role !== 'legitimate',
    ).map(({ id }) => id);
    expect([...inputSequences.keys()].sort()).toEqual(acceptors.sort());
  });
});

describe('the specification pages', () => {
  it('define each protocol term exactly once', () => {
    const words = rowsOf(glossary).map(([word]) => word!);
    expect(words).toEqual(
      expect.arrayContaining(
        [
          'ballot',
          'promise',
          'vote',
          'quorum',
          'chosen',
          'decided',
          'prepare',
          'accept',
          'accepted',
          'nack',
          'acceptor',
          'leader',
          'learner',
        ].map((word) => `*${word}*`),
      ),
    );
    expect(words).toEqual(
      expect.arrayContaining(['`unsafe`', '`deviates`', '`conforms`', '`inconclusive`']),
    );
    const definedTerms = words.filter((word) => word.startsWith('*'));
    expect(new Set(definedTerms).size).toBe(definedTerms.length);
  });

  it('link only to pages and model files that exist', () => {
    for (const page of PAGES) {
      const text = read(page);
      for (const [, target] of text.matchAll(/\]\(([\w./-]+\.md)\)/g))
        expect([target, existsSync(new URL(target!, new URL(page, root)))]).toEqual([target, true]);
      for (const [, file] of text.matchAll(/`(model\/[\w/-]+\.ts)`/g))
        expect([file, existsSync(new URL(file!, root))]).toEqual([file, true]);
    }
  });

  it('number the legitimate differences from 1 on, without gaps', () => {
    const numbers = rowsOf(
      sectionsOf(synodText, '##').get('What correct implementations differ in')!,
    )
      .map(([number]) => Number(number))
      .filter((number) => number > 0);
    expect(numbers.length).toBeGreaterThan(0);
    expect(numbers).toEqual(numbers.map((_, index) => index + 1));
  });
});
