import { describe, expect, it } from 'vitest';
import {
  type Envelope,
  type NodeAction,
  type RecordedStep,
  actingNode,
} from '../../schedule/schedule.js';
import { describeSteps } from './schedule-text.js';

type Step = readonly [NodeAction, RecordedStep?];

/** The segments from one end of a connection, as Python's layer writes them. */
function endOf(from: string, to: string, dials: boolean, connection = '0.1') {
  const segment = (tcp: string, text: string, rest: object = {}): Envelope => ({
    from,
    to,
    message: { text, wire: { tcp, connection, dials, ...rest } },
  });
  return {
    control: (tcp: string) => segment(tcp, `TCP ${tcp}`),
    write: (text: string, first = 0) => segment('data', text, { first, segments: [['', text]] }),
    retry: (text: string) => segment('retry', 'TCP retry', { first: 0, segments: [['', text]] }),
    end: (first: number, ending = 'close') =>
      segment('data', 'TCP close', { first, segments: [[ending]] }),
  };
}

const [dialer, listener] = [endOf('n1', 'n2', true), endOf('n2', 'n1', false)];
const [connect, accept, reset] = [
  dialer.control('connect'),
  listener.control('accept'),
  listener.control('reset'),
];
const [prepare, promise] = [dialer.write('prepare'), listener.write('promise')];

const datagram = (from: string, to: string, text: string): Envelope => ({
  from,
  to,
  message: { text, wire: { udp: text } },
});

const sending =
  (action: NodeAction) =>
  (...sent: Envelope[]): Step => [
    action,
    { out: sent.map(({ to, message }) => ({ to, message })) },
  ];
const propose = sending({ do: 'propose', node: 'n1', value: 'x' });
const deliver = (envelope: Envelope, ...sent: Envelope[]): Step =>
  sending({ do: 'deliver', ...envelope })(...sent);
const fire = (timer: string, ...sent: Envelope[]): Step =>
  sending({ do: 'fire', node: 'n1', timer })(...sent);
const drop = (envelope: Envelope): Step => [{ do: 'drop', ...envelope }];
const crash = (node: string): Step => [{ do: 'crash', node }];
const reboot = (node: string): Step[] => [crash(node), [{ do: 'restart', node }]];
const printing = ([action, step]: Step): Step => [action, { ...step, printed: ['hi'] }];
const partition: Step = [{ do: 'partition', groups: [['n1'], ['n2', 'n3']] }];

function show(
  run: readonly Step[],
  failingStep = 0,
  verbose = false,
  events: number[] = [],
): string[] {
  const actions = run.map(([action]) => action);
  const steps = run.map(([action, step]) => {
    const node = actingNode(action);
    return { ...(node !== null && { node }), ...step };
  });
  const marks = { step: failingStep - 1, cited: [], events: new Set(events) };
  return describeSteps({ nodes: 3, actions, steps }, marks, verbose).map((line) => line.trim());
}

/** Leaves out the request and the count of folded steps. */
const bodyOf = (run: readonly Step[], failingStep?: number): string[] =>
  show(run, failingStep)
    .slice(1)
    .filter((line) => !line.includes('minor step'));

const numbersOf = (run: readonly Step[], failingStep?: number): string =>
  bodyOf(run, failingStep)
    .flatMap((line) => /^(?:! )?([\d,-]+)\./.exec(line)?.[1] ?? [])
    .join(' ');

