/** Checks one run of three colocated nodes under many ways of logging it. */
import type { TraceEvent, TraceHeader } from '../../trace/wire/wire.js';
import type { Trust } from '../evidence/types.js';
import { checkNodeLogs, checkTrace, toNodeLogs } from '../pipeline.js';
import type { CheckResult } from '../types/result.js';

const KINDS = ['prepare', 'promise', 'accept', 'accepted', 'decided'];

/** Parses JSON whose strings have no quotes. */
const parseField = (text: string): unknown =>
  JSON.parse(text.replace(/\b(?!true|false|null)[a-z]\w*/g, '"$&"'));

/**
 * Parses `node kind [ballot] [value] [ballot:value] [field=JSON] [>addressee]`. A value is in
 * slot 1, unless it ends like `x@2`. The report `chosen:x` flags a chosen value.
 */
export function eventOf(text: string): Record<string, unknown> {
  const [at, kind = '', ...words] = text.split(' ');
  const event: Record<string, unknown> = { at, kind, ...(kind === 'promise' && { votes: [] }) };
  const entryOf = (word: string): object => {
    const [value = '', slot = 1] = word.split('@');
    return { slot: Number(slot), value: parseField(value) };
  };
  for (const word of words) {
    const [left = '', right = ''] = word.split(/[:=](.*)/);
    if (word.includes('=')) event[left] = parseField(right);
    else if (word.startsWith('>')) event.to = word.slice(1);
    else if (word.includes(':')) {
      const source = left === 'chosen' ? { chosen: true } : { ballot: Number(left) };
      event.votes = [...((event.votes ?? []) as unknown[]), { ...source, ...entryOf(right) }];
    } else if (/^\d/.test(word)) event.ballot = Number(word);
    else Object.assign(event, entryOf(word));
  }
  return event;
}

/** Returns the first violated rule, or else the verdict, under every way of logging the run. */
export async function outcomesOf(
  steps: readonly string[],
  omissions: readonly string[][] = [[]],
  outcomeOf = ({ first, verdict }: CheckResult): string => first?.rule ?? verdict,
  fields: Partial<TraceHeader> = {},
  trust: Trust = 'harness',
): Promise<string[]> {
  const hasSlotRanges = steps.some((step) => step.includes('='));
  const profiles: TraceHeader['profile'][] = hasSlotRanges ? ['multi'] : ['multi', 'synod'];
  const outcomes = profiles.flatMap((profile) =>
    (['total', 'per-node'] as const).flatMap((order) =>
      omissions.flatMap((omitted) =>
        [steps, [...steps, 'n3 crash']].map(async (run) => {
          const logged = run.map(eventOf).filter(({ kind }) => !omitted.includes(kind as string));
          const events = logged.map((event, index) => {
            const i = logged.slice(0, index).filter(({ at }) => at === event.at).length;
            const text = JSON.stringify({ ...event, i }, (key, value: unknown) =>
              key === 'slot' && profile === 'synod' ? undefined : value,
            );
            return { event: JSON.parse(text) as TraceEvent, line: index + 2 };
          });
          const header: TraceHeader = {
            format: 'paxos-trace',
            version: '1.5',
            profile,
            order,
            nodes: ['n1', 'n2', 'n3'].map((id) => ({
              id,
              roles: ['leader', 'acceptor', 'learner'],
            })),
            quorums: { kind: 'majority' },
            ballots: { kind: 'integer' },
            complete: KINDS.filter((kind) => !omitted.includes(kind)),
            durable: 'before-send',
            source: { implementation: 'by hand' },
            ...fields,
          };
          const trace = { file: 'run', headerLine: 1, warnings: [], header, events };
          const result =
            profile === 'multi' && order === 'per-node'
              ? await checkNodeLogs(toNodeLogs([trace]), trust)
              : checkTrace(trace, trust);
          return outcomeOf(result);
        }),
      ),
    ),
  );
  return [...new Set(await Promise.all(outcomes))];
}

export const OMISSIONS = [
  [],
  ['prepare'],
  ['promise'],
  ['accept'],
  ['accepted'],
  ['accept', 'accepted'],
  ['promise', 'accept'],
  ['prepare', 'promise', 'accept'],
];
