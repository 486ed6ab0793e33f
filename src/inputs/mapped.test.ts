import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { builtInMapText } from '../map/map-folder.js';
import { temporaryFolder } from '../testing/temporary-folder.js';
import { loadMap } from './mapped.js';

const folder = temporaryFolder();

it(
  'reads a map file in common encodings and line endings, and explains why a file is unreadable',
  { tags: 'long' },
  () => {
    const file = join(folder, 'mine.yaml');
    const text = builtInMapText('ceph')!;
    for (const contents of [
      text,
      `\ufeff${text}`,
      text.replaceAll('\n', '\r\n'),
      Buffer.from(`\ufeff${text}`, 'utf16le'),
      Buffer.from(text, 'utf16le'),
    ]) {
      writeFileSync(file, contents);
      expect(loadMap(file).lines).toEqual(loadMap('ceph').lines);
    }
    for (const [contents, got] of [
      [
        Buffer.from(`# M\xfcller\n${text}`, 'latin1'),
        'a file that is neither UTF-8 nor UTF-16; save it as UTF-8',
      ],
      ['\n', 'an empty file'],
    ] as const) {
      writeFileSync(file, contents);
      expect(() => loadMap(file)).toThrow(
        expect.objectContaining({ code: 'FILE_NOT_READABLE', got }) as Error,
      );
    }
    expect(() => loadMap(folder)).toThrow(
      expect.objectContaining({ code: 'FILE_NOT_READABLE' }) as Error,
    );
  },
);