describe('a call over TCP', () => {
  const call = [
    propose(connect),
    deliver(connect, accept),
    deliver(accept, prepare),
    deliver(prepare, promise),
    deliver(promise, dialer.end(1)),
    deliver(dialer.end(1)),
  ];

  it('shares a line with its reply, without the handshake and the close', () => {
    expect(show(call)).toEqual([
      '1. propose "x" at n1',
      '4-5. deliver n1 <-> n2: prepare  =>  promise',
      '(--verbose adds 3 minor steps)',
    ]);
  });

  it('keeps every step with --verbose', () => {
    expect(show(call, 0, true).filter((line) => /^\d\./.test(line))).toHaveLength(6);
  });

  it.each([
    [2, '2 4-5'],
    [4, '4 5'],
    [5, '4 5'],
  ])('keeps a line for the marked step %i', (step, numbers) => {
    expect(numbersOf(call, step)).toBe(numbers);
  });

  it('keeps what is printed, and on a shared line says by whom', () => {
    expect(bodyOf(call.map((step, index) => (index > 2 ? printing(step) : step)))).toEqual([
      '4-5. deliver n1 <-> n2: prepare  =>  promise',
      'n2 printed: hi',
      'n1 printed: hi',
      '6. deliver n1 -> n2: TCP close',
      'printed: hi',
    ]);
  });

  it('is paired with a reply that needs a connection of its own', () => {
    const [back, backListener] = [endOf('n2', 'n1', true), endOf('n1', 'n2', false)];
    const run = [
      propose(prepare),
      deliver(prepare, back.control('connect')),
      deliver(back.control('connect'), backListener.control('accept')),
      deliver(backListener.control('accept'), back.write('promise')),
      deliver(back.write('promise')),
    ];
    expect(numbersOf(run)).toBe('2-5');
  });

  it('appears once, where the program gets it', () => {
    const [second, retry] = [dialer.write('accept', 1), dialer.retry('prepare')];
    const run = [
      propose(prepare, second),
      drop(prepare),
      deliver(second),
      fire('tcp-retry', retry, retry, retry),
      drop(retry),
      deliver(retry),
      deliver(retry),
    ];
    expect(bodyOf(run)).toEqual([
      '2. drop n1 -> n2: prepare',
      '6. deliver n1 -> n2: prepare; accept (sent in step 1; another copy was dropped in step 2)',
    ]);
  });

  it('is not lost with a copy, if it only waits for an earlier write', () => {
    const second = dialer.write('accept', 1);
    expect(bodyOf([propose(prepare, second, second), deliver(second), drop(second)])).toEqual([]);
  });

  it('is not disturbed by the loss of a repeated handshake', () => {
    expect(numbersOf([...call, drop(accept)])).toBe('4-5');
  });

  it('counts the folded steps among those that an excerpt hides', () => {
    const heals = Array<Step>(200).fill([{ do: 'heal' }]);
    expect(show([...call, ...heals]).at(-1)).toMatch(/^176 of 206 steps hidden/);
  });

  it("reads Go's segments and datagrams", () => {
    const segment = (from: string, to: string, text: string, wire: object): Envelope => ({
      from,
      to,
      message: { text, wire: { connection: [0, 1], fromDialer: from === 'n1', ...wire } },
    });
    const dial = segment('n1', 'n2', '(connect)', { to: {}, wantsAnswer: true, parts: [{}] });
    const ack = segment('n2', 'n1', '(acknowledgement)', {});
    const write = segment('n1', 'n2', 'prepare', { first: 1, parts: [{ data: 'AA==' }] });
    const unknown = segment('n2', 'n1', '(reset)', { unknown: true });
    const ping = { from: 'n1', to: 'n3', message: { text: 'ping', datagram: {} } };
    const run = [
      propose(dial),
      deliver(dial, ack),
      deliver(ack, write),
      deliver(write, unknown),
      deliver(unknown, ping),
      deliver(ping),
    ];
    expect(bodyOf(run)).toEqual([
      '4. deliver n1 -> n2: prepare (rejected)',
      '5. deliver n2 -> n1: connection reset',
      '6. deliver n1 -> n3: ping',
    ]);
  });
});

