/**
 * A correct acceptor behind an adapter that violates the driver protocol in a selectable way, such
 * as `misbehave.ts --as hang`. `--mark` tags its processes so that tests can find them.
 */

import { spawn } from 'node:child_process';
import { closeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { parseArgs } from 'node:util';
import type { DriveAnswer, DriveCommand } from '../../src/trace/wire/wire.js';

const waitForever = (): Promise<never> => new Promise(() => setInterval(() => undefined, 1000));
const toJsonLine = (answer: unknown): string => `${JSON.stringify(answer)}\n`;
const write = (text: string | Uint8Array): void => void process.stdout.write(text);
const { values } = parseArgs({
  options: { as: { type: 'string', default: 'silent' }, mark: { type: 'string', default: '' } },
});
let deliveryCount = 0;

/**
 * The ways in which the adapter can violate the driver protocol, by name. The selected function
 * runs in place of the normal answer to a `deliver` command.
 */
const MISBEHAVIOURS: Readonly<Record<string, (answer: DriveAnswer) => unknown>> = {
  slow: async (answer) => {
    await new Promise((resolve) => setTimeout(resolve, 60_000));
    write(toJsonLine(answer));
  },
  dying: () => {
    process.stderr.write('out of cheese\n');
    process.exit(3);
  },
  garbage: () => write('[info] prepare received\n'),
  hang: () => {
    process.on('SIGTERM', () => undefined);
    return waitForever();
  },
  flood: async () => {
    for (;;) await new Promise((resolve) => process.stdout.write('x'.repeat(65_536), resolve));
  },
  'wrong-id': (answer) => write(toJsonLine({ ...answer, id: answer.id + 7 })),
  'invalid-utf8': () => write(Uint8Array.of(0x7b, 0x22, 0xff, 0xfe, 0x22, 0x7d, 0x0a)),
  'invalid-answer': ({ id }) => write(toJsonLine({ id, out: [{ kind: 'promise', ballot: 1 }] })),
  'partial-line': (answer) => {
    write(toJsonLine(answer).slice(0, 10));
    return waitForever();
  },
  'closed-output': () => {
    closeSync(1);
    return waitForever();
  },
  fork: (answer) => {
    if (deliveryCount === 1)
      spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)', values.mark], {
        stdio: 'inherit',
      });
    write(toJsonLine(answer));
  },
  nondeterministic: (answer) =>
    write(toJsonLine('out' in answer && deliveryCount % 7 === 0 ? { ...answer, out: [] } : answer)),
};

let promisedBallot = 0;
let votes: { ballot: number; value: unknown }[] = [];

/**
 * Answers a command as a correct acceptor would. The acceptor is written inline because tests start
 * this program often, and importing the driver library would dominate the run time.
 */
function answerTo(command: DriveCommand): DriveAnswer {
  const { id } = command;
  if (command.command === 'hello')
    return { id, version: 1, implementation: { name: 'misbehave' }, roles: ['acceptor'] };
  if (command.command === 'init') [promisedBallot, votes] = [0, []];
  if (command.command !== 'deliver') return { id, ok: true };
  const { kind, ballot, value } = command.message as {
    kind: 'prepare' | 'accept';
    ballot: number;
    value?: unknown;
  };
  if (kind === 'prepare' ? ballot <= promisedBallot : ballot < promisedBallot)
    return { id, out: [{ kind: 'nack', ballot, of: kind }] };
  promisedBallot = ballot;
  if (kind === 'prepare') return { id, out: [{ kind: 'promise', ballot, votes }] };
  votes = [{ ballot, value }];
  return { id, out: [{ kind: 'accepted', ballot, value }] };
}

for await (const text of createInterface({ input: process.stdin })) {
  if (values.as === 'silent') continue;
  const command = JSON.parse(text) as DriveCommand;
  const answer = answerTo(command);
  if (command.command === 'deliver') deliveryCount++;
  const misbehaviour = MISBEHAVIOURS[values.as];
  if (misbehaviour === undefined) throw new Error(`Unknown misbehaviour: ${values.as}`);
  if (command.command === 'deliver') await misbehaviour(answer);
  else write(toJsonLine(answer));
}
