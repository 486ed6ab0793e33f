import { describe, expect, test } from 'vitest';
import { readRecordedSchedule, serializeSchedule } from '../../../schedule/schedule-file.js';
import type { Schedule } from '../../../schedule/schedule.js';
import { withProgramLines } from './program-lines.js';

/** Returns the lines chosen for messages of these kinds, with these stacks. */
function linesOf(...sends: [type: string, stack: string][]): (string | undefined)[] {
  const out = sends.map(([type], index) => ({ to: 'n2', message: { type, index } }));
  const lines = sends.map(([, stack], index) => ({ out: index, stack: stack.split(' ') }));
  const [step] = withProgramLines([{ node: 'n1', out }], [{ out, lines }]);
  return step!.out!.map(({ at }) => at);
}

describe("a message's line", () => {
  test('is the innermost, however that is reached', () => {
    expect(linesOf(['accept', 'a:1 a:8'], ['accept', 'a:1 a:9'], ['prepare', 'a:2 a:9'])).toEqual([
      'a:1',
      'a:1',
      'a:2',
    ]);
  });

  test('is the caller of the helpers through which all messages go', () => {
    expect(linesOf(['data', 'net:1 net:5 a:2 a:9'], ['data', 'net:1 net:5 a:3 a:9'])).toEqual([
      'a:2',
      'a:3',
    ]);
  });

  test('is the caller of a helper that sends several kinds', () => {
    expect(
      linesOf(['prepare', 'call:1 a:2'], ['accept', 'call:1 a:3'], ['promise', 'a:7 a:20']),
    ).toEqual(['a:2', 'a:3', 'a:7']);
  });

  test('is the helper itself if nothing calls it', () => {
    expect(linesOf(['prepare', 'queue:1'], ['accept', 'queue:1'])).toEqual(['queue:1', 'queue:1']);
    expect(linesOf(['prepare', 'call:1'], ['accept', 'call:1 a:3'])).toEqual(['call:1', 'a:3']);
  });

  test('stays with it if the step lists its messages in another order', () => {
    const out = [
      { to: 'n3', message: 'm' },
      { to: 'n2', message: 'm' },
    ];
    const [step] = withProgramLines(
      [{ node: 'n1', out: out.toReversed() }],
      [{ out, lines: [{ out: 0, stack: ['a:3'] }] }],
    );
    expect(step!.out).toEqual([out[1], { ...out[0], at: 'a:3' }]);
  });
});

test('a call is decoded although a calm start has opened its connection', () => {
  const segment = (first: number, data: Buffer) => {
    const segments = [['', data.toString('base64')]];
    return {
      to: 'n2',
      message: { wire: { tcp: 'data', connection: '0.1', dials: true, first, segments } },
    };
  };
  const preface = segment(0, Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'));
  // A frame with the headers `:method: GET` and `:path: /index.html`, from the table of RFC 7541.
  const call = segment(1, Buffer.from([0, 0, 2, 1, 4, 0, 0, 0, 1, 0x82, 0x85]));
  const earlier = [preface, call].map((sent) => ({ from: 'n1', ...sent }));
  const [step] = withProgramLines([{ node: 'n1', out: [call] }], [], earlier);
  expect(step!.out![0]!.text).toBe('GET /index.html');
});

test('files and printed lines get their lines, and survive in a saved schedule', () => {
  const write = { do: 'write', path: 'data/new', at: 'a:1', out: 0, events: 0 } as const;
  const steps = withProgramLines(
    [{ node: 'n1', printed: ['chosen x', 'from a library'] }],
    [
      {
        lines: [{ printed: 'chosen x', stack: ['a:5', 'a:9'] }],
        files: [
          write,
          write,
          { ...write, do: 'rename', to: 'data/state', at: 'a:2' },
          { ...write, do: 'sync', path: 'data', at: 'a:3' },
        ],
      },
    ],
  );
  const schedule: Schedule = {
    ...{ format: 'paxcheck-schedule', version: 1, nodes: 3, seed: 1 },
    actions: [{ do: 'propose', node: 'n1', value: 'x' }],
    steps,
  };
  expect(readRecordedSchedule(serializeSchedule(schedule))).toHaveProperty('steps', [
    {
      node: 'n1',
      printed: ['chosen x (a:5)', 'from a library'],
      files: 'wrote new (a:1), renamed it to state (a:2), synced its folder (a:3)',
    },
  ]);
});

describe("a timer's line", () => {
  function timerLinesOf(...stacksByStep: string[][]): unknown[] {
    const effects = stacksByStep.map((stacks) => ({
      lines: stacks.map((stack) => ({ fired: true as const, stack: stack.split(' ') })),
    }));
    const steps = effects.map(() => ({ node: 'n1' }));
    return withProgramLines(steps, effects).map(({ setAt }) => setAt);
  }

  test('is the innermost, and is listed once in a step', () => {
    expect(timerLinesOf(['a:1 a:8', 'a:2', 'a:1 a:9'], [])).toEqual([['a:1', 'a:2'], undefined]);
  });

  test('is the caller of a helper that sets all timers', () => {
    expect(timerLinesOf(['after:1 a:2'], ['after:1 a:3'])).toEqual([['a:2'], ['a:3']]);
  });
});