describe('the replies to a broadcast', () => {
  const [to2, to3] = [datagram('n1', 'n2', 'prepare'), datagram('n1', 'n3', 'prepare')];
  const [from2, from3] = [datagram('n2', 'n1', 'promise'), datagram('n3', 'n1', 'promise')];
  const calls = [propose(to2, to3), deliver(to2, from2), deliver(to3, from3)];

  it('join their calls', () => {
    const refusal = datagram('n3', 'n1', 'refusal');
    const run = [...calls.slice(0, 2), deliver(to3, refusal), deliver(from2), deliver(refusal)];
    expect(bodyOf(run)).toEqual([
      '2,4. deliver n1 <-> n2: prepare  =>  promise',
      '3,5. deliver n1 <-> n3: prepare  =>  refusal',
    ]);
  });

  it('share a line if they are equal, unless one is marked', () => {
    const run = [...calls, deliver(from2), deliver(from3)];
    expect(bodyOf(run)).toEqual(['2-5. deliver n1 <-> n2, n3: prepare  =>  promise']);
    expect(numbersOf(run, 5)).toBe('2,4 3 5');
  });

  it('do not move past a fault', () => {
    expect(bodyOf([...calls, crash('n2'), deliver(from2)]).at(-1)).toBe(
      '5. deliver n2 -> n1: promise (sent in step 2)',
    );
  });

  it('do not move past the next phase', () => {
    const next = datagram('n1', 'n3', 'accept');
    const run = [propose(to2, next), deliver(to2, from2), deliver(next), deliver(from2)];
    expect(numbersOf(run)).toBe('2 3 4');
  });

  it('neither move nor are passed if they print', () => {
    expect(numbersOf([...calls, printing(deliver(from2)), deliver(from3)])).toBe('2-3 4 5');
  });

  it('come from the node that was called', () => {
    const [write, other] = [dialer.write('prepare'), endOf('n3', 'n1', true).write('promise')];
    const relay = endOf('n2', 'n3', true).control('connect');
    const run = [propose(write), deliver(write, relay), deliver(relay, other), deliver(other)];
    expect(numbersOf(run)).toBe('2 4');
  });

  it('are not calls themselves', () => {
    const next = datagram('n1', 'n2', 'accept');
    expect(numbersOf([...calls.slice(0, 2), deliver(from2, next), deliver(next)], 2)).toBe('2 3 4');
  });

  it.each([
    ['go to another node', datagram('n2', 'n3', 'promise')],
    ['are long', datagram('n2', 'n1', 'p'.repeat(154))],
  ])('keep their lines if they %s', (_, reply) => {
    expect(numbersOf([propose(to2), deliver(to2, reply), deliver(reply)])).toBe('2 3');
  });
});

describe('a timer', () => {
  const notesOf = (run: readonly Step[]): string[] =>
    bodyOf(run).filter((line) => line.includes(' has not '));

  it.each([
    ['delayed in the network', []],
    ['dropped in step 2', [drop(prepare)]],
    ['n2 is down', [crash('n2')]],
    ['a partition separates them', [partition]],
    [
      'dropped in step 3; n2 is down',
      [crash('n2'), drop(prepare), [{ do: 'restart', node: 'n2' }]],
    ],
  ] satisfies [string, Step[]][])('says why a call is held up: %s', (cause, faults) => {
    expect(notesOf([propose(prepare), ...faults, fire('recv')])).toEqual([
      `n2 has not received prepare from n1 (${cause})`,
    ]);
  });

  it('does not blame a later drop', () => {
    expect(notesOf([propose(prepare), fire('recv'), drop(prepare)])).toEqual([
      'n2 has not received prepare from n1 (delayed in the network)',
    ]);
  });

  it('names a handshake that comes too late', () => {
    expect(
      notesOf([propose(connect), deliver(connect, accept), fire('a'), deliver(accept)]),
    ).toEqual(['n1 has not connected to n2 (delayed in the network)']);
  });

  it('shows a lost handshake, and what the partition has to do with it', () => {
    expect(bodyOf([propose(connect), partition, drop(connect)]).at(-1)).toBe(
      '3. drop n1 -> n2: TCP handshake (a partition separates them)',
    );
  });

  it('has the note if it is the one that hangs up', () => {
    const run = [
      propose(prepare),
      fire('sleep'),
      deliver(prepare, promise),
      fire('sleep'),
      printing(fire('recv', dialer.end(1))),
      deliver(promise),
    ];
    // The mark keeps the two timers on lines of their own.
    expect(bodyOf(run, 5).slice(2)).toEqual([
      '4. fire timer "sleep" of n1',
      '! 5. fire timer "recv" of n1',
      'n1 has not received promise from n2 (delayed in the network)',
      'printed: hi',
      '6. deliver n2 -> n1: promise (sent in step 3; too late: n1 hung up in step 5)',
    ]);
  });

  it.each([
    ['the call arrives in time', [propose(prepare), fire('a'), deliver(prepare)]],
    [
      'the connection is used later',
      [propose(connect), fire('a'), deliver(connect, accept), deliver(accept, prepare)],
    ],
    [
      'the handshake is over',
      [propose(connect), deliver(connect, accept), deliver(accept), fire('a')],
    ],
    ['it makes the call', [propose(), fire('a', prepare)]],
    ['the caller has hung up', [propose(prepare), propose(dialer.end(1)), fire('a')]],
    ['the caller has crashed', [propose(prepare), ...reboot('n1'), fire('a')]],
    ["it is another node's", [propose(prepare), [{ do: 'fire', node: 'n3', timer: 'a' }]]],
  ] satisfies [string, Step[]][])('has no note if %s', (_, run) => {
    expect(notesOf(run)).toEqual([]);
  });

  it('does not wait for a reply that is written after the caller has hung up', () => {
    const run = [
      propose(prepare),
      deliver(prepare),
      fire('a', dialer.end(1)),
      deliver(dialer.end(1), promise),
    ];
    expect(notesOf(run)).toEqual([]);
  });

  it('shares a line with those that follow it', () => {
    const run = [
      propose(connect),
      fire('tick'),
      fire('tcp-retry', connect),
      fire('tick'),
      fire('a'),
    ];
    expect(bodyOf(run, 5)).toEqual([
      '2-4. fire 2 timers: "tick" of n1 (2 times)',
      'n1 has not connected to n2 (delayed in the network)',
      '! 5. fire timer "a" of n1',
    ]);
  });

  it.each([
    ['dials', endOf('n1', 'n3', true).control('connect')],
    ['writes', dialer.write('accept', 1)],
    ['sends a datagram', datagram('n1', 'n3', 'prepare')],
  ])("is shown although it is TCP's, if the program then %s", (_, sent) => {
    expect(numbersOf([propose(prepare), fire('tcp-retry', sent)])).toBe('2');
  });
});

