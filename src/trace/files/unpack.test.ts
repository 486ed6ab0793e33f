import { gzipSync } from 'node:zlib';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { TraceError } from '../parse/errors.js';
import { unpack } from './unpack.js';
import { isZstdRead } from './zstd-command.js';

const SLOW = process.env.PAXCHECK_SLOW !== undefined;
const TEXT = Array.from({ length: 500 }, (_, index) => `{"line":${index}}\n`).join('');

/** What `zstd -3 --check` and `zstd -19 --check --stream-size` make of TEXT; 300,000 line feeds. */
const FAST = Buffer.from(
  'KLUv/QRYRQ0A5iFDE8AXhgM5reV/MZKklCmlxON9nyFBADoAPADbtk1EREREIiIiIiLk////r6qqqqoiIiIiIpqZmZmZsW3bttu2bVuSJEly27ZtExEREZEXjcuJMAiAIYBAYGAoCLbbtm1bkiRJctu2bRMRERER' +
    'icVisVgsFovF/v///6qqqqoqIiIiIqKZmZmZGdu2bbtt27YlSZIktwVERERENDMzMzNj27Ztt23btiRJkuS2bdsmIiIiIhIMBoPBYDAYDP7///9VVVVVVUREREREMzMzMzO2bTvC4P///39VVVVVFRERERHRzMzM' +
    'zIxt27bdtm3bkiRJktu2bZuIiIiISDQajUaj0Wg0+v///1dVVVVVUYHzqCHs7hvRl0prEZwQIEB+DFj9////////WdGrqqqqqup9/////////6zoqqpqVVV1v////////39WdFVVVVXVut////////97UUG9fakq' +
    'oiKiOkQlRDWIKiCqHyo+VD1UkgeySq2qsqpW1VZVq1Wrqq2qVa1V1WrVSu6/+m/+i//ev+3f+pf+jeZfDq7ruq7WdWXXzABVBUhtEWQ=',
  'base64',
);
const SMALL = Buffer.from(
  'KLUv/WT2F1UWAIpXtAkTwBeGAzmt5X8xIqWUKaXEo3g9IZkAkgCUAOWRN5549+zVozcvvOqom066d+7asVsXXXHEDSfcOXPlyI0LrjbaZpPtm7du3LbFVjGKTUxijznWGGOLRayKakrq5WqxVlFFRENCJ1OJNAqq' +
    'oZmR+Xg6nE1MCcmIyMVSoUxC6vS5/Pd7fo+XyWPxbdf0HK5Sp9LXbdk1WiQOhadZkmOwRpvJPq/jtljRyF1OGATAEEAgMDAUBMILLayQwglDWCedc8r502dPnjvjLJPMMcW8abMmzZlhVknllFK+dNmS5cooiyRy' +
    'SCFPmixJcmSQNdI4o4wfPXbkuDHGClJwghJ80MEGGVwwglWj2tSk9pprrbG2WtSKRrShCe0000ojbbSg1YxmM5PZZ551xtlmMSsZyUYmssssq4yyyUJWH33zyffPXz9+++ILJXXUoNaUpjOV6aeedsrppjEtKUlH' +
    'KtJLLa2U0klDWi+988r7129fvnvjLZfcccW9a7cu3bnhVkvttNK+dduW7dpoiyV2WGHPmi1LdmywtdI6q6xfvXblujXWilJ0ohJ91NFGGV00olWk4hSl+KKLLbK4YhSLSMQhCvFEE0skccQg1pCGM5Thhx52yOGG' +
    'MSwhCUcoAcKgylSespRfdrlllleOcpGJPGQhn2xyySSPHOQa03jGMv7Y44453jjGJSbxiEV8scUVUzxxiOume265f/vuzXt33GWTPbbYt23Xpj077Kqpnlrq165bs14dddFEDy30aZcmPTrommmeWebPnjtz3hxz' +
    'hSk8YQk/7HDDDC8c4apSdapSfdXVVlldNapFJepQhXqqqaWB86gRIDB+z+Er7QYRnBDwiwHCCMIIegp5UUcaQhhCGEIoQkgiiEIIQwhDCEM8ID2EEEIIYRBCCCGEQgghhBCCIoQQQgiCEEIIIQiB2WMAAAAAAAAc' +
    'CBj4q0htEWQ=',
  'base64',
);
const ALIKE = Buffer.from('KLUv/QRYVAAAEAoKAQD7/znAAgIAEAoDnwQKAFHqSQ==', 'base64');
/** Frames that decoders leave out begin so. */
const NOTE = Buffer.concat([
  Uint8Array.of(0x5a, 0x2a, 0x4d, 0x18, 4, 0, 0, 0),
  Buffer.from('note'),
]);
/** A window of 4 TB. */
const GREEDY = Uint8Array.of(0x28, 0xb5, 0x2f, 0xfd, 0x00, 0xff, 1, 0, 0);

