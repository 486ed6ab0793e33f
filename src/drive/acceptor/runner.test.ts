import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { driveCommandLine } from '../drive.js';
import { Driver } from '../adapter/driver.js';
import { temporaryDisks } from '../adapter/temp-folder.js';
import { openSubject } from './acceptor.js';
import { Alphabet } from './alphabet.js';
import { Observations, keyOf } from './observations.js';
import { Runner } from './runner.js';
import { restartSequences } from './sequences.js';

/** An acceptor in a process of its own that keeps its state in one line, and reads it as `READ` says. */
const PROGRAM = `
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
  const answer = command === 'hello' ? { version: 1, implementation: { name: 'text' }, roles: ['acceptor'], caps: { restart: true } } : command === 'deliver' ? { out: [deliver(message)] } : { ok: true };
  console.log(JSON.stringify({ id, ...answer }));
}`;

let folder = '';
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'runner-'))));
afterAll(() => rmSync(folder, { recursive: true }));

function program(read: string, value = "rest.join('|')"): string[] {
  const file = join(folder, 'program.mjs');
  writeFileSync(file, PROGRAM.replace('READ', read).replace('VALUE', value));
  return [process.execPath, file];
}

/** What is promised after a vote and a restart, asked for each ballot in turn; and the processes that this took. */
async function restarted(command: readonly string[]) {
  const disks = temporaryDisks();
  const subject = await openSubject(new Driver(command), disks, { ballots: 4, values: 1, seed: 1 });
  try {
    const alphabet = new Alphabet({ ballots: 4, values: 1, restart: true, persist: false });
    const runner = new Runner(subject, alphabet);
    const last = [];
    for (const ballot of [1, 2, 3, 4])
      last.push(
        (
          await runner.run([
            alphabet.accept(1, 0),
            alphabet.own('restart'),
            alphabet.prepare(ballot),
          ])
        ).answers.at(-1)!.replies[0],
      );
    return { last, processes: runner.processes };
  } finally {
    await subject.close();
    disks.remove();
  }
}

const vote = { ballot: 1, value: 0 };
const TRUE = [
  { kind: 'nack', ballot: 1, of: 'prepare' },
  ...[2, 3, 4].map((ballot) => ({ kind: 'promise', ballot, vote })),
];

test('sequences that are the same up to a restart share its process', async () => {
  // One more shows that a copy of the disk will do.
  expect(await restarted(program('true'))).toEqual({ last: TRUE, processes: 2 });
});

test('an acceptor whose files name their folder is restarted for each', async () => {
  expect(await restarted(program('of === file'))).toEqual({ last: TRUE, processes: 5 });
});

test.runIf(process.env.PAXCHECK_SLOW)(
  'sequences with different beginnings share one restart, and answer as if each had its own',
  async () => {
    const disks = temporaryDisks();
    const subject = await openSubject(new Driver(program('true')), disks, {
      ballots: 2,
      values: 1,
      seed: 1,
    });
    try {
      const alphabet = new Alphabet({ ballots: 2, values: 1, restart: true, persist: false });
      const words = [...restartSequences(alphabet, { length: 3, exchange: true })];
      const observations = new Observations(alphabet, new Runner(subject, alphabet), true);
      await observations.askAll(words);
      // One shows that copies will do.
      expect(observations.runner.processes).toBe(2);
      expect(observations.disagreement).toBeNull();
      expect(words).toHaveLength(16);
      for (const word of words)
        expect(observations.known(word)!.map(keyOf)).toEqual(
          (await observations.runAsIs(word)).map(keyOf),
        );
    } finally {
      await subject.close();
      disks.remove();
    }
  },
);

test('who answers first and writes later is unsafe, though its process is stopped more often than killed', async () => {
  const [node = '', file = ''] = program('true');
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
});

test.runIf(process.env.PAXCHECK_SLOW)(
  'a value that a restart cuts at a blank is unsafe, with no machine learned of that',
  async () => {
    const report = await driveCommandLine(program('true', "rest.join('|').split(' ')[0]"), {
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
  },
);
