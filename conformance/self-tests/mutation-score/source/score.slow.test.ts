import { beforeAll, describe, expect, test } from 'vitest';
import { shuffleMutants } from './mutants.js';
import { findDisagreement, findStall } from './random-cluster.js';
import { loadVectorFiles, replayVectors, runDrive, showsViolation } from './routes.js';
import { isRejected } from './score.js';
import { type MutatedSubject, mutateSubject, SOURCE_SUBJECTS } from './subjects.js';

const isExhaustive = process.env.PAXCHECK_SLOW === 'all';
const SEED = 1;
const CLUSTER_RUNS = 100;
const SAMPLE_SIZE = isExhaustive ? 20 : 4;
/** `drive` is much the slower route, so by default it gets one subject and one of its mutants. */
const DRIVEN_SUBJECT = 'shared-log-node';

/** The larger sample has mutants that hang or send a malformed ballot before they can do harm. */
const isCaught = isExhaustive ? isRejected : showsViolation;

/** Draws mutants at random until the random cluster has shown enough of them to be unsafe. */
function sampleUnsafeMutants({ mutants, load }: MutatedSubject) {
  const sample = [];
  for (const mutant of shuffleMutants(mutants, SEED)) {
    if (sample.length === SAMPLE_SIZE) break;
    if (findDisagreement(load(mutant), CLUSTER_RUNS) !== undefined) sample.push(mutant);
  }
  return sample;
}

describe.each(SOURCE_SUBJECTS)('$name', (subject) => {
  const files = loadVectorFiles(subject.isColocated);
  const isDriven = isExhaustive || subject.name === DRIVEN_SUBJECT;
  let mutated: MutatedSubject;
  beforeAll(async () => {
    mutated = await mutateSubject(subject);
  });

  test('passes the random cluster and the vectors without a mutation', async () => {
    expect(findDisagreement(mutated.load(), CLUSTER_RUNS)).toBeUndefined();
    expect(findStall(mutated.load(), CLUSTER_RUNS)).toBeUndefined();
    expect(await replayVectors(mutated.load(), files)).toMatchObject({ outcome: 'passed' });
  });

  test.runIf(isDriven)('conforms in drive without a mutation', async () => {
    const { detail } = await runDrive(mutated.load(), isExhaustive ? {} : { length: 1 });
    expect(detail).toBe('conforms');
  });

  test('catches each unsafe mutant in a seeded sample', async () => {
    const sample = sampleUnsafeMutants(mutated);
    expect(sample).toHaveLength(SAMPLE_SIZE);
    for (const [index, mutant] of sample.entries()) {
      const loaded = mutated.load(mutant);
      expect(await replayVectors(loaded, files), mutant.description).toSatisfy(isCaught);
      if (isDriven && (isExhaustive || index === 0))
        expect(await runDrive(loaded), mutant.description).toSatisfy(isCaught);
    }
  });
});

test('the random cluster finds a stall in a leader that cannot start a second term', async () => {
  const { load } = await mutateSubject({ name: 'pipelined-leader', isColocated: false });
  const subject = load();
  const start: typeof subject.start = (membership, disk) => {
    const process = subject.start(membership, disk);
    return {
      ...process,
      deliver: (message, from) =>
        message.kind === 'promise' && message.ballot > membership.leaders.length
          ? []
          : process.deliver(message, from),
    };
  };
  expect(findStall({ ...subject, start }, CLUSTER_RUNS)).toBeDefined();
});

test.each([
  ['surplus-report', "`this.phase !== 'candidate'` -> `this.phase === 'candidate'`"],
  ['overtaken', '`{this.inFlight.clear();}` -> `{}`'],
])('the %s vectors catch %s without any sampled case', async (groupId, change) => {
  const { mutants, load } = await mutateSubject({ name: 'pipelined-leader', isColocated: false });
  const mutant = mutants.find(({ description }) => description.endsWith(change));
  const files = loadVectorFiles(false).map((file) => ({
    ...file,
    groups: file.groups.filter(({ id }) => id.startsWith(groupId)),
  }));
  expect(await replayVectors(load(mutant), files)).toMatchObject({ outcome: 'caught' });
});
