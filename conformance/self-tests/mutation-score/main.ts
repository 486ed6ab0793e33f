/**
 * `npm run mutation-score [-- suites or ids]`: prints the mutation score of the test suites. Exits
 * with 1 if any implementation gets an unexpected verdict. These implementations have handwritten
 * bugs; with the first argument `source`, source/ generates the bugs mechanically. With `models`,
 * models/ does the same for the vectors of node models, and with `held-out`, held-out/ scores the
 * vectors on leaders that were not used for tuning. Whole nodes are scored by ../compare.
 */

import {
  SUITES,
  describeScores,
  describeSummary,
  acceptorEntries as entries,
  scoreOf,
  type Score,
} from './mutation-score.js';
import { roleEntries, type SuiteEntry } from './roles.js';

const isJson = process.argv.includes('--json');
const requestedNames = process.argv.slice(2).filter((argument) => argument !== '--json');
if (requestedNames[0] === 'source') {
  // Imported here, because the instrumenter takes seconds to load.
  const { printSourceScores } = await import('./source/command.js');
  process.exit(await printSourceScores(requestedNames.slice(1), isJson));
}
if (requestedNames[0] === 'models') {
  const { printModelScores } = await import('./models/command.js');
  process.exit(await printModelScores(requestedNames.slice(1), isJson));
}
if (requestedNames[0] === 'held-out') {
  const { printHeldOutScores } = await import('./held-out/command.js');
  process.exit(await printHeldOutScores(requestedNames.slice(1), isJson));
}
const acceptorEntries = entries().map((entry): SuiteEntry => ({
  suite: 'acceptor',
  id: entry.id,
  title: entry.title,
  expected: entry.expected,
  score: () => scoreOf(entry),
}));
const allEntries = [...acceptorEntries, ...roleEntries('leader'), ...roleEntries('learner')];
const suites = SUITES.filter((suite) => requestedNames.includes(suite));
const ids = requestedNames.filter((argument) => !SUITES.some((suite) => suite === argument));
const unknownIds = ids.filter((id) => !allEntries.some((entry) => entry.id === id));
if (unknownIds.length > 0) {
  process.stderr.write(
    'paxcheck: There is no suite or implementation named ' +
      `${unknownIds.join(' or ')}.\n  hint: The suites are ` +
      `${SUITES.join(', ')}. Omit the name to run and list all ` +
      'implementations.\n',
  );
  process.exit(64);
}
const selectedEntries = allEntries.filter(
  ({ suite, id }) =>
    (suites.length === 0 || suites.includes(suite)) && (ids.length === 0 || ids.includes(id)),
);

const scores: Score[] = [];
for (const suite of SUITES) {
  const suiteScores: Score[] = [];
  for (const entry of selectedEntries.filter((candidate) => candidate.suite === suite)) {
    if (process.stderr.isTTY)
      process.stderr.write(
        `\r\u001b[K${scores.length + suiteScores.length + 1} of ${selectedEntries.length}: ${suite} ${entry.id}`,
      );
    const start = performance.now();
    suiteScores.push({ ...(await entry.score()), seconds: (performance.now() - start) / 1000 });
  }
  if (process.stderr.isTTY) process.stderr.write('\r\u001b[K');
  // A full run takes minutes, so each suite's table is printed as soon as it is ready.
  if (suiteScores.length > 0 && !isJson)
    process.stdout.write(`${describeScores(suiteScores).join('\n')}\n\n`);
  scores.push(...suiteScores);
}
process.stdout.write(
  (isJson
    ? JSON.stringify({ format: 'paxcheck-mutation-score', version: 1, scores })
    : describeSummary(scores).join('\n')) + '\n',
);
process.exitCode = scores.every(({ asExpected }) => asExpected) ? 0 : 1;
