import { describe, expect, it } from 'vitest';
import { readMap } from '../map-file.js';
import { type LogFile, mapLogs } from '../map.js';
import { checkLogs } from '../testing/check-logs.js';
import { proposeMap } from './propose.js';

type Logs = Record<string, string>;
type Ballot = (round: number, owner: number) => string;
/**
 * The lines for prepare, promise, accept, accepted and decided. B is the ballot, V the value, N the
 * node and P its peer. A line that starts with `>` is logged by the peer.
 */
type Wording = readonly [string, string, string, string, string];

const PLAIN: Wording = [
  'preparing ballot $B',
  'promised ballot $B',
  'proposing ballot $B value=$V',
  'accepted ballot $B value=$V',
  'decided ballot $B value=$V',
];
const PAIR: Ballot = (round, owner) => `(${round}, ${owner})`;

/** Leaders 1, 3 and 1 again each get a value chosen. In the unsafe twin, the last one differs. */
function runOf(wording: Wording, ballot: Ballot, values: readonly string[], file = 'n$N'): Logs {
  const logs: Logs = {};
  for (const [index, leader] of [1, 3, 1].entries()) {
    const log = (step: number, sender: number, receiver: number): void => {
      for (const line of wording[step]!.split('\n')) {
        const [N, P] = line.startsWith('>') ? [receiver, sender] : [sender, receiver];
        const parts = { N, P, B: ballot(index < 2 ? 1 : 2, leader), V: values[index < 2 ? 0 : 1] };
        const fill = (text: string): string =>
          text.replace(/\$([NPBV])/g, (_, name: keyof typeof parts) => String(parts[name]));
        logs[fill(file)] = `${logs[fill(file)] ?? ''}${fill(line.replace(/^>/, ''))}\n`;
      }
    };
    for (const step of [0, 1, 2, 3])
      for (const peer of [2, leader])
        if (step % 2 === 0) log(step, leader, peer);
        else log(step, peer, leader);
    log(4, leader, 2);
  }
  return logs;
}

async function* yieldOne<T>(item: T): AsyncGenerator<T> {
  yield item;
}
async function* open(logs: Logs): AsyncGenerator<LogFile> {
  for (const [file, text] of Object.entries(logs))
    yield { file, input: yieldOne(Buffer.from(text)) };
}

async function expectTwins(
  wording: Wording,
  ballot = PAIR,
  [value, other] = ['red', 'blue'],
  file?: string,
): Promise<void> {
  for (const [last, verdict] of [
    [value, 'conforms'],
    [other, 'unsafe'],
  ] as const) {
    const logs = runOf(wording, ballot, [value, last], file);
    const { yaml } = (await proposeMap(() => open(logs)))!;
    const map = readMap(yaml, 'draft');
    const events = [...(await mapLogs(map, open(logs))).traces.values()].flat();
    const stepsOf = (kind: string): number =>
      new Set(
        events.filter((event) => event.kind === kind).map(({ at, ballot: b }) => `${at} ${b}`),
      ).size;
    expect(['prepare', 'promise', 'accept', 'accepted'].map(stepsOf), yaml).toEqual([3, 6, 3, 6]);
    expect((await checkLogs(map, logs)).get('')?.verdict, yaml).toBe(verdict);
  }
}

const ballotOf =
  (form: string): Ballot =>
  (round, owner) =>
    form.replace('$R', String(round)).replace('$O', String(owner));

