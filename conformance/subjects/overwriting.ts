/** Roles that keep text records in files, and are correct unless a fault garbles the files. */

import type { AcceptorModule, NodeModule } from '../../src/drive/adapter/module/module.js';

export type StorageFault =
  | 'keeps the tail of a longer value'
  | 'keeps the tail of longer JSON'
  | 'cuts values to 4 bytes'
  | 'compares a reloaded ballot as text'
  | 'lets a record run into the next slot';

interface Vote {
  readonly slot?: number;
  readonly ballot: number;
  readonly value: string;
}

const RECORD_BYTES = 4;

/** Returns a function that gives the files of a data folder. */
function createDisks(fault?: StorageFault) {
  const files = new Map<string, string>();
  const overwrite = (path: string, text: string, isInPlace: boolean): void =>
    void files.set(path, text + (isInPlace ? (files.get(path) ?? '').slice(text.length) : ''));
  return (dir: string) => ({
    readJson: <T>(name: string, empty: T): T =>
      JSON.parse(files.get(`${dir}/${name}`) ?? JSON.stringify(empty)) as T,
    writeJson: (name: string, data: unknown): void =>
      overwrite(`${dir}/${name}`, JSON.stringify(data), fault === 'keeps the tail of longer JSON'),
    readValue: (name: string | number): string => files.get(`${dir}/value ${name}`)!,
    writeValue(name: string | number, value: string): void {
      const text = fault === 'cuts values to 4 bytes' ? value.slice(0, RECORD_BYTES) : value;
      overwrite(`${dir}/value ${name}`, text, fault === 'keeps the tail of a longer value');
      if (fault === 'lets a record run into the next slot' && text.length > RECORD_BYTES)
        overwrite(`${dir}/value ${Number(name) + 1}`, text.slice(RECORD_BYTES), true);
    },
  });
}

/** Words leave the tests nothing but ordinary values with which to find a fault. */
export function overwritingRoles(
  fault?: StorageFault,
  hasSlots = false,
): NodeModule & AcceptorModule {
  const diskAt = createDisks(fault);
  return {
    capabilities: { crash: true },
    disks: 'names',
    values: { kind: 'word' },
    ...(hasSlots && { profiles: ['multi'] }),

    createAcceptor({ dir }) {
      const disk = diskAt(dir);
      let promised = disk.readJson('promised', 0);
      let isText = fault === 'compares a reloaded ballot as text';
      let votes = disk
        .readJson<Vote[]>('votes', [])
        .map((vote) => ({ ...vote, value: disk.readValue(vote.slot ?? 1) }));
      return {
        deliver(message) {
          const ballot = Number(message.ballot);
          if (isText ? String(ballot) < String(promised) : ballot < promised) return [];
          [promised, isText] = [ballot, false];
          disk.writeJson('promised', promised);
          if (message.kind === 'prepare') return { kind: 'promise', ballot, votes };
          const { slot } = message;
          const vote = { ...(slot && { slot }), ballot, value: message.value as string };
          votes = [...votes.filter((other) => other.slot !== slot), vote];
          disk.writeJson('votes', votes);
          disk.writeValue(slot ?? 1, vote.value);
          return { kind: 'accepted', ...vote };
        },
      };
    },

    /** Follows only the highest ballot, and decides the value that it has stored for it. */
    createLearner({ dir, nodes }) {
      const disk = diskAt(dir);
      let tally = disk.readJson('tally', { ballot: 0, voters: [] as string[] });
      let value = disk.readValue('voted');
      return {
        deliver(message, from) {
          const ballot = Number(message.ballot);
          if (message.kind !== 'accepted' || ballot < tally.ballot) return [];
          if (ballot > tally.ballot) {
            [tally, value] = [{ ballot, voters: [] }, message.value as string];
            disk.writeValue('voted', value);
          }
          tally.voters = [...new Set([...tally.voters, from])];
          disk.writeJson('tally', tally);
          return 2 * tally.voters.length > nodes.length ? [{ kind: 'decided', value }] : [];
        },
      };
    },

    /** Repeats its stored proposal after a restart, until its timer fires. */
    createLeader({ dir, node, nodes, leaders }) {
      const disk = diskAt(dir);
      let ballot = disk.readJson('ballot', 0);
      let proposal = disk.readJson('proposed', 0) === ballot ? disk.readValue('own') : undefined;
      let request: string | undefined;
      let promises: Map<string, readonly Vote[]> | undefined;
      const open = () => {
        if (request === undefined) return [];
        ballot = ballot === 0 ? leaders!.indexOf(node) + 1 : ballot + leaders!.length;
        [promises, proposal] = [new Map(), undefined];
        disk.writeJson('ballot', ballot);
        return [{ kind: 'prepare', ballot } as const];
      };
      return {
        propose(value) {
          request ??= value as string;
          if (proposal !== undefined) return [{ kind: 'accept', ballot, value: proposal }];
          return promises === undefined ? open() : [];
        },
        fire: open,
        deliver(message, from) {
          if (message.kind !== 'promise' || message.ballot !== ballot) return [];
          if (promises === undefined || proposal !== undefined) return [];
          promises.set(from, message.votes as Vote[]);
          if (2 * promises.size <= nodes.length) return [];
          const [highest] = [...promises.values()].flat().sort((a, b) => b.ballot - a.ballot);
          proposal = highest?.value ?? request!;
          disk.writeValue('own', proposal);
          disk.writeJson('proposed', ballot);
          return [{ kind: 'accept', ballot, value: proposal }];
        },
      };
    },
  };
}
