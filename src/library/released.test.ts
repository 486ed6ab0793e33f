import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import * as drive from '../drive.js';
import * as library from '../index.js';
import * as model from '../model.js';

const released = readFileSync(new URL('../../.ci/consumer/released.ts', import.meta.url), 'utf8');
const values = /export \{([^}]*)\}/.exec(released)![1]!.match(/\w+/g)!;

describe('names that were released', () => {
  it('are all still exported', () => {
    expect(values.length).toBeGreaterThan(130);
    expect(values.filter((name) => !(name in library))).toEqual([]);
  });

  it('are the same thing at their new place', () => {
    const moved = Object.entries(library).filter(([name, value]) =>
      [model, drive].some(
        (module) => name in module && (module as Record<string, unknown>)[name] !== value,
      ),
    );
    expect(moved.map(([name]) => name)).toEqual([]);
  });

  it('are deprecated one by one: editors strike them through, and show the others first', () => {
    const lines = readFileSync(new URL('../deprecated.ts', import.meta.url), 'utf8')
      .split('\n')
      .filter((line) => /\bexport\b/.test(line) && !line.startsWith(' *'));
    expect(lines.filter((line) => !line.startsWith('/** @deprecated '))).toEqual([]);
  });

  it('leave a small library: what is not deprecated is for everybody', () => {
    const deprecated = readFileSync(new URL('../deprecated.ts', import.meta.url), 'utf8');
    const offered = Object.keys(library).filter(
      (name) => !deprecated.includes(`export const ${name}:`),
    );
    expect(offered.length).toBeLessThanOrEqual(18);
  });
});
