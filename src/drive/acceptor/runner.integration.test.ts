import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.js';
import { AdapterProcess } from '../adapter/driver.js';
import { createTemporaryDisks } from '../adapter/temp-folder.js';
import { driveCommandLine } from '../drive.js';
import { openAcceptorSubject } from './acceptor.js';
import { Alphabet } from './alphabet.js';
import { Observations, answerKey } from './observations.js';
import { SequenceRunner } from './runner.js';
import { restartSequences } from './sequences.js';

/**
 * Source of an acceptor adapter that stores its state in a one-line file. The placeholders `READ`
 * and `VALUE` control how it recovers.
 */
const ADAPTER_SOURCE = `
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
let [file, promised, vote] = [];
const deliver = ({ kind, ballot, value }) => {
  if (kind === 'prepare' ? ballot <= promised : ballot < promised) return { kind: 'nack', ballot, of: kind };
  promised = ballot;
  if (kind === 'accept') vote = { ballot, value };
  writeFileSync(file, [file, promised, vote?.ballot, vote?.value].join('|'));
  return kind === 'prepare' ? { kind: 'promise', ballot, votes: vote ? [vote] : [] } : { kind: 'accepted', ballot, value };
};
for await (const line of createInterface({ input: process.stdin })) {
  const { id, command, dir, message } = JSON.parse(line);
  if (command === 'stop') break;
  if (command === 'init') {
    [file, promised, vote] = [dir + '/state', 0, null];
    if (existsSync(file)) {
      const [of, p, b, ...rest] = readFileSync(file, 'utf8').split('|');
      if (READ) [promised, vote] = [Number(p), b === '' ? null : { ballot: Number(b), value: VALUE }];
    }
  }
  const answer = command === 'hello' ? { version: 1, implementation: { name: 'text' }, roles: \
['acceptor'], caps: { restart: true } } : command === 'deliver' ? { out: [deliver(message)] } : { ok: true };
  console.log(JSON.stringify({ id, ...answer }));
}`;

const folder = temporaryFolder();

function writeAdapter(readCondition: string, value = "rest.join('|')"): string[] {
  const file = join(folder, 'program.mjs');
  writeFileSync(file, ADAPTER_SOURCE.replace('READ', readCondition).replace('VALUE', value));
  return [process.execPath, file];
}

/**
 * Runs a vote, a restart and a prepare for each ballot. Returns the last replies and the number of
 * new processes.
 */
async function probeAfterRestart(command: readonly string[]) {
  const disks = createTemporaryDisks();
  const subject = await openAcceptorSubject(new AdapterProcess(command), disks, {
    ballots: 4,
    values: 1,
    seed: 1,
  });
  try {
    const alphabet = new Alphabet({
      ballots: 4,
      values: 1,
      includesRestart: true,
      includesPersist: false,
    });
    const runner = new SequenceRunner(subject, alphabet);
    const lastReplies = [];
    for (const ballot of [1, 2, 3, 4])
      lastReplies.push(
        (
          await runner.run([
            alphabet.acceptIndex(1, 0),
            alphabet.indexOfKind('restart'),
            alphabet.prepareIndex(ballot),
          ])
        ).answers.at(-1)!.replies[0],
      );
    return { last: lastReplies, processes: runner.processRestartCount };
  } finally {
    await subject.close();
    disks.remove();
  }
}

const vote = { ballot: 1, value: 0 };
const EXPECTED_REPLIES = [
  { kind: 'nack', ballot: 1, of: 'prepare' },
  ...[2, 3, 4].map((ballot) => ({ kind: 'promise', ballot, vote })),
];

test('sequences with the same prefix up to a restart share one process', async () => {
  // The second process is started to test that the acceptor recovers from disk copies.
  expect(await probeAfterRestart(writeAdapter('true'))).toEqual({
    last: EXPECTED_REPLIES,
    processes: 2,
  });
});

test('starts a process per sequence for an acceptor whose files contain their own path', async () => {
  expect(await probeAfterRestart(writeAdapter('of === file'))).toEqual({
    last: EXPECTED_REPLIES,
    processes: 5,
  });
});

test('sequences with different prefixes share one restart and give the same answers as separate runs', async () => {
  const disks = createTemporaryDisks();
  const subject = await openAcceptorSubject(new AdapterProcess(writeAdapter('true')), disks, {
    ballots: 2,
    values: 1,
    seed: 1,
  });
  try {
    const alphabet = new Alphabet({
      ballots: 2,
      values: 1,
      includesRestart: true,
      includesPersist: false,
    });
    const inputSequences = [...restartSequences(alphabet, { length: 3, useValueSymmetry: true })];
    const observations = new Observations(alphabet, new SequenceRunner(subject, alphabet), true);
    await observations.queryAll(inputSequences);
    // One of the two processes is started to test that the acceptor recovers from disk copies.
    expect(observations.runner.processRestartCount).toBe(2);
    expect(observations.nondeterminism).toBeNull();
    expect(inputSequences).toHaveLength(16);
    for (const word of inputSequences)
      expect(observations.cachedAnswers(word)!.map(answerKey)).toEqual(
        (await observations.runUncached(word)).map(answerKey),
      );
  } finally {
    await subject.close();
    disks.remove();
  }
});

test(
  'reports an acceptor that answers before writing as unsafe, ' +
    'even when most restarts are only suspensions',
  async () => {
    const [node = '', file = ''] = writeAdapter('true');
    writeFileSync(
      file,
      readFileSync(file, 'utf8')
        .replace('writeFileSync(file, [', 'const [to, text] = [file, [')
        .replace(
          ".join('|'));",
          ".join('|')];\n  setTimeout(() => { try { writeFileSync(to, text); } catch {} }, 1000);",
        ),
    );
    const report = await driveCommandLine([node, file], {
      ballots: 2,
      values: 2,
      length: 2,
      walks: { count: 1, length: 4 },
    });
    expect(report).toMatchObject({ verdict: 'unsafe', symptom: { rule: 'restart-remembers' } });
  },
);

test('reports a value that a restart truncates at a space as unsafe, without learning a machine', async () => {
  const report = await driveCommandLine(writeAdapter('true', "rest.join('|').split(' ')[0]"), {
    ballots: 2,
    values: 2,
    length: 2,
    walks: { count: 1, length: 4 },
  });
  expect(report).toMatchObject({
    verdict: 'unsafe',
    symptom: { rule: 'restart-remembers' },
    bounds: { learnedStates: null },
    consequence: { replay: { confirmed: true } },
  });
});
