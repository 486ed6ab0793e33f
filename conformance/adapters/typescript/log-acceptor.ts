// A correct Multi-Paxos acceptor that speaks the paxos-drive protocol. Needs only Node.
// It keeps one promise for all slots and one vote per slot.
// Build: npx tsc --ignoreConfig --target es2022 --module nodenext --types node --outDir build
// log-acceptor.ts
// Drive: paxcheck drive -- node build/log-acceptor.js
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
  readonly slot: number;
  readonly ballot: number;
  readonly value: Json;
}
interface State {
  readonly promised: number;
  readonly votes: readonly Vote[];
  /** Slots below the floor are decided and have been trimmed. */
  readonly floor: number;
}
interface Message extends Vote {
  readonly kind: string;
}
interface Command {
  readonly id: number;
  readonly command: string;
  readonly dir: string;
  readonly message: Message;
  readonly slot: number;
}

class Acceptor {
  private readonly file: string;
  private state: State = { promised: 0, votes: [], floor: 1 };

  /** Loads the state from the folder. If a state file exists, this is a restart. */
  constructor(dir: string) {
    this.file = `${dir}/acceptor.json`;
    if (existsSync(this.file)) this.state = JSON.parse(readFileSync(this.file, 'utf8')) as State;
  }

  deliver({ kind, slot, ballot, value }: Message): object {
    const { promised, votes, floor } = this.state;
    switch (kind) {
      case 'prepare':
        if (ballot <= promised) return { out: [{ kind: 'nack', ballot, of: kind, promised }] };
        this.save({ promised: ballot, votes, floor });
        return { out: [{ kind: 'promise', ballot, votes, floor }] };
      case 'accept':
        if (ballot < promised || slot < floor)
          return { out: [{ kind: 'nack', ballot, of: kind, promised }] };
        this.save({
          promised: ballot,
          votes: [...votes.filter((vote) => vote.slot !== slot), { slot, ballot, value }],
          floor,
        });
        return { out: [{ kind: 'accepted', slot, ballot, value }] };
      default:
        return { unsupported: true };
    }
  }

  /** Trims the decided slot if it is the lowest untrimmed one. */
  decided(slot: number): object {
    const { promised, votes, floor } = this.state;
    if (slot === floor)
      this.save({ promised, votes: votes.filter((vote) => vote.slot > slot), floor: slot + 1 });
    return { out: [] };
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

function handleCommand({ command, dir, message, slot }: Command): object {
  switch (command) {
    case 'hello':
      return {
        version: 1,
        implementation: { name: 'log-acceptor.ts', language: 'TypeScript' },
        roles: ['acceptor'],
        profiles: ['multi'],
        caps: { restart: true, pipelining: true, decided: true },
      };
    case 'init':
      acceptor = new Acceptor(dir);
      return { ok: true };
    case 'deliver':
      return acceptor?.deliver(message) ?? { unsupported: true };
    case 'decided':
      return acceptor?.decided(slot) ?? { unsupported: true };
    default:
      return { unsupported: true };
  }
}

for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line) as Command;
  if (command.command === 'stop') break;
  process.stdout.write(`${JSON.stringify({ id: command.id, ...handleCommand(command) })}\n`);
}
