// A correct single-decree acceptor that speaks the paxos-drive protocol. Needs only Node.
// Build: npx tsc --ignoreConfig --target es2022 --module nodenext --types node --outDir build
// acceptor.ts
// Drive: paxcheck drive -- node build/acceptor.js
import {
  closeSync,
  existsSync,
  fsyncSync,
  openSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { createInterface } from 'node:readline';

type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };
interface Vote {
  readonly ballot: number;
  readonly value: Json;
}
interface State {
  readonly promised: number;
  readonly votes: readonly Vote[];
}
interface Message extends Vote {
  readonly kind: string;
}
interface Command {
  readonly id: number;
  readonly command: string;
  readonly dir: string;
  readonly message: Message;
}

class Acceptor {
  private readonly file: string;
  private state: State = { promised: 0, votes: [] };

  /** Loads the state from the folder. If a state file exists, this is a restart. */
  constructor(dir: string) {
    this.file = `${dir}/acceptor.json`;
    if (existsSync(this.file)) this.state = JSON.parse(readFileSync(this.file, 'utf8')) as State;
  }

  deliver({ kind, ballot, value }: Message): object {
    const { promised, votes } = this.state;
    switch (kind) {
      case 'prepare':
        if (ballot <= promised) return { out: [{ kind: 'nack', ballot, of: kind, promised }] };
        this.save({ promised: ballot, votes });
        return { out: [{ kind: 'promise', ballot, votes }] };
      case 'accept':
        if (ballot < promised) return { out: [{ kind: 'nack', ballot, of: kind, promised }] };
        this.save({ promised: ballot, votes: [{ ballot, value }] });
        return { out: [{ kind: 'accepted', ballot, value }] };
      default:
        return { unsupported: true };
    }
  }

  /**
   * Saves the state before the reply is sent. The rename is atomic, and fsync guards against power
   * loss.
   */
  private save(state: State): void {
    const descriptor = openSync(`${this.file}.new`, 'w');
    writeFileSync(descriptor, JSON.stringify(state));
    // Production must sync. paxcheck sets this variable, and kills only the process.
    if (process.env.PAXCHECK_GROUP === undefined) fsyncSync(descriptor);
    closeSync(descriptor);
    renameSync(`${this.file}.new`, this.file);
    this.state = state;
  }
}

let acceptor: Acceptor | undefined;

function handleCommand({ command, dir, message }: Command): object {
  switch (command) {
    case 'hello':
      return {
        version: 1,
        implementation: { name: 'acceptor.ts', language: 'TypeScript' },
        roles: ['acceptor'],
        caps: { restart: true, pipelining: true },
      };
    case 'init':
      acceptor = new Acceptor(dir);
      return { ok: true };
    case 'deliver':
      return acceptor?.deliver(message) ?? { unsupported: true };
    default:
      return { unsupported: true };
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line) as Command;
  if (command.command === 'stop') break;
  process.stdout.write(`${JSON.stringify({ id: command.id, ...handleCommand(command) })}\n`);
}
