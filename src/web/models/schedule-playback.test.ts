import { describe, expect, it } from 'vitest';
import { readSchedule } from '../../schedule/schedule-file.js';
import type { Schedule } from '../../schedule/schedule.js';
import { loadSchedules } from './schedule-files.js';
import { playbackOfSchedule } from './schedule-playback.js';
import { messageText } from './schedule-text.js';
import { GOSSIP } from './testing/gossip-schedule.js';

const load = (text: string) =>
  loadSchedules([{ name: 's.json', bytes: new TextEncoder().encode(text) }]);

describe('the playback of a schedule', () => {
  const run = playbackOfSchedule(GOSSIP, 's.json');

  it('takes the oldest of equal messages, and traces a duplicate to its original', () => {
    expect([3, 6, 9].map((index) => run.rows[index]!.causeStepIndexes)).toEqual([[0], [1], [0]]);
  });

  it('draws a lane for each declared name', () => {
    const names = ['p1', 'a1', 'l1'];
    const actions = [{ do: 'crash', node: 'a1' }];
    const text = JSON.stringify({
      format: 'paxcheck-schedule',
      version: 1,
      nodes: 3,
      names,
      seed: 1,
      actions,
    });
    const shown = playbackOfSchedule(readSchedule(text) as Schedule, 's.json');
    expect(shown.lanes.map(({ id }) => id)).toEqual(names);
  });

  it('shows all clocks at the time of a step', () => {
    const nodes = { n1: { rate: 0.9, offsetMs: 1000 }, n2: { rate: 1.1, offsetMs: 2000 } };
    const steps = [{ node: 'n1', clockMs: 1090 }];
    const shown = playbackOfSchedule({ ...GOSSIP, clocks: { drift: 0.1, nodes }, steps }, 's.json');
    expect(shown.describeStep(0).paragraphs.join(' ')).toContain('n1 10% slow, n2 10% fast');
    expect(shown.describeStep(1).lists).toContainEqual({
      title: 'Clock',
      items: ["time 100 ms, n1's clock 1090"],
    });
    expect(JSON.stringify(shown.sceneAt(1))).toContain('2110 (10% fast)');
  });

  it('says whether the nodes disagreed, and marks that step', () => {
    const harm = { text: 'Confirmed.', rule: 'read-is-fresh', step: 1 };
    const shown = playbackOfSchedule(
      { ...GOSSIP, failure: { ...GOSSIP.failure!, harm } },
      's.json',
    );
    expect(shown.describeStep(shown.openingStep).paragraphs).toContain(harm.text);
    expect(shown.rows[1]!.violations).toEqual([harm.rule]);
    expect(shown.describeStep(2).paragraphs).toEqual([harm.text]);
  });

  it('shows crashes and partitions until they end', () => {
    const faultsAt = (cursor: number) =>
      run.sceneAt(cursor).groups[0]!.nodes.map(({ fault }) => fault);
    expect(faultsAt(7)).toEqual(['down', 'cut off from n3', 'cut off from n1, n2']);
    expect(faultsAt(9)).toEqual([undefined, undefined, undefined]);
    expect(faultsAt(11)).toEqual([undefined, undefined, 'down']);
  });

  it('says in the timeline that a crash is within a step, and warns of its prints', () => {
    const { rows, describeStep } = playbackOfSchedule(
      {
        ...GOSSIP,
        actions: [{ do: 'propose', node: 'n1', value: 'x', crashBeforeSync: 2 }],
        steps: [
          {
            events: [{ number: 1, event: { at: 'n1', kind: 'crash' } }],
            printed: ['saved'],
            cut: { synced: ['votes'], lost: ['snapshot'], unsentMessages: 0 },
          },
        ],
      },
      's.json',
    );
    expect(rows[0]!.resultText).toBe('n1 crashes within this step, just before sync 2');
    expect(JSON.stringify(describeStep(1).lists)).toContain('may come from after the crash');
  });

  it.each([
    [{ kind: 'prepare', ballot: 2 }, 'prepare {ballot: 2}'],
    [{ Prepare: { n: 2 } }, 'Prepare {n: 2}'],
    [{ type: 'Vote', content: { from: 1, to: 2, term: 3 } }, 'Vote {term: 3}'],
    [{ type: 5, term: 3 }, '{type: 5, term: 3}'],
    [null, 'null'],
  ])('names the message %j', (message, text) => {
    expect(messageText({ from: 'n1', to: 'n2', message })).toBe(text);
  });

  it('keeps 64-bit numbers in messages and states', async () => {
    const wide = '18446744073709551615';
    const runs = await load(JSON.stringify(GOSSIP).replaceAll(':null', `:${wide}`));
    if (typeof runs === 'string') throw new Error(runs);
    expect(runs[0]!.rows[9]!.actionText).toContain(`vote: ${wide}}`);
    expect(runs[0]!.describeStep(10).changes![1]!.before).toBe(wide);
  });

  it('never crashes, whichever value is replaced', { tags: 'long' }, async () => {
    let valueCount = 0;
    const damage = (position: number, replacement: unknown): string => {
      valueCount = 0;
      return JSON.stringify(GOSSIP, (_, value: unknown) =>
        valueCount++ === position ? replacement : value,
      );
    };
    for (const replacement of [undefined, null, 'promise', [], { toString: 1 }]) {
      damage(-1, null);
      for (let position = valueCount - 1; position > 0; position--) {
        const runs = await load(damage(position, replacement));
        if (typeof runs === 'string') expect(runs).toMatch(/^Cannot show s\.json: /);
        else
          for (let cursor = 0; cursor <= runs[0]!.rows.length; cursor++) {
            runs[0]!.sceneAt(cursor);
            runs[0]!.describeStep(cursor);
          }
      }
    }
  });
});