describe('a failed connection', () => {
  it('names the crash of its peer, and is reset only once', () => {
    const run = [
      propose(prepare),
      ...reboot('n2'),
      deliver(prepare, reset, reset),
      deliver(reset),
      deliver(reset),
    ];
    expect(bodyOf(run).slice(2)).toEqual([
      '4. deliver n1 -> n2: prepare (sent in step 1; rejected; n2 crashed in step 2)',
      '5. deliver n2 -> n1: connection reset (n2 crashed in step 2)',
    ]);
  });

  it('blames no crash from before the connect or after the refusal', () => {
    const refuse = listener.control('refuse');
    const run = [
      ...reboot('n2'),
      propose(connect),
      deliver(connect, refuse),
      crash('n2'),
      deliver(refuse),
    ];
    expect(bodyOf(run).at(-1)).toBe('6. deliver n2 -> n1: connection refused (sent in step 4)');
  });

  it.each([
    ['has hung up', [propose(dialer.end(1))], '2 3'],
    ['has crashed', reboot('n1'), '2 3 4'],
    ['has only shut down its writes', [propose(dialer.end(1, 'shutdown'))], '2 3 4'],
  ])('is reset in view only if the caller still reads: it %s', (_, steps, numbers) => {
    expect(numbersOf([propose(prepare), deliver(prepare, reset), ...steps, deliver(reset)])).toBe(
      numbers,
    );
  });

  it('is not failed by an acknowledgement', () => {
    const ack = listener.control('ack');
    expect(numbersOf([propose(prepare), deliver(prepare, ack), deliver(ack)])).toBe('2');
  });

  it('names no crash of a peer that was already down', () => {
    const [down, up] = reboot('n2') as [Step, Step];
    const run = [down, propose(prepare), fire('a'), up, deliver(prepare, reset), deliver(reset)];
    expect(bodyOf(run).at(-1)).toBe('6. deliver n2 -> n1: connection reset');
  });

  it('shows a close in place of a reply, but not one after it', () => {
    const [early, late] = [listener.end(0), listener.end(1)];
    expect(bodyOf([propose(prepare), deliver(prepare, early), deliver(early)]).at(-1)).toBe(
      '3. deliver n2 -> n1: closed without a reply',
    );
    const answered = [
      propose(prepare),
      deliver(prepare, promise, late),
      deliver(promise),
      deliver(late),
    ];
    expect(numbersOf(answered)).toBe('2-3');
  });
});

describe('a connection that a calm start has opened and used', () => {
  const [call, reply] = [dialer.write('prepare', 3), listener.write('promise', 2)];

  it('shows its later calls', () => {
    expect(bodyOf([propose(call), deliver(call, reply), deliver(reply)])).toEqual([
      '2-3. deliver n1 <-> n2: prepare  =>  promise',
    ]);
  });

  const resentInGo: Envelope = {
    from: 'n1',
    to: 'n2',
    message: {
      text: 'join (resent)',
      wire: { connection: [0, 1], fromDialer: true, first: 1, parts: [{ data: '' }] },
    },
  };

  it.each([dialer.retry('join'), resentInGo])('misses nothing that is resent (%#)', (resent) => {
    const run = [propose(), fire('a', resent), fire('b'), deliver(resent)];
    expect(bodyOf(run).join()).not.toContain('join');
  });

  it('knows its ends if the listener speaks first, and a crash before that', () => {
    const [down, up] = reboot('n1') as [Step, Step];
    const push = sending({ do: 'fire', node: 'n2', timer: 'a' })(reply);
    expect(
      bodyOf([propose(), down, up, push, deliver(reply, dialer.control('reset'))]).at(-1),
    ).toBe('5. deliver n2 -> n1: promise (rejected; n1 crashed in step 2)');
  });
});