describe('a draft gives a safe run and its unsafe twin their verdicts', () => {
  it.each([
    '($R, $O)',
    '($O, $R)',
    '<$R,$O>',
    '[$R, $O]',
    '$R.$O',
    '$O.$R',
    '$R:n$O',
    'n$O:$R',
    '$R-M$O',
    '$R_$O',
    "($R, 'node-$O')",
    'Ballot{num=$R, pid=$O}',
    'BallotNum(pid=$O, seq=$R)',
    'Ballot { n: $R, node_id: $O }',
    "{'num': $R, 'pid': $O}",
    '{"id":$O,"round":$R}',
    '<$R, $O, 0>',
    '$R proposer=n$O',
  ])('with the ballot %s', (form) => expectTwins(PLAIN, ballotOf(form)));

  it.each([
    ['set x 1', 'set x 2'],
    ['pay 5 from A to B', 'pay 5 from A to C'],
    ['Op(put, k, 1)', 'Op(put, k, 2)'],
    ['put key=a b=1', 'put key=a b=2'],
    ['5', '-5'],
    ['1.5', '1.25'],
  ])('with the values %s and %s', async (...values) => {
    if (!values[0].includes('key')) await expectTwins(SENTENCES, PAIR, values);
    await expectTwins(PLAIN.map((line) => line.replace('value', 'cmd')) as never, PAIR, values);
  });

  const SENTENCES: Wording = [
    'Sending PREPARE $B to node $P\n>Received PREPARE $B from node $P',
    'Sending PROMISE $B to node $P\n>Received PROMISE $B from node $P\nRejecting PREPARE (0, 2), already promised $B',
    'Sending ACCEPT $B with value $V to node $P\n>Received ACCEPT $B with value $V from node $P',
    'Sending ACCEPTED $B with value $V to node $P\n>ACCEPTED from node $P for $B',
    'Consensus reached on value $V!',
  ];
  const TAGS: Wording = [
    '[PROPOSER][PREPARE] proposal=$B\n>[ACCEPTOR][PREPARE] proposal=$B',
    '[ACCEPTOR][PROMISE] proposal=$B\n>[PROPOSER][PROMISE] proposal=$B\n[ACCEPTOR][REJECT] proposal=(0, 2)',
    '[PROPOSER][ACCEPT] proposal=$B value=$V',
    '[ACCEPTOR][ACCEPT] proposal=$B value=$V\n>[LEARNER][ACCEPTED] proposal=$B value=$V',
    '[LEARNER][DECIDED] value=$V',
  ];
  const sentAndReceived = (format: (type: string, hasValue: boolean) => string): Wording =>
    ['PREPARE', 'PROMISE', 'ACCEPT', 'ACCEPTED', 'DECIDE'].map((type, step) => {
      const message = format(type, step > 1);
      return `Sent to n$P: ${message}\n>Received from n$P: ${message}`;
    }) as never;

  it.each<[string, Wording]>([
    ['sentences', SENTENCES],
    ['tags', TAGS],
    [
      'positional fields',
      ['PREPARE $B', 'PROMISE $B <0,0> None', 'ACCEPT $B $V', 'ACCEPTED $B $V', 'DECIDE $B $V'].map(
        (line) => `Sending ${line} to P$P`,
      ) as never,
    ],
    [
      'short labels',
      [
        'PREPARE n=$B',
        'PROMISE n=$B\n><- n$P PROMISE n=$B',
        'ACCEPT n=$B v=$V took 3ms',
        'ACCEPTED n=$B v=$V',
        '*** DECIDED v=$V ***',
      ],
    ],
    [
      'dictionaries',
      sentAndReceived(
        (type, hasValue) => `{'type': '${type}', 'ballot': $B${hasValue ? ", 'value': '$V'" : ''}}`,
      ),
    ],
    [
      'calls',
      sentAndReceived((type, hasValue) => `${type}(ballot=$B${hasValue ? ', value=$V' : ''})`),
    ],
    [
      'answers and mixed quotes',
      [
        'Starting prepare with proposal number $B',
        'Received PREPARE $B, replying with PROMISE\n>Got a majority of promises for $B',
        "Proposing value '$V' with proposal number $B",
        'Accepted value $V for proposal $B\n>Proposal $B accepted by node $N',
        'Consensus reached on $V',
      ],
    ],
  ])('with steps as %s', (_, wording) => expectTwins(wording));

  it.each(['[Node $N] ', 'Node $N: ', '12:00:01 INFO server $N ', 'INFO:root:Node $N ', '[n$N]'])(
    'with the prefix %j in one file for all nodes',
    async (prefix) => {
      for (const wording of prefix.endsWith(' ') ? [SENTENCES, TAGS] : [TAGS])
        await expectTwins(
          wording.map((lines) => lines.replace(/^>?/gm, `$&${prefix}`)) as never,
          PAIR,
          undefined,
          'all.log',
        );
    },
  );

  it.each(['[$O, $R]', '{"pid":$O,"seq":$R}', '"$R-M$O"'])(
    'with the ballot %s in JSON lines',
    (form) =>
      expectTwins(
        ['prepare', 'promise', 'accept', 'accepted', 'decided'].map(
          (event, step) =>
            `{"node":"n$N","event":"${event}","ballot":$B${step > 1 ? ',"value":"$V"' : ''}}`,
        ) as never,
        ballotOf(form),
      ),
  );
});

