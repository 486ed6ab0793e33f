/** Checks the headings, numbering and glossary entries that other pages and reports refer to. */

import { mutantNamed } from '../../../model/mutants/mutants.js';
import { PROPERTIES } from '../../../model/properties/invariants.js';

const GLOSSARY_TERMS = [
  ...['ballot', 'promise', 'vote', 'quorum', 'chosen', 'decided'],
  ...['prepare', 'accept', 'accepted', 'nack'],
  ...['acceptor', 'leader', 'learner'],
  ...['unsafe', 'deviates', 'conforms', 'inconclusive'],
];

const capturesOf = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map((match) => match[1]!);

const sectionsOf = (text: string): string[] => text.split(/^#+ /m);
const headingOf = (section: string): string => section.split('\n')[0]!;

function numberingProblems(noun: string, numbers: readonly string[]): string[] {
  if (numbers.length === 0) return [`there is no numbered ${noun}`];
  const index = numbers.findIndex((number, position) => Number(number) !== position + 1);
  return index < 0 ? [] : [`${noun} ${numbers[index]!} should have the number ${index + 1}`];
}

const missingItems = (section: string, labels: readonly string[]): string[] =>
  labels
    .filter((label) => !section.includes(`\n- ${label}: `))
    .map((label) => `"${headingOf(section)}" needs an item "- ${label}: ..."`);

const ruleProblems = (text: string): string[] => [
  ...numberingProblems('rule', capturesOf(text, /^### S(\d+) /gm)),
  ...numberingProblems('table row', capturesOf(text, /^\| (\d+) \|/gm)),
  ...sectionsOf(text)
    .filter((section) => /^S\d+ /.test(section))
    .flatMap((section) => missingItems(section, ['Source', 'If violated', 'Model'])),
];

function invariantProblems(text: string): string[] {
  const names = PROPERTIES.map(({ name }) => name);
  const headings = capturesOf(text, /^## (.*)/gm);
  if (headings.slice(0, headings.indexOf('Refinement')).join() !== names.join())
    return [`the sections before "Refinement" should be ${names.join(', ')}`];
  return sectionsOf(text)
    .filter((section) => names.includes(headingOf(section)))
    .flatMap((section) => missingItems(section, ['Source']));
}

function glossaryProblems(text: string): string[] {
  const terms = capturesOf(text, /^\| \*(.+?)\* \|/gm);
  const entries = [...terms, ...capturesOf(text, /^\| `(.+?)` \|/gm)];
  const missingTerms = GLOSSARY_TERMS.filter((term) => !entries.includes(term));
  const repeatedTerms = terms.filter((term, index) => terms.indexOf(term) !== index);
  return [
    ...missingTerms.map((term) => `"${term}" is not defined`),
    ...repeatedTerms.map((term) => `"${term}" is defined twice`),
  ];
}

const unmodelledBugProblems = (text: string): string[] =>
  sectionsOf(text)
    .filter((section) => headingOf(section) === 'Not modelled')
    .flatMap((section) => capturesOf(section, /^\| (\w+) \|/gm))
    .filter((id) => mutantNamed(id) !== undefined)
    .map((id) => `${id} is a mutant, so remove it from "Not modelled"`);

const CHECKS_BY_PAGE: Readonly<Record<string, (text: string) => string[]>> = {
  'spec/synod.md': ruleProblems,
  'spec/invariants.md': invariantProblems,
  'docs/reference/glossary.md': glossaryProblems,
  'docs/reference/bugs.md': unmodelledBugProblems,
};

export const structureProblems = (page: string, text: string): string[] =>
  (CHECKS_BY_PAGE[page]?.(text) ?? []).map((problem) => `${page}: ${problem}`);