describe('a run that ends in a wrong decision', () => {
  const [to2, to3] = [datagram('n1', 'n2', 'accept'), datagram('n1', 'n3', 'accept')];
  const showFailure = (run: readonly Step[], verbose = false) =>
    show(run, run.length, verbose, [1]);

  it('folds the steps that cannot have influenced it, but no fault', () => {
    const run = [propose(to2, to3), deliver(to3), crash('n3'), fire('late'), deliver(to2)];
    expect(showFailure(run)).toEqual([
      '1. propose "x" at n1',
      '3. crash n3',
      '! 5. deliver n1 -> n2: accept (sent in step 1)',
      '(--verbose adds 2 minor steps)',
    ]);
    expect(showFailure(run, true).filter((line) => /^(! )?\d\./.test(line))).toHaveLength(5);
  });

  it.each([
    [12, 'sleep', 25],
    [13, 'sleep', 14],
    [13, 'pause', 27],
  ])('after %i rounds with the timer %s has %i lines', (rounds, timer, lineCount) => {
    const run = Array.from({ length: rounds }, (_, round) => {
      const ping = datagram('n1', 'n2', `ping ${String.fromCharCode(97 + round)}`);
      return [fire(timer, ping), deliver(ping)];
    }).flat();
    const lines = showFailure([propose(), ...run]);
    expect(lines.filter((line) => /^(! )?\d+\./.test(line))).toHaveLength(lineCount);
  });

  it('shows only what the marked steps print, if the program prints much', () => {
    const [request, step] = propose(to2);
    const talk = Array.from({ length: 12 }, (_, line) => `line ${line}`);
    expect(showFailure([[request, { ...step, printed: talk }], printing(deliver(to2))])).toEqual([
      '1. propose "x" at n1',
      '! 2. deliver n1 -> n2: accept',
      'printed: hi',
      '(--verbose adds 12 printed lines)',
    ]);
  });

  it('spells out a way of storing only once', () => {
    const storing = ([action, step]: Step, files: string): Step => [action, { ...step, files }];
    const run = [
      storing(propose(to2), 'wrote a1 (node.py:3), synced it (node.py:4)'),
      storing(deliver(to2), 'wrote a2 (node.py:3), synced it (node.py:4)'),
      storing([{ do: 'fire', node: 'n2', timer: 't' }], 'wrote a2 (node.py:3)'),
    ];
    expect(showFailure(run).filter((line) => line.startsWith('wrote'))).toEqual([
      'wrote a1 (node.py:3), synced it (node.py:4)',
      'wrote its files as in step 1',
      'wrote a2 (node.py:3)',
    ]);
  });

  it('names the line and the readable form of a write that TCP has resent', () => {
    const retry = dialer.retry('prepare');
    const out = [{ to: 'n2', message: prepare.message, at: 'node.py:7', text: 'Prepare(n=1)' }];
    const run: Step[] = [[propose()[0], { out }], fire('tcp-retry', retry), deliver(retry)];
    expect(showFailure(run)).toContain('! 3. deliver n1 -> n2: Prepare(n=1) (node.py:7)');
  });
});

