import { describe, expect, it } from 'vitest';
import {
  isScheduleText,
  readRecordedSchedule,
  readSchedule,
  serializeSchedule,
} from '../../schedule/schedule-file.js';
import type { NodeAction, RecordedStep, Schedule } from '../../schedule/schedule.js';
import { shortenMessage } from './action-text.js';
import { describeSteps } from './schedule-text.js';

describe('a shortened message from n1 to n2', () => {
  it.each([
    [{ rpc: '1.2', body: { type: 'prepare', votes: [] } }, { type: 'prepare' }],
    [
      { rpcReply: '1.2', body: { ok: false, n: 0, vote: null } },
      { ok: false, n: 0 },
    ],
    [{ src: 'n1', dest: 'n2', body: 'AAEC' }, 'AAEC'],
    [{ Paxos: { from: 1, to: 2, msg: { Ping: {} } } }, { Paxos: { Ping: {} } }],
    [
      { content: { from: 1, to: 2, term: 3 }, type: 'Vote' },
      { type: 'Vote', content: { term: 3 } },
    ],
  ])('loses the envelope and empty fields of %j', (message, short) => {
    expect(shortenMessage({ from: 'n1', to: 'n2', message })).toEqual(short);
  });

  it.each([
    { type: 'prepare', from: 1 },
    { type: 'fetch', slots: { from: 1, to: 2 } },
    { from: 'n3', n: 1 },
    { rpc: 'Vote', n: 1 },
    { log: [null, 'x'] },
  ])('keeps all of %j', (message) => {
    expect(shortenMessage({ from: 'n1', to: 'n2', message })).toEqual(message);
  });
});