async function* chunks(bytes: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += size)
    yield await Promise.resolve(bytes.subarray(at, at + size));
}

async function textOf(bytes: Uint8Array, size = 1000): Promise<string> {
  const all: Uint8Array[] = [];
  for await (const chunk of unpack(chunks(bytes, size), 'log')) all.push(chunk);
  return Buffer.concat(all).toString();
}

/** Reads the beginning of what is there, of an input that then throws. */
async function readUntilItFails(bytes: Uint8Array): Promise<void> {
  async function* failing(): AsyncGenerator<Uint8Array> {
    yield await Promise.resolve(bytes.subarray(0, 100));
    throw new Error('the disk is gone');
  }
  for await (const chunk of unpack(failing(), 'log')) expect(chunk.length).toBeGreaterThan(0);
}

describe('compressed input', () => {
  it('gzip comes out as it was, in chunks of any size, and in several members', async () => {
    for (const size of [1, 3, 4, 100, 1e6]) expect(await textOf(gzipSync(TEXT), size)).toBe(TEXT);
    expect(await textOf(Buffer.concat([gzipSync(TEXT), gzipSync(TEXT)]))).toBe(TEXT + TEXT);
  });

  it('what is not compressed stays as it is, however short', async () => {
    for (const text of ['', 'a', '{}\n', TEXT])
      expect(await textOf(Buffer.from(text), 2)).toBe(text);
  });

  it('cut anywhere it is refused', async () => {
    const whole = gzipSync(TEXT);
    for (const end of [4, 10, 11, 40, whole.length >> 1, whole.length - 8, whole.length - 1]) {
      await expect(textOf(whole.subarray(0, end)), `cut at ${end}`).rejects.toMatchObject({
        name: 'TraceSyntaxError',
        code: 'DAMAGED_ARCHIVE',
        location: { file: 'log' },
      });
    }
  });

  it('with any byte changed it is refused or comes out as it was: never something else (300 changes)', async () => {
    const whole = gzipSync(TEXT);
    let refused = 0;
    await fc.assert(
      fc.asyncProperty(
        fc.integer({ min: 2, max: whole.length - 1 }),
        fc.integer({ min: 1, max: 255 }),
        async (at, change) => {
          const bytes = Uint8Array.from(whole);
          bytes[at]! ^= change;
          try {
            expect(await textOf(bytes)).toBe(TEXT);
          } catch (error) {
            if (!(error instanceof TraceError)) throw error;
            refused++;
          }
        },
      ),
      { numRuns: 300 },
    );
    expect(refused).toBeGreaterThan(100);
  });

  it('with a member that was wiped out in part it is refused; zeros at its end are padding', async () => {
    const [one, other] = [gzipSync(TEXT), gzipSync(TEXT)];
    const wiped = Buffer.concat([Buffer.alloc(4), other.subarray(4)]);
    for (const size of [1, 7, one.length, 1e6]) {
      await expect(
        textOf(Buffer.concat([one, wiped]), size),
        `chunks of ${size}`,
      ).rejects.toMatchObject({ code: 'DAMAGED_ARCHIVE' });
      expect(await textOf(Buffer.concat([one, other, Buffer.alloc(512)]), size)).toBe(TEXT + TEXT);
    }
    await expect(
      textOf(Buffer.concat([one, Buffer.alloc(1e6), other]), 4096),
      'a hole of many chunks',
    ).rejects.toMatchObject({ code: 'DAMAGED_ARCHIVE' });
  });

  it.each(['\n', '{"line":500}\n', '\x1f', '\0\0{}\n'])(
    'with %j after it it is refused',
    async (rest) => {
      const whole = gzipSync(TEXT);
      for (const size of [1, whole.length, 1e6])
        await expect(textOf(Buffer.concat([whole, Buffer.from(rest)]), size)).rejects.toMatchObject(
          { code: 'DAMAGED_ARCHIVE' },
        );
    },
  );

  it('an input that fails says so itself', async () => {
    await expect(readUntilItFails(gzipSync(TEXT))).rejects.toThrow('the disk is gone');
  });
});

