/** Adapters that go wrong, each in its own way, around a correct acceptor: `misbehave.ts --as hang`. `--mark` is a name to find its processes by. */
import { spawn } from 'node:child_process';
import { closeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import type { DriveAnswer, DriveCommand } from '../../src/trace/wire/wire.js';

const forever = (): Promise<never> => new Promise(() => setInterval(() => undefined, 1000));
const line = (answer: unknown): string => `${JSON.stringify(answer)}\n`;
const write = (text: string | Uint8Array): void => void process.stdout.write(text);
const { values } = parseArgs({
  options: { as: { type: 'string', default: 'silent' }, mark: { type: 'string', default: '' } },
});
let delivered = 0;

/** What it does where an answer to deliver is due. */
const WAYS: Readonly<Record<string, (answer: DriveAnswer) => unknown>> = {
  slow: async (answer) => {
    await new Promise((resolve) => setTimeout(resolve, 60_000));
    write(line(answer));
  },
  dying: () => {
    process.stderr.write('out of cheese\n');
    process.exit(3);
  },
  garbage: () => write('[info] prepare received\n'),
  hang: () => {
    process.on('SIGTERM', () => undefined);
    return forever();
  },
  flood: async () => {
    for (;;) await new Promise((resolve) => process.stdout.write('x'.repeat(65_536), resolve));
  },
  'wrong-id': (answer) => write(line({ ...answer, id: answer.id + 7 })),
  'invalid-utf8': () => write(Uint8Array.of(0x7b, 0x22, 0xff, 0xfe, 0x22, 0x7d, 0x0a)),
  'invalid-answer': ({ id }) => write(line({ id, out: [{ kind: 'promise', ballot: 1 }] })),
  'partial-line': (answer) => {
    write(line(answer).slice(0, 10));
    return forever();
  },
  'closed-output': () => {
    closeSync(1);
    return forever();
  },
  fork: (answer) => {
    if (delivered === 1)
      spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)', values.mark], {
        stdio: 'inherit',
      });
    write(line(answer));
  },
  nondeterministic: (answer) =>
    write(line('out' in answer && delivered % 7 === 0 ? { ...answer, out: [] } : answer)),
};

let promised = 0;
let votes: { ballot: number; value: unknown }[] = [];

/** As in `adapters/javascript`: tests start this many times, and the kit takes longer to load than all that is asked here. */
function answerTo(command: DriveCommand): DriveAnswer {
  const { id } = command;
  if (command.command === 'hello')
    return { id, version: 1, implementation: { name: 'misbehave' }, roles: ['acceptor'] };
  if (command.command === 'init') [promised, votes] = [0, []];
  if (command.command !== 'deliver') return { id, ok: true };
  const { kind, ballot, value } = command.message as {
    kind: 'prepare' | 'accept';
    ballot: number;
    value?: unknown;
  };
  if (kind === 'prepare' ? ballot <= promised : ballot < promised)
    return { id, out: [{ kind: 'nack', ballot, of: kind }] };
  promised = ballot;
  if (kind === 'prepare') return { id, out: [{ kind: 'promise', ballot, votes }] };
  votes = [{ ballot, value }];
  return { id, out: [{ kind: 'accepted', ballot, value }] };
}

for await (const text of createInterface({ input: process.stdin })) {
  if (values.as === 'silent') continue;
  const command = JSON.parse(text) as DriveCommand;
  const answer = answerTo(command);
  if (command.command === 'deliver') delivered++;
  const way = WAYS[values.as];
  if (way === undefined) throw new Error(`no way to misbehave is called ${values.as}`);
  if (command.command === 'deliver') await way(answer);
  else write(line(answer));
}
