/** Leaders and learners where clients may propose in some ballots, right and wrong, written apart from the model. */
import type { Announced, NodeModule } from '../../../src/drive/module/module.js';
import type { DriveVote } from '../../../src/trace/wire/wire.js';

export const majority = (acceptors: number): number => Math.floor(acceptors / 2) + 1;

/** Votes needed in a ballot of so many acceptors; `enough`: what init says of fast ones. */
export type Needs = (isFast: boolean, acceptors: number, enough: number) => number;

export const fastLearner = (needs: Needs): NodeModule => ({
  profiles: ['fast'],
  createLearner({ nodes, fastQuorums }) {
    const voters = new Map<string, Set<string>>();
    const enough = fastQuorums?.kind === 'flexible' ? fastQuorums.phase2 : NaN;
    return {
      deliver(message, from) {
        if (message.kind !== 'accepted') return [];
        const key = JSON.stringify([message.ballot, message.value]);
        const all = (voters.get(key) ?? new Set()).add(from);
        voters.set(key, all);
        return all.size >= needs(message.fast === true, nodes.length, enough)
          ? { kind: 'decided', value: message.value }
          : [];
      },
    };
  },
});

/** What a leader makes of promises. */
export interface Habits {
  /** Lets clients propose when it is free. */
  readonly opens?: boolean;
  /** Free, it prefers what it has heard of to what its client asked for. */
  readonly prefersOthers?: boolean;
  /** Waits for the promises of all. */
  readonly patient?: boolean;
  /** Goes by votes of which it heard before its ballot, too. */
  readonly remembers?: boolean;
  /** F2: takes any value of a fast ballot. */
  readonly takesAny?: boolean;
  /** F2 again: takes the value of the last promise. */
  readonly takesLast?: boolean;
  /** Lets clients propose whatever is reported. */
  readonly alwaysOpens?: boolean;
  /** F1: says of a value that a majority is enough. */
  readonly hasty?: boolean;
}

export const fastLeader = ({
  opens = false,
  prefersOthers = false,
  patient = false,
  remembers = false,
  takesAny = false,
  takesLast = false,
  alwaysOpens = false,
  hasty = false,
}: Habits): NodeModule => ({
  profiles: ['fast'],
  createLeader({ node, nodes, leaders, fastQuorums }) {
    const place = leaders!.indexOf(node);
    const enough = fastQuorums?.kind === 'flexible' ? fastQuorums.phase2 : NaN;
    let [ballot, highest, isDone]: [number, number, boolean] = [0, 0, false];
    let wanted: unknown;
    let promises = new Map<string, readonly DriveVote[]>();
    let votes = new Map<unknown, Set<string>>();
    /** What each acceptor voted for, by its name and the ballot. */
    const known = new Map<string, unknown>();
    const open = (): Announced => {
      if (wanted === undefined) return [];
      do highest++;
      while ((highest - 1) % leaders!.length !== place);
      [ballot, isDone] = [highest, false];
      promises = new Map();
      votes = new Map();
      return { kind: 'prepare', ballot };
    };
    const proposal = (): { readonly value: unknown } | { readonly any: true } => {
      const reported = [...promises.values()].flat();
      const top = reported.filter(
        (vote) =>
          Number(vote.ballot) === Math.max(...reported.map((other) => Number(other.ballot))),
      );
      const values = [...new Set(top.map(({ value }) => value))];
      if (alwaysOpens) return { any: true };
      if (takesAny && values.length > 0)
        return { value: values.includes(wanted) ? wanted : values[0] };
      if (takesLast && values.length > 0) return { value: top.at(-1)!.value };
      const mayHave = (value: unknown, silent: string): boolean =>
        !remembers || (known.get(`${silent} ${Number(top[0]?.ballot)}`) ?? value) === value;
      const canHave = (value: unknown): boolean =>
        top.filter((vote) => vote.value === value).length +
          nodes.filter((other) => !promises.has(other) && mayHave(value, other)).length >=
        enough;
      const [bound] = top.some(({ fast }) => fast === true) ? values.filter(canHave) : values;
      if (bound !== undefined) return { value: bound };
      return opens ? { any: true } : { value: prefersOthers ? (values.at(-1) ?? wanted) : wanted };
    };
    return {
      propose: (value) => ((wanted ??= value), ballot > 0 ? [] : open()),
      fire: open,
      deliver(message, from) {
        if (message.kind === 'nack') highest = Math.max(highest, Number(message.promised ?? 0));
        for (const vote of message.kind === 'promise'
          ? message.votes
          : message.kind === 'accepted'
            ? [message]
            : [])
          known.set(`${from} ${Number(vote.ballot)}`, vote.value);
        if (message.kind === 'nack' || message.ballot !== ballot) return [];
        if (message.kind === 'accepted') {
          const all = (votes.get(message.value) ?? new Set()).add(from);
          votes.set(message.value, all);
          return all.size >= (message.fast === true && !hasty ? enough : majority(nodes.length))
            ? { kind: 'chosen', value: message.value }
            : [];
        }
        if (isDone) return [];
        promises.set(from, message.votes);
        if (promises.size < (patient ? nodes.length : majority(nodes.length))) return [];
        isDone = true;
        return { kind: 'accept', ballot, ...proposal() };
      },
    };
  },
});
