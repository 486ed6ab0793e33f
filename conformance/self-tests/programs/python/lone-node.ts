/** Runs a program as the only node, on a network that by default has no faults. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { formatCommand } from '../../../../src/base/shell.js';
import { prepareProgram } from '../../../../src/cli/drive/program/program.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { type Answer, Probe } from '../../hosts/probe.js';
import { UncaughtErrors } from '../uncaught.js';

const MAX_INPUTS = 500;
const SETTLE_MS = 10_000;

export interface Project {
  /** The lines of `main.py`, after the usual imports. */
  readonly main?: string;
  /** The body of the adapter's `start`. By default, it runs `main.py`. */
  readonly start?: string;
  /** Lines at the top of the adapter. */
  readonly preamble?: string;
  /** The first argument of `serve_program`. */
  readonly options?: string;
  /** The node of `host` and `port`, as an expression. */
  readonly nodeOf?: string;
  /** Further arguments of `serve_program`. */
  readonly operations?: string;
  /** A command that goes before Python's. */
  readonly launcher?: readonly string[];
  readonly files?: Readonly<Record<string, string>>;
}

interface Message {
  readonly type: string;
  readonly text: string;
}

const IMPORTS = 'import asyncio, os, random, socket, sys, threading, time';

const adapterOf = ({
  start = 'node.run("main.py")',
  preamble = '',
  options = '{}',
  nodeOf = 'port - 8000',
  operations = '',
}: Project): string => `
from paxos_program import serve_program
${IMPORTS}
${preamble}
def start(node):
${start.replaceAll(/^/gm, '    ')}
serve_program(${options}, start, node_of=lambda host, port: ${nodeOf}, ${operations})
`;

export class LoneNode {
  /** Holds `project`, and is a place outside it. */
  readonly folder: string = temporaryFolder();
  readonly project: string = join(this.folder, 'project');
  readonly sent: Message[] = [];
  readonly events: unknown[] = [];
  readonly uncaught: UncaughtErrors = new UncaughtErrors();
  loses: (message: Message) => boolean = () => false;
  private readonly probe: Promise<Probe>;
  private runCount = 0;

  constructor(project: Project) {
    const main = `${IMPORTS}\n${project.main ?? ''}\n`;
    const files = { 'adapter.py': adapterOf(project), 'main.py': main, ...project.files };
    for (const [name, text] of Object.entries(files)) {
      const path = join(this.project, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
    this.probe = this.launch(project.launcher ?? []);
    onTestFinished(async () => (await this.probe).stop());
  }

  /** The working folder is not the adapter's, which `serve_program` must find by itself. */
  private async launch(launcher: readonly string[]): Promise<Probe> {
    const { command } = await prepareProgram(join(this.project, 'adapter.py'));
    return new Probe(`exec ${formatCommand([...launcher, ...command])}`, this.folder);
  }

  async hello(): Promise<object> {
    return (await this.probe).ask({ command: 'hello', versions: [1] });
  }

  /** Begins a new run. Like the methods below, returns the lines that the node then prints. */
  async start(seed = 1): Promise<string[]> {
    (await this.probe).seed = seed;
    this.runCount++;
    return this.init();
  }

  /** `late` are messages from before the crash, which arrive after the start. */
  async restart(late: readonly unknown[] = []): Promise<string[]> {
    await (await this.probe).n1.crash();
    return this.init(late);
  }

  /** Lets `ms` pass afterwards. */
  request(value: string, ms: number = SETTLE_MS): Promise<string[]> {
    return this.settle('propose', { value }, ms);
  }

  /** Calls an operation of a store, and lets `ms` pass. */
  operate(operation: object, ms: number = SETTLE_MS): Promise<string[]> {
    return this.settle('propose', operation, ms);
  }

  wait(ms: number): Promise<string[]> {
    return this.settle(undefined, {}, ms);
  }

  private async init(late: readonly unknown[] = []): Promise<string[]> {
    const { n1, seed } = await this.probe;
    const dir = join(this.folder, `disk-${this.runCount}`);
    mkdirSync(dir, { recursive: true });
    n1.timers.clear();
    return this.settle('init', { nodes: ['n1'], dir, seed }, SETTLE_MS, late);
  }

  /** Delivers the node's messages, and fires the timers of the next `ms`. */
  private async settle(
    command: string | undefined,
    fields: object,
    ms: number,
    late: readonly unknown[] = [],
  ): Promise<string[]> {
    const probe = await this.probe;
    const node = probe.n1;
    const [printedLength, endMs] = [probe.stderr.length, node.nowMs + ms];
    const inFlight = [...late];
    const take = (answer: Answer): void => {
      if (answer.unsupported) throw new Error('The command is unsupported.');
      const messages = answer.messages as Message[];
      inFlight.push(...messages.filter((message) => !this.loses(message)));
      this.sent.push(...messages);
      this.events.push(...answer.events);
      this.uncaught.note(answer);
    };
    if (command !== undefined) take(await node.ask(command, fields));
    for (let count = 0; count < MAX_INPUTS; count++) {
      if (inFlight.length > 0) {
        take(await node.ask('deliver', { from: 'n1', message: inFlight.shift() }));
        continue;
      }
      const [timer, dueMs] = [...node.timers].sort((a, b) => a[1] - b[1])[0] ?? ['', Infinity];
      node.nowMs = Math.min(dueMs, endMs);
      if (dueMs > endMs) return probe.stderr.slice(printedLength).split('\n').slice(0, -1);
      node.timers.delete(timer);
      take(await node.ask('fire', { timer }));
    }
    throw new Error(`The node has not come to rest after ${MAX_INPUTS} inputs.`);
  }
}
