/** Regenerates the vector files, and observes the model's guards while their tables are built. */

import { readFileSync } from 'node:fs';
import { beforeAll, expect, it } from 'vitest';
import type { Guard } from '../../../model/guard.js';
import { lenientLeader } from '../../../model/leader.js';
import {
  promiseKept,
  promiseReportsHighestVote,
  voteHasProposal,
} from '../../../model/rules/acceptor-rules.js';
import { decisionHasQuorum, decisionStable, validity } from '../../../model/rules/cluster-rules.js';
import { repeatsEarlierProposal } from '../../../model/rules/known-values.js';
import { appliedIsDecided, trimmedIsChosen } from '../../../model/rules/log-rules.js';
import { buildVectorFile } from '../../../src/vectors/table/build.js';
import { serializeVectorFile } from '../../../src/vectors/table/serialize.js';
import { VECTOR_FILE_DEFINITIONS, VECTOR_FILE_IDS } from '../../../src/vectors/vectors.js';
import { shippedVectorPath } from './shipped-files.js';

const GUARDS: Readonly<Record<string, Guard<never>>> = {
  promiseKept,
  promiseReportsHighestVote,
  voteHasProposal,
  appliedIsDecided,
  trimmedIsChosen,
  mayAccept: lenientLeader.mayAccept,
  repeatsEarlierProposal,
  validity,
  decisionHasQuorum,
  decisionStable,
};

/** The conjuncts that are never false while the tables are built, with the reason. */
const NEVER_FALSE: Readonly<Record<string, string>> = {
  'mayAccept/ballot-opened': 'it is not a safety rule, so the vectors do not check it',
  'repeatsEarlierProposal/leader-may-know-proposal':
    'agreement does not need it, and the vectors do not track which proposals a leader may know',
  'appliedIsDecided/applied-is-decided':
    'a case has one decision per slot, and any other value is an unlisted output',
};

const conjuncts = Object.entries(GUARDS).flatMap(([guardName, guard]) =>
  Object.entries(guard).map(([name, conjunct]) => ({
    name: `${guardName}/${name}`,
    conjunct,
    results: new Set<boolean>(),
  })),
);

/** Records each conjunct's results. A Vitest spy would keep millions of calls in memory. */
function observingGuards<T>(action: () => T): T {
  const originals = conjuncts.map(({ conjunct, results }) => {
    const { holds } = conjunct;
    const observed = (context: never): boolean => {
      const result = holds(context);
      results.add(result);
      return result;
    };
    Object.assign(conjunct, { holds: observed });
    return { conjunct, holds };
  });
  try {
    return action();
  } finally {
    for (const { conjunct, holds } of originals) Object.assign(conjunct, { holds });
  }
}

const textById = new Map<string, string>();

beforeAll(() => {
  for (const { id, shape, role, groups } of VECTOR_FILE_DEFINITIONS) {
    // The enumeration also uses the guards, but on histories that may not become cases.
    const cases = groups(shape);
    const file = observingGuards(() => buildVectorFile(id, role(shape), cases));
    textById.set(id, serializeVectorFile(file));
  }
});

it.each(VECTOR_FILE_IDS)('the shipped %s.json is current (run "npm run traces")', (id) => {
  const shippedText = readFileSync(shippedVectorPath(`${id}.json`), 'utf8');
  // A diff of two whole files would take minutes.
  expect(shippedText === textById.get(id)).toBe(true);
});

it.each(conjuncts)('$name is both true and false in the shipped cases', ({ name, results }) => {
  expect(results).toEqual(new Set(name in NEVER_FALSE ? [true] : [true, false]));
});
