import { expect, it } from 'vitest';
import type { LogFile } from '../map/map.js';
import { proposeMap } from '../map/propose/propose.js';
import { reviewDraft } from './map-review.js';

async function reviewOf(...logs: string[]): Promise<string> {
  async function* bytesOf(text: string): AsyncGenerator<Uint8Array> {
    yield Buffer.from(text);
  }
  async function* open(): AsyncGenerator<LogFile> {
    for (const [index, text] of logs.entries())
      yield { file: `n${index + 1}`, input: bytesOf(text) };
  }
  return (await reviewDraft((await proposeMap(open))!, open())).join('\n');
}

const voteFor = (ballot: number, value: string): string =>
  `accepted ballot ${ballot} value=${value}\ndecided value=${value}\n`;

it('is silent about a draft that reads a safe run', async () => {
  expect(await reviewOf(voteFor(1, 'x'), voteFor(1, 'x'))).toBe('');
});

it('says that the draft blames its sample, and where', async () => {
  const log = voteFor(1, 'x') + voteFor(2, 'y');
  expect(await reviewOf(log, log)).toMatch(/violate the rule [\w-]+ at n[12]:[0-9]/);
});

it('lists the steps that the draft cannot read', async () => {
  expect(await reviewOf('promised ballot 1\naccepted (1, x)')).toMatch(
    /Write a rule.*\n {2}accepted \(1, x\)\n.*too little.*\n.*only one node/,
  );
});

it('does not check a draft that finds no events', async () => {
  expect(await reviewOf('listening on port 80')).toMatch(/0 events.*agreement\.$/);
});
