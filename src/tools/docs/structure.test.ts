import { expect, it } from 'vitest';
import { structureProblems } from './structure.js';

it.each([
  ['spec/synod.md', '### S1 `a`\n### S3 `b`\n', 'rule 3 should have the number 2'],
  ['spec/synod.md', '| 1 | a |\n| 1 | b |\n', 'table row 1 should have the number 2'],
  ['spec/synod.md', '### S1 `a`\n\n- Source: PMS\n', 'needs an item "- Model'],
  ['spec/invariants.md', '## Agreement\n## Refinement\n', 'should be TypeOK'],
  ['docs/reference/glossary.md', '| *vote* | a |\n', '"ballot" is not defined'],
  ['docs/reference/glossary.md', '| *vote* | a |\n| *vote* | b |\n', '"vote" is defined twice'],
  ['docs/reference/bugs.md', '## Not modelled\n\n| A1 | a |\n', 'A1 is a mutant'],
])('reports a faulty %s: %j', (page, text, problem) => {
  expect(structureProblems(page, text)).toContainEqual(expect.stringContaining(problem));
});