describe('a reply without content', () => {
  /** Each call has a text of its own, and so a line. The last reply is the last step. */
  function callsWith(text: string, count = 26): Step[] {
    const indices = [...Array(count).keys()];
    const calls = indices.map((index) => dialer.write(`POST /${index}`, index));
    const replies = indices.map((index) => listener.write(text, index));
    return [
      ...calls.flatMap((call, index) => [propose(call), deliver(call, replies[index]!)]),
      ...replies.map((reply) => deliver(reply)),
    ];
  }
  const countIn = (lines: readonly string[], text: string): number =>
    lines.filter((line) => line.includes(text)).length;

  it.each([
    ['200 OK', 0],
    ['204', 0],
    ['200 OK {}', 0],
    ['HTTP/1.1 200 OK Date: today Content-length: 0', 0],
    ['Store.Learn reply {}', 0],
    ['200 OK {"ok":false}', 26],
    ['200 yes', 26],
    ['409 Conflict', 26],
    ['HTTP/1.1 200 OK Content-length: 2 no', 26],
    ['Store.Accept reply {OK:false}', 26],
  ])('is told from others in a long schedule: %s shows %i times', (text, times) => {
    expect(countIn(show(callsWith(text)), text)).toBe(times);
  });

  it('stays in a short schedule', () => {
    expect(countIn(show(callsWith('200 OK', 3)), '200 OK')).toBe(3);
  });

  it('stays if it is marked, has an effect, or makes its recipient send', () => {
    const run = callsWith('200 OK');
    const last = run.at(-1)!;
    const sends = sending(last[0])(dialer.write('chosen', 26));
    expect(countIn(show(run, run.length), '200 OK')).toBe(1);
    expect(countIn(show(run.with(-1, printing(last))), '200 OK')).toBe(1);
    expect(countIn(show(run.with(-1, sends)), '200 OK')).toBe(1);
  });
});

it('takes the end of a pause for no timeout', () => {
  expect(bodyOf([propose(prepare), fire('pause')])).toEqual(['2. fire timer "pause" of n1']);
});

describe('a timer whose line is known', () => {
  const timer = (...setAt: string[]): Step => [fire('interval-1')[0], { setAt }];
  const request = propose(datagram('n1', 'n2', 'prepare'));

  it('is named by it, and with --verbose also by its id', () => {
    const run = [request, timer('node.ts:41')];
    expect(bodyOf(run)).toEqual(['2. fire timer node.ts:41 of n1']);
    expect(show(run, 0, true)).toContain('2. fire timer node.ts:41 of n1 ("interval-1")');
  });

  it('is counted apart from others that have had its id', () => {
    expect(bodyOf([request, timer('a:1'), timer('a:2', 'a:3'), timer('a:1')])).toEqual([
      '2-4. fire 3 timers: a:1 of n1 (2 times), a:2+a:3 of n1',
    ]);
  });
});

describe('with --verbose, a message', () => {
  function showSent(label: string, data: string, text?: string): string[] {
    const message = { text: label, wire: { udp: btoa(data) } };
    const out = [{ to: 'n2', message, ...(text && { text }) }];
    return show([[propose()[0], { out }], deliver({ from: 'n1', to: 'n2', message })], 0, true);
  }

  it.each([
    ['has its text', 'prepare 1', 'prepare 1', undefined, 'prepare 1'],
    ['is decoded', '2 bytes', '\x08\x01', '{1: 1}', '{1: 1}'],
    ['is whole', 'promise... (9 bytes)', 'promise\n7', undefined, 'promise 7'],
    ['has no headers', '200 a…', 'HTTP/1.1 200\r\nA: b\r\n\r\nab', undefined, 'HTTP/1.1 200 ab'],
    ['stays cut if it is binary', 'Vote {...', '\x00\xff', undefined, 'Vote {...'],
  ])('%s, without Base64', (_, label, data, text, shown) => {
    expect(showSent(label, data, text).slice(1)).toEqual([
      `sent to n2: ${shown}`,
      `2. deliver n1 -> n2: ${shown}`,
    ]);
  });
});

describe('heartbeats in a long schedule', () => {
  const beatsOf = (...commits: number[]): Step[] =>
    commits.flatMap((commit) => {
      const beat = datagram('n1', 'n2', `beat commit=${commit}`);
      return [fire('tick', beat), deliver(beat)];
    });
  const run = [propose(), ...beatsOf(...Array<number>(20).fill(1), ...Array<number>(20).fill(2))];

  it('share a line for as long as they bring no news', () => {
    expect(bodyOf(run)).toEqual([
      '2. fire timer "tick" of n1',
      '3. deliver n1 -> n2: beat commit=1',
      '4-41. time passes, and messages repeat: n1 -> n2: beat commit=1 (19 times)',
      '42. fire timer "tick" of n1',
      '43. deliver n1 -> n2: beat commit=2',
      '44-81. time passes, and messages repeat: n1 -> n2: beat commit=2 (19 times)',
    ]);
  });

  it('keep their own line if they have an effect or fail', () => {
    expect(numbersOf(run.with(20, printing(run[20]!)))).toBe('2 3 4-19 20 21 22-41 42 43 44-81');
    expect(numbersOf(run, 81)).toBe('2 3 4-41 42 43 44-79 80 81');
  });
});