describe.skipIf(!isZstdRead)(
  'input compressed with zstd (needs the program zstd, or Node 22.15)',
  () => {
    it('comes out as it was, in chunks of any size', async () => {
      for (const size of [1, 3, 4, 100, 1e6]) {
        expect(await textOf(FAST, size)).toBe(TEXT);
        expect(await textOf(SMALL, size)).toBe(TEXT);
      }
      expect(await textOf(ALIKE)).toBe('\n'.repeat(300_000));
    });

    it('may have several frames, and some to leave out wherever they stand', async () => {
      for (const size of [1, 7, FAST.length, 1e6]) {
        expect(await textOf(Buffer.concat([FAST, SMALL]), size)).toBe(TEXT + TEXT);
        expect(await textOf(Buffer.concat([NOTE, FAST, NOTE, NOTE, SMALL, NOTE]), size)).toBe(
          TEXT + TEXT,
        );
        expect(await textOf(NOTE, size)).toBe('');
      }
    });

    it('cut anywhere it is refused', async () => {
      for (const whole of SLOW ? [FAST, SMALL, Buffer.concat([ALIKE, FAST])] : [FAST]) {
        for (const end of [
          5,
          6,
          7,
          10,
          40,
          whole.length >> 1,
          whole.length - 4,
          whole.length - 1,
        ]) {
          await expect(textOf(whole.subarray(0, end)), `cut at ${end}`).rejects.toMatchObject({
            name: 'TraceSyntaxError',
            code: 'DAMAGED_ARCHIVE',
            location: { file: 'log' },
          });
        }
      }
    });

    it('with any byte changed it is refused or comes out as it was: never something else (400 changes with the slow tests, otherwise 15)', async () => {
      const numRuns = SLOW ? 400 : 15;
      let refused = 0;
      await fc.assert(
        fc.asyncProperty(
          fc.constantFrom(FAST, SMALL, ALIKE),
          fc.nat(),
          fc.integer({ min: 1, max: 255 }),
          async (whole, place, change) => {
            const bytes = Uint8Array.from(whole);
            bytes[4 + (place % (whole.length - 4))]! ^= change;
            try {
              expect([TEXT, '\n'.repeat(300_000)]).toContain(await textOf(bytes));
            } catch (error) {
              if (!(error instanceof TraceError)) throw error;
              refused++;
            }
          },
        ),
        { numRuns },
      );
      expect(refused).toBeGreaterThan(numRuns * 0.7);
    }, 600_000);

    it.each([
      ['bytes after it', Buffer.concat([FAST, Uint8Array.of(1, 2, 3, 4)])],
      ['a line after it', Buffer.concat([FAST, Buffer.from('{"line":500}\n')])],
      ['a window of more memory than is given', GREEDY],
    ])('with %s it is refused, with what to do', async (_, bytes) => {
      await expect(textOf(bytes)).rejects.toMatchObject({
        code: 'DAMAGED_ARCHIVE',
        hint: expect.stringContaining('zstd -t') as string,
      });
    });

    it('an input that fails says so itself', async () => {
      await expect(readUntilItFails(FAST)).rejects.toThrow('the disk is gone');
    });

    it('whoever stops to read leaves no process', async () => {
      async function* endless(): AsyncGenerator<Uint8Array> {
        for (;;) yield await Promise.resolve(FAST);
      }
      for await (const chunk of unpack(endless(), 'log')) {
        expect(chunk.length).toBeGreaterThan(0);
        break;
      }
      await expect.poll(() => process.getActiveResourcesInfo()).not.toContain('ProcessWrap');
    });
  },
);
