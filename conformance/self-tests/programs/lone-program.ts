/** Runs a layer's program as the only node, on a network that by default has no faults. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { FileOperation } from '../../../src/trace/wire/wire.js';
import type { Answer, Probe } from '../hosts/probe.js';
import { UncaughtErrors } from './uncaught.js';

const MAX_INPUTS = 500;
const SETTLE_MS = 10_000;

interface Message {
  readonly type: string;
  readonly text: string;
}

export function writeFiles(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
}

export abstract class LoneProgram {
  readonly sent: Message[] = [];
  readonly events: unknown[] = [];
  readonly fileOperations: FileOperation[] = [];
  readonly uncaught: UncaughtErrors = new UncaughtErrors();
  /** Set it before `start`, and each entry of an answer's `lines` is collected with its text. */
  explains = false;
  /** Set it before `start` to choose the run's settings. */
  settings: object | undefined;
  readonly lines: [text: string, ...stack: string[]][] = [];
  /** Where each timer that has fired was set. */
  readonly timerLines: string[] = [];
  /** Each step of a message or a timer asks for these. */
  faults: object | undefined;
  loses: (message: Message) => boolean = () => false;
  protected abstract readonly probe: Probe | Promise<Probe>;
  private runCount = 0;

  protected abstract dataFolder(run: number): string;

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
    const dir = this.dataFolder(this.runCount);
    mkdirSync(dir, { recursive: true });
    n1.timers.clear();
    return this.settle(
      'init',
      {
        nodes: ['n1'],
        dir,
        seed,
        settings: this.settings,
        ...(this.explains && { explain: true }),
      },
      SETTLE_MS,
      late,
    );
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
      for (const { out = -1, printed, fired, stack } of answer.lines ?? [])
        if (fired) this.timerLines.push(stack[0]!);
        else this.lines.push([printed ?? messages[out]!.text, ...stack]);
      this.events.push(...answer.events);
      this.fileOperations.push(...(answer.files ?? []));
      this.uncaught.note(answer);
    };
    if (command !== undefined) take(await node.ask(command, fields));
    for (let count = 0; count < MAX_INPUTS; count++) {
      if (inFlight.length > 0) {
        take(
          await node.ask('deliver', { from: 'n1', message: inFlight.shift(), faults: this.faults }),
        );
        continue;
      }
      const [timer, dueMs] = [...node.timers].sort((a, b) => a[1] - b[1])[0] ?? ['', Infinity];
      node.nowMs = Math.min(dueMs, endMs);
      if (dueMs > endMs) return probe.stderr.slice(printedLength).split('\n').slice(0, -1);
      node.timers.delete(timer);
      take(await node.ask('fire', { timer, faults: this.faults }));
    }
    throw new Error(`The node has not come to rest after ${MAX_INPUTS} inputs.`);
  }
}
