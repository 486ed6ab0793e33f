/** `npm run mutation-score [-- suites or ids]`: the mutation score of the suites. Exit code 1 if a subject is not judged as expected. */
import { SUITES, describeScores, describeSummary, entries, scoreOf } from './mutation-score.js';
import type { Score } from './mutation-score.js';
import { clusterEntries, roleEntries } from './roles.js';
import type { SuiteEntry } from './roles.js';

const isJson = process.argv.includes('--json');
const asked = process.argv.slice(2).filter((argument) => argument !== '--json');
const acceptors = entries().map((entry): SuiteEntry => ({
  suite: 'acceptor',
  id: entry.id,
  title: entry.title,
  expected: entry.expected,
  score: () => scoreOf(entry),
}));
const everything = [
  ...acceptors,
  ...roleEntries('leader'),
  ...roleEntries('learner'),
  ...clusterEntries(),
];
const suites = SUITES.filter((suite) => asked.includes(suite));
const ids = asked.filter((argument) => !SUITES.some((suite) => suite === argument));
const unknown = ids.filter((id) => !everything.some((entry) => entry.id === id));
if (unknown.length > 0) {
  process.stderr.write(
    `paxcheck: no suite or subject is called ${unknown.join(' or ')}\n  hint: suites are ${SUITES.join(', ')}; without a name all subjects are run, and listed\n`,
  );
  process.exit(64);
}
const all = everything.filter(
  ({ suite, id }) =>
    (suites.length === 0 || suites.includes(suite)) && (ids.length === 0 || ids.includes(id)),
);

const scores: Score[] = [];
for (const suite of SUITES) {
  const some: Score[] = [];
  for (const entry of all.filter((one) => one.suite === suite)) {
    if (process.stderr.isTTY)
      process.stderr.write(
        `\r\u001b[K${scores.length + some.length + 1} of ${all.length}: ${suite} ${entry.id}`,
      );
    const start = performance.now();
    some.push({ ...(await entry.score()), seconds: (performance.now() - start) / 1000 });
  }
  if (process.stderr.isTTY) process.stderr.write('\r\u001b[K');
  // All of them take minutes: each suite is told when it is done.
  if (some.length > 0 && !isJson) process.stdout.write(`${describeScores(some).join('\n')}\n\n`);
  scores.push(...some);
}
process.stdout.write(
  `${isJson ? JSON.stringify({ format: 'paxcheck-mutation-score', version: 1, scores }) : describeSummary(scores).join('\n')}\n`,
);
process.exitCode = scores.every(({ asExpected }) => asExpected) ? 0 : 1;
