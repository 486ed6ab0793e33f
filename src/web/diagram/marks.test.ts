import { describe, expect, it } from 'vitest';
import type { PlaybackRow } from '../playback/playback.js';
import { markOf } from './marks.js';

describe('markOf', () => {
  it('calls a violation an effect only after a cause', () => {
    const rows = [
      { isCause: false, violations: ['A'] },
      { isCause: true, violations: [] },
      { isCause: false, violations: [] },
      { isCause: false, violations: ['B'] },
      { isCause: true, violations: ['C'] },
    ] as Partial<PlaybackRow>[] as PlaybackRow[];
    const marks = rows.map((_, index) => markOf(rows, index));
    expect(marks).toEqual(['wrong', 'cause', null, 'effect', 'cause']);
  });
});
