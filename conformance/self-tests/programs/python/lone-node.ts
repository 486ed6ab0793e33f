/** Runs a program as the only node, on a network without faults. */

import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { formatCommand } from '../../../../src/base/shell.js';
import { temporaryFolder } from '../../../../src/testing/temporary-folder.js';
import { type Answer, Probe } from '../../hosts/probe.js';
import { copyLayer } from './layer.js';

const MAX_INPUTS = 500;
const SETTLE_MS = 10_000;

export interface Project {
  /** The lines of `main.py`, after the usual imports. */
  readonly main?: string;
  /** The body of the adapter's `start`. By default, it runs `main.py`. */
  readonly start?: string;
  /** Lines at the top of the adapter. */
  readonly preamble?: string;
  /** The node of `host` and `port`, as an expression. */
  readonly nodeOf?: string;
  /** A command that goes before Python's. */
  readonly launcher?: readonly string[];
  readonly files?: Readonly<Record<string, string>>;
}

const IMPORTS = 'import asyncio, os, random, socket, sys, threading, time';

const adapterOf = ({
  start = 'node.run("main.py")',
  preamble = '',
  nodeOf = 'port - 8000',
}: Project): string => `
from paxos_program import serve_program
${IMPORTS}
${preamble}
def start(node):
${start.replaceAll(/^/gm, '    ')}
serve_program({}, start, node_of=lambda host, port: ${nodeOf}, folder=os.path.dirname(__file__))
`;

/** It is removed when the test file ends. */
let layerFolder = '';

export class LoneNode {
  /** Holds `project`, and is a place outside it. */
  readonly folder: string = temporaryFolder();
  readonly project: string = join(this.folder, 'project');
  readonly sent: { type: string; text: string }[] = [];
  readonly events: unknown[] = [];
  private readonly probe: Probe;
  private runCount = 0;

  constructor(project: Project) {
    const main = `${IMPORTS}\n${project.main ?? ''}\n`;
    const files = { 'adapter.py': adapterOf(project), 'main.py': main, ...project.files };
    for (const [name, text] of Object.entries(files)) {
      const path = join(this.project, name);
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, text);
    }
    if (!existsSync(layerFolder)) layerFolder = copyLayer();
    const words = [...(project.launcher ?? []), 'python3', join(this.project, 'adapter.py')];
    const command = `PYTHONPATH='${layerFolder}' PYTHONHASHSEED=0 exec ${formatCommand(words)}`;
    this.probe = new Probe(`cd project && ${command}`, this.folder);
    onTestFinished(() => this.probe.stop());
  }

  hello(): Promise<object> {
    return this.probe.ask({ command: 'hello', versions: [1] });
  }

  /** Begins a new run. Like the methods below, returns the lines that the node then prints. */
  start(seed = 1): Promise<string[]> {
    this.probe.seed = seed;
    this.runCount++;
    return this.init();
  }

  async restart(): Promise<string[]> {
    await this.probe.n1.crash();
    return this.init();
  }

  request(value: string): Promise<string[]> {
    return this.settle('propose', { value });
  }

  private init(): Promise<string[]> {
    const dir = join(this.folder, `disk-${this.runCount}`);
    mkdirSync(dir, { recursive: true });
    this.probe.n1.timers.clear();
    return this.settle('init', { nodes: ['n1'], dir, seed: this.probe.seed });
  }

  /** Delivers the node's messages, and fires the timers of the next seconds. */
  private async settle(command: string, fields: object): Promise<string[]> {
    const node = this.probe.n1;
    const [printedLength, endMs] = [this.probe.stderr.length, node.nowMs + SETTLE_MS];
    const inFlight: unknown[] = [];
    const take = ({ messages, events }: Answer): void => {
      inFlight.push(...messages);
      this.sent.push(...(messages as typeof this.sent));
      this.events.push(...events);
    };
    take(await node.ask(command, fields));
    for (let count = 0; count < MAX_INPUTS; count++) {
      if (inFlight.length > 0) {
        take(await node.ask('deliver', { from: 'n1', message: inFlight.shift() }));
        continue;
      }
      const [timer, dueMs] = [...node.timers].sort((a, b) => a[1] - b[1])[0] ?? ['', Infinity];
      node.nowMs = Math.min(dueMs, endMs);
      if (dueMs > endMs) return this.probe.stderr.slice(printedLength).split('\n').slice(0, -1);
      node.timers.delete(timer);
      take(await node.ask('fire', { timer }));
    }
    throw new Error(`The node has not come to rest after ${MAX_INPUTS} inputs.`);
  }
}
