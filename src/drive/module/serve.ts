/** Turns a module into an adapter: commands from stdin, answers to stdout, until the end of the input or `stop`. */
import { realpathSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { DriveCommand } from '../../trace/wire/wire.js';
import type { AcceptorModule } from './module.js';
import { Responder } from './module.js';
import type { NodeModule } from './node.js';
import { NodeResponder } from './node.js';

/** Serves an acceptor. Resolves when there is nothing more to answer. */
export const serve = (module: AcceptorModule, name: string): Promise<void> =>
  answerAll(
    new Responder({ ...module, capabilities: { ...module.capabilities, pipelining: true } }, name),
  );

/** Serves all nodes of a cluster. */
export const serveNodes = (module: NodeModule, name: string): Promise<void> =>
  answerAll(new NodeResponder(module, name));

async function answerAll(responder: Pick<Responder | NodeResponder, 'answer'>): Promise<void> {
  for await (const line of createInterface({ input: process.stdin })) {
    const command = JSON.parse(line) as DriveCommand;
    process.stdout.write(`${JSON.stringify(await responder.answer(command))}\n`);
    if (command.command === 'stop') return;
  }
}

/** Whether a file is what Node was told to run, and not imported by it. */
export const isProgram = (url: string): boolean =>
  process.argv[1] !== undefined && realpathSync(process.argv[1]) === fileURLToPath(url);
