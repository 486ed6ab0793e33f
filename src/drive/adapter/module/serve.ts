/**
 * Turns a module into an adapter that reads commands from stdin and writes answers to stdout, until
 * `stop` or the end of input.
 */

import { realpathSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { DriveCommand } from '../../../trace/wire/wire.js';
import type { Responder } from './in-process.js';
import { type AcceptorModule, ModuleResponder } from './module.js';
import { type NodeModule, NodeResponder } from './node.js';

/** Serves an acceptor module. Resolves after `stop` or the end of input. */
export const serve = (module: AcceptorModule, name: string): Promise<void> =>
  serveStdin(
    new ModuleResponder(
      { ...module, capabilities: { ...module.capabilities, pipelining: true } },
      name,
    ),
  );

/** Serves all nodes of a cluster. */
export const serveNodes = (module: NodeModule, name: string): Promise<void> =>
  serveStdin(new NodeResponder(module, name));

async function serveStdin(responder: Responder): Promise<void> {
  for await (const line of createInterface({ input: process.stdin })) {
    const command = JSON.parse(line) as DriveCommand;
    process.stdout.write(`${JSON.stringify(await responder.answer(command))}\n`);
    if (command.command === 'stop') return;
  }
}

/** Returns true if the file at `url` is Node's entry script rather than an imported module. */
export const isEntryScript = (url: string): boolean =>
  process.argv[1] !== undefined && realpathSync(process.argv[1]) === fileURLToPath(url);
