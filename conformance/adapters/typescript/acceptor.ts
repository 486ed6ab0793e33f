// A correct acceptor behind paxos-drive: TypeScript, Node's standard library only.
// Build: npx tsc --ignoreConfig --target es2022 --module nodenext --types node --outDir build acceptor.ts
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

  /** With what the folder holds: if it was used before, this is a restart. */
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

  /** Before the answer. Once renamed, the file survives this process; fsync is for the power that fails. */
  private save(state: State): void {
    const descriptor = openSync(`${this.file}.new`, 'w');
    writeFileSync(descriptor, JSON.stringify(state));
    fsyncSync(descriptor);
    closeSync(descriptor);
    renameSync(`${this.file}.new`, this.file);
    this.state = state;
  }
}

let acceptor: Acceptor | undefined;

function answer({ command, dir, message }: Command): object {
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
  process.stdout.write(`${JSON.stringify({ id: command.id, ...answer(command) })}\n`);
}
