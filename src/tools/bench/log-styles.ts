/** Formats an event in the ways that logging libraries do by default. */

export interface BenchEvent {
  readonly at: string;
  readonly kind: string;
  readonly ballot?: readonly [number, string];
  readonly from?: number;
  readonly votes?: readonly never[];
  readonly slot?: number;
  readonly value?: object;
  readonly i?: number;
}

/** Returns the line for the run's `count`th event. */
export type LogStyle = (event: BenchEvent, count: number) => string;

const START_MS = Date.UTC(2026, 0, 1);

const subMillisecondsOf = (count: number): string => String(100_000 + ((count * 7919) % 900_000));

const timeOf = (count: number): string =>
  new Date(START_MS + count).toISOString().replace('Z', `${subMillisecondsOf(count)}Z`);

const withStringValue = (event: BenchEvent): object => ({
  ...event,
  value: event.value && JSON.stringify(event.value),
});

/** Python puts a space after each separator, and escapes everything but ASCII. */
const pythonJson = (record: object): string =>
  JSON.stringify(record, null, 1)
    .replace(/(,?)\n */g, (_, comma: string) => comma && ', ')
    .replace(/[^ -~]/g, (letter) => `\\u${letter.charCodeAt(0).toString(16).padStart(4, '0')}`);

export const slog: LogStyle = (event, count) =>
  JSON.stringify({
    time: timeOf(count),
    level: 'INFO',
    msg: 'paxos',
    ...withStringValue(event),
    request_id: (count * 2_654_435_761).toString(16),
  });

const structlog: LogStyle = (event, count) =>
  pythonJson({ ...event, event: 'paxos', level: 'info', timestamp: (START_MS + count) / 1000 });

const tracing: LogStyle = (event, count) =>
  JSON.stringify({
    timestamp: timeOf(count),
    level: 'INFO',
    fields: { message: 'paxos', ...withStringValue(event) },
    target: 'kv::paxos',
  });

const textPrefix: LogStyle = (event, count) =>
  `${timeOf(count)} INFO [worker-${count % 8}] kv.Paxos - ${JSON.stringify(event)}`;

/** A struct without tags, whose time is in nanoseconds and whose ballots have 64 bits. */
const goStruct: LogStyle = ({ at, kind, ballot, from, votes, slot, value }, count) => {
  const wideBallot = ballot ? `[${2n ** 60n + BigInt(ballot[0])},"${ballot[1]}"]` : 'null';
  return (
    `{"Time":${START_MS + count}${subMillisecondsOf(count)},"At":"${at}","Kind":"${kind}",` +
    `"Ballot":${wideBallot},"From":${from ?? 'null'},"Votes":${votes ? '[]' : 'null'},` +
    `"Slot":${slot ?? 'null'},"Value":${JSON.stringify(value ?? null)}}`
  );
};

/** The styles that are measured only on a totally ordered trace. */
export const OTHER_STYLES: Readonly<Record<string, LogStyle>> = {
  structlog,
  'nested event': tracing,
  'text prefix': textPrefix,
  'Go struct': goStruct,
  'no logger': (event) => JSON.stringify(withStringValue(event)),
};