describe('a ballot whose third part varies', () => {
  const logsOf = (form: string, note = ''): Logs => {
    const [first, second] = ['red', 'blue'].map((value, depth) =>
      runOf(PLAIN, ballotOf(form.replace('$D', String(depth))), [value, value]),
    );
    return Object.fromEntries(
      Object.keys(first!).map((file) => [file, first![file]! + note + second![file]!]),
    );
  };

  it.each([
    ['Ballot(seq=$R, pid=$O, depth=$D)', ''],
    ['<$R, $O, $D>', 'now at depth 1\n'],
    ['<$D, $R, $O>', 'now at depth 1\n'],
  ])('gives the slot in %s', async (form, note) => {
    const logs = logsOf(form, note);
    const { yaml } = (await proposeMap(() => open(logs)))!;
    expect((await checkLogs(readMap(yaml, 'draft'), logs)).get('')?.verdict, yaml).toBe('conforms');
  });

  it('is left to the user if nothing shows what the part means', async () => {
    const { yaml, unmapped } = (await proposeMap(() => open(logsOf('<$R, $O, $D>'))))!;
    expect(yaml).not.toMatch(/^ +events:/m);
    expect(unmapped).toContain('promised ballot <1, 1, 0>');
  });
});

describe('a safe run stays safe', () => {
  const withSteps = (fields: string): Wording =>
    [
      PLAIN[0],
      PLAIN[1],
      ...['proposing', 'accepted', 'decided'].map((step) => `${step} ballot $B ${fields}`),
    ] as unknown as Wording;

  it.each<[string, Wording]>([
    ['a quoted recipient', withSteps('dest="n$P" pick="$V"')],
    ["the node's own quoted name", withSteps('signed="n$N" pick="$V"')],
    [
      'a quoted status',
      [PLAIN[0], PLAIN[1], PLAIN[2], 'accepted ballot $B state="fine"', PLAIN[4]],
    ],
    [
      'two kinds of quotes',
      [
        PLAIN[0],
        PLAIN[1],
        'proposing ballot $B value="$V"',
        "accepted ballot $B value='$V'",
        PLAIN[4],
      ],
    ],
    [
      'a wish before phase 1',
      [
        `proposing own value=wish$N for ballot $B\n${PLAIN[0]}`,
        PLAIN[1],
        PLAIN[2],
        PLAIN[3],
        PLAIN[4],
      ],
    ],
    ['the start of a proposal', ['starting proposal $B', PLAIN[1], PLAIN[2], PLAIN[3], PLAIN[4]]],
  ])('with %s', (_, wording) => expectTwins(wording));

  const draftOf = async (log: string): Promise<string> =>
    (await proposeMap(() => open({ all: log })))!.yaml;

  it('with ten tags in one file', async () => {
    const lines = Array.from(
      { length: 10 },
      (_, node) => `[10:00:01] [S${node}] promised ballot 4`,
    );
    expect(await draftOf(lines.join('\n'))).toContain('(?<at>S[0-9]+)');
  });

  it('when the acceptors cannot be told apart', async () => {
    const yaml = await draftOf('promised ballot 2\npromised ballot 1\npromised ballot 2\n');
    expect(yaml).toContain('cannot tell which node');
    expect(yaml).not.toContain('kind: promise');
  });

  it('with a decision whose value only a receipt labels', async () => {
    const yaml = await draftOf('got ACCEPT ballot 1 value: yes\ndecided: yes\n');
    expect(yaml).toContain("{ kind: decided, value: '{value}' }");
  });
});

describe('words that need evidence', () => {
  it('reads the winner of an election as the decided value', () =>
    expectTwins(PLAIN.with(4, 'Consensus: $V was elected chair.') as unknown as Wording));

  it('reads a ballot that is called a timestamp', () =>
    expectTwins(
      PLAIN.map((line) => line.replace('ballot', 'it with timestamp')) as unknown as Wording,
      (round, owner) => `${round}0${owner}`,
    ));

  it.each([
    ['red', 'conforms'],
    ['blue', 'unsafe'],
  ])('skips a proposal that the votes overrule, and finds that %s %s', async (last, verdict) => {
    const logs = runOf(
      [PLAIN[0], PLAIN[1], 'propose ballot $B value=wish$N', PLAIN[3], PLAIN[4]],
      PAIR,
      ['red', last],
    );
    const { yaml } = (await proposeMap(() => open(logs)))!;
    expect(yaml).not.toContain('kind: accept,');
    expect((await checkLogs(readMap(yaml, 'draft'), logs)).get('')?.verdict, yaml).toBe(verdict);
  });
});