describe('the text of a schedule', () => {
  const marks = { step: 2, cited: [1], events: new Set<number>() };
  const heals = (length: number) => ({
    nodes: 2,
    actions: Array<NodeAction>(length).fill({ do: 'heal' }),
  });

  it('shows 200 steps whole, and the marked ones of a longer run', () => {
    expect(describeSteps(heals(200), marks, false)).toHaveLength(200);
    expect(describeSteps(heals(500), marks, false).slice(0, 4)).toEqual([
      '  1. heal the partition',
      '* 2. heal the partition',
      '! 3. heal the partition',
      '  ...',
    ]);
  });

  it.each([
    [{ type: 'data', text: '{"n": 1}', wire: 'eyJu' }, false, '{"n": 1}'],
    [{ text: 'hi', wire: 'aGk=' }, true, 'hi'],
    [{ text: 'hi', n: 1 }, false, '{"text":"hi","n":1}'],
    [{ text: 1, wire: 'aGk=' }, false, '{"text":1,"wire":"aGk="}'],
  ])('shows %j, with verbose = %s, as %s', (message, verbose, shown) => {
    const actions: NodeAction[] = [{ do: 'deliver', from: 'n1', to: 'n2', message }];
    expect(describeSteps({ nodes: 2, actions }, marks, verbose)).toEqual([
      `  1. deliver n1 -> n2: ${shown}`,
    ]);
  });

  it('says when a message was sent, unless that was in the step before', () => {
    const envelope = { from: 'n1', to: 'n2', message: 'ping' };
    const delivery: NodeAction = { do: 'deliver', ...envelope };
    const sending = { node: 'n1', out: [envelope] };
    const lines = describeSteps(
      {
        nodes: 2,
        start: [sending],
        actions: [
          { do: 'duplicate', ...envelope },
          delivery,
          delivery,
          { do: 'fire', node: 'n1', timer: 'tick' },
          delivery,
        ],
        steps: [{}, {}, {}, sending, {}],
      },
      marks,
      false,
    );
    expect(lines.filter((line) => line.includes('deliver'))).toEqual([
      '* 2. deliver n1 -> n2: "ping" (sent at the start)',
      '! 3. deliver n1 -> n2: "ping" (sent at the start, duplicated in step 1)',
      '  5. deliver n1 -> n2: "ping"',
    ]);
  });

  it('leaves a banner at the start to --verbose', () => {
    const start = [
      { node: 'n1', printed: ['===', 'Paxos', '==='] },
      { node: 'n2', printed: ['listening'] },
    ];
    const textOf = (verbose: boolean): string =>
      describeSteps({ nodes: 2, start, actions: [] }, marks, verbose).join();
    expect(textOf(false)).toMatch(/start n1.*3 lines with --verbose.*start n2.*listening/);
    expect(textOf(true)).toContain('Paxos');
  });

  it('keeps the lines of a start that has logged an error', () => {
    const start = [{ node: 'n1', printed: ['===', 'Paxos', 'java.net.BindException'] }];
    expect(describeSteps({ nodes: 1, start, actions: [] }, marks, false).join()).toContain('Bind');
  });

  describe('with silent timers', () => {
    const TICK: NodeAction = { do: 'fire', node: 'n1', timer: 'tick' };
    const ticks = (length: number) => ({
      nodes: 2,
      actions: Array<NodeAction>(length).fill(TICK),
      steps: Array<RecordedStep>(length).fill({ node: 'n1', timers: [{ id: 'tick', after: 1 }] }),
    });
    const unmarked = { ...marks, step: -1, cited: [] };
    const numbersIn = (lines: string[]): string =>
      lines.flatMap((line) => /^. ([\d-]+)\. /.exec(line)?.[1] ?? []).join(' ');

    it('folds three or more, but no failing or cited one, and none with --verbose', () => {
      const inner = { ...marks, step: 6, cited: [3] };
      expect(numbersIn(describeSteps(ticks(11), inner, false))).toBe('1-3 4 5 6 7 8-11');
      expect(describeSteps(ticks(11), inner, true)).toHaveLength(11);
    });

    it.each<[string, NodeAction, RecordedStep]>([
      ['a message', TICK, { node: 'n1', out: [{ to: 'n2', message: 'ping' }] }],
      [
        'an event',
        TICK,
        { node: 'n1', events: [{ number: 1, event: { at: 'n1', kind: 'crash' } }] },
      ],
      ['printed lines', TICK, { node: 'n1', printed: ['timeout'] }],
      ['a crash', { ...TICK, crashBeforeSync: 1 }, { node: 'n1' }],
      ['no record', TICK, {}],
      ['another input', { do: 'restart', node: 'n1' }, { node: 'n1' }],
    ])('keeps a step with %s', (_, action, step) => {
      const schedule = ticks(7);
      [schedule.actions[3], schedule.steps[3]] = [action, step];
      expect(numbersIn(describeSteps(schedule, unmarked, false))).toBe('1-3 4 5-7');
    });

    it('names the folded timers, and shows their total change to the state', () => {
      const schedule = {
        nodes: 2,
        start: [{ node: 'n1', state: { age: 0, term: 0 } }],
        actions: [TICK, TICK, { ...TICK, node: 'n2' }, TICK],
        steps: [
          { node: 'n1', state: { age: 1, term: 0 } },
          { node: 'n1', state: { age: 2, term: 0 } },
          { node: 'n2' },
          { node: 'n1', state: { age: 2, term: 1 } },
        ],
      };
      expect(describeSteps(schedule, { ...unmarked, step: 3 }, false)).toEqual([
        '  1-3. 3 timers fire without a message or event: "tick" of n1 (2 times), "tick" of n2',
        '       n1: state.age = 2',
        '! 4. fire timer "tick" of n1',
        '       state.term = 1',
      ]);
    });

    it('counts a fold as one step of an excerpt', () => {
      expect(numbersIn(describeSteps(ticks(500), marks, false))).toBe('1 2 3 4-500');
      const long = ticks(600);
      long.actions.fill({ do: 'heal' }, 100, 500);
      const lines = describeSteps(long, { ...unmarked, step: 200 }, false);
      expect(numbersIn(lines)).toMatch(/^172 .* 201$/);
      expect(lines.at(-1)).toMatch(/^570 of 600 steps hidden/);
    });
  });

  it('cuts nothing with --verbose', () => {
    expect(describeSteps(heals(500), marks, true)).toHaveLength(500);
    const message = { rpc: '1', body: 'x'.repeat(5000) };
    const [line] = describeSteps(
      { nodes: 2, actions: [{ do: 'deliver', from: 'n1', to: 'n2', message }] },
      marks,
      true,
    );
    expect(line).toContain(JSON.stringify(message));
  });
});

describe('a recorded schedule', () => {
  const fileWith = (fields: string): string =>
    `{"format":"paxcheck-schedule","version":1,"nodes":1,"seed":1,"actions":[{"do":"heal"}],${fields}}\n`;

  it('keeps wide numbers in states', () => {
    const text = fileWith('"steps":[{"state":18446744073709551615}]');
    expect(serializeSchedule(readRecordedSchedule(text) as Schedule)).toBe(text);
  });

  it.each([
    ['"steps":[]', '"steps" has length 0; expected 1'],
    ['"steps":[{"out":[{"to":"n2"}]}]', '"steps[0].out[0].to" must be one of n1'],
    ['"start":[{"printed":[1]}]', '"start[0].printed[0]" must be a string'],
    ['"failure":null', '"failure" must be an object'],
  ])('with %s can be replayed, but not shown', (fields, problem) => {
    expect(readRecordedSchedule(fileWith(fields))).toBe(problem);
    expect(readSchedule(fileWith(fields))).toMatchObject({ nodes: 1 });
  });

  it('is refused if it is too deep to traverse', () => {
    const state = '['.repeat(50_000) + ']'.repeat(50_000);
    expect(readRecordedSchedule(fileWith(`"steps":[{"state":${state}}]`))).toContain('nested');
  });

  it('is told from a report that contains one', () => {
    expect(isScheduleText(fileWith('"steps":['))).toBe(true);
    expect(isScheduleText(`{"format":"paxcheck-drive","error":${fileWith('"a":1')}}`)).toBe(false);
  });
});
