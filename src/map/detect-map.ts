/**
 * Detects which map fits a log file. Only patterns are matched, so the result depends neither on
 * the file's name nor on lines in other files. Requires Node.
 */

import { Buffer } from 'node:buffer';
import { unwrapLog } from '../trace/log-lines/unwrapped-text.js';
import { TraceError } from '../trace/parse/errors.js';
import type { LogMap } from './map-file.js';
import { type LogRecord, readRecords } from './records.js';
import { requiredLiterals } from './syntax/literals.js';
import { runWithTimeout } from './syntax/timeout.nodejs.js';

/** A decompressed log file: its bytes, or a function that reads them from the start. */
export type LogContent = Uint8Array | (() => AsyncIterable<Uint8Array>);

/**
 * Maps are compared on a sample from the start of the file. The sample grows until it holds an
 * event, because debug logging or the first election may begin late.
 */
const FIRST_SAMPLE_BYTES = 2 ** 20;
const SAMPLE_GROWTH = 8;
const MATCH_TIMEOUT_MS = 5000;

/**
 * Returns the map that recognizes event lines in the file. Among several, a matching `signature`
 * decides, then a matching `prefix`, then the number of event lines. If the file has no event line,
 * returns the map whose `signature` matches. Returns undefined if no map fits, or if two fit equally
 * well.
 */
export async function bestMapFor(
  file: string,
  content: LogContent,
  maps: readonly LogMap[],
): Promise<LogMap | undefined> {
  for (let sampleBytes = FIRST_SAMPLE_BYTES; ; sampleBytes *= SAMPLE_GROWTH) {
    const sample = new Sample(content, sampleBytes);
    const { candidates, signedMaps } = await surveySample(sample, maps);
    const counts = new Map<LogMap, number>();
    for (const map of candidates) counts.set(map, await countEventLines(map, file, sample));
    const fittingMaps = candidates.filter((map) => counts.get(map)! > 0);
    if (fittingMaps.length > 0) {
      const finalists = preferring(
        preferring(fittingMaps, (map) => signedMaps.includes(map)),
        ({ prefix }) => prefix !== undefined,
      );
      const highestCount = Math.max(...finalists.map((map) => counts.get(map)!));
      return onlyItem(finalists.filter((map) => counts.get(map) === highestCount));
    }
    if (!sample.hasReachedLimit) return onlyItem(signedMaps);
  }
}

const preferring = (maps: LogMap[], isPreferred: (map: LogMap) => boolean): LogMap[] =>
  maps.some(isPreferred) ? maps.filter(isPreferred) : maps;

const onlyItem = <Item>(items: readonly Item[]): Item | undefined =>
  items.length === 1 ? items[0] : undefined;

/**
 * The first bytes of a log file, which can be read repeatedly. A damaged archive ends the sample;
 * the check itself reports the damage.
 */
class Sample implements AsyncIterable<Uint8Array> {
  hasReachedLimit = false;

  constructor(
    private readonly content: LogContent,
    private readonly limitBytes: number,
  ) {}

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    const { content } = this;
    let remainingBytes = this.limitBytes;
    try {
      for await (const chunk of typeof content === 'function' ? content() : [content]) {
        yield chunk.subarray(0, remainingBytes);
        remainingBytes -= chunk.length;
        if (remainingBytes > 0) continue;
        this.hasReachedLimit = true;
        return;
      }
    } catch (error) {
      if (!(error instanceof TraceError)) throw error;
    }
  }
}

/** A `refuse` rule counts, because an unsupported line still shows which system wrote the file. */
const eventPatternsOf = ({ lines }: LogMap): RegExp[] =>
  lines
    .filter(({ events, refuse }) => (events ?? refuse) !== undefined)
    .map((rule) => rule.pattern);

/** Returns a pattern that matches any text with one of the map's event lines, and is fast. */
function prefilterOf(map: LogMap): RegExp {
  const literals = new Set(eventPatternsOf(map).flatMap((rule) => requiredLiterals(rule) ?? ['']));
  return new RegExp([...literals].map((text) => RegExp.escape(text)).join('|'));
}

interface Survey {
  /** The maps that may have event lines in the sample. */
  readonly candidates: readonly LogMap[];
  /** The maps whose `signature` matches near the start of the sample. */
  readonly signedMaps: readonly LogMap[];
}

/** Consecutive windows overlap by this many characters, so that a chunk's end hides no match. */
const OVERLAP_LENGTH = 1024;

/** Searches the raw text, which is far cheaper than splitting it into each map's records. */
async function surveySample(
  sample: AsyncIterable<Uint8Array>,
  maps: readonly LogMap[],
): Promise<Survey> {
  const pendingPrefilters = new Map(maps.map((map) => [map, prefilterOf(map)]));
  let leadingText = '';
  let window = '';
  for await (const chunk of unwrapLog(sample, () => undefined)) {
    const text = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length).toString('latin1');
    if (leadingText.length < FIRST_SAMPLE_BYTES) leadingText += text;
    window = window.slice(-OVERLAP_LENGTH) + text;
    for (const [map, prefilter] of pendingPrefilters)
      if (prefilter.test(window)) pendingPrefilters.delete(map);
  }
  return {
    candidates: maps.filter((map) => !pendingPrefilters.has(map)),
    signedMaps: maps.filter(({ signaturePattern }) => signaturePattern?.test(leadingText)),
  };
}

/**
 * Counts the records that match an event rule and the map's `prefix`. The prefix tells apart
 * systems that share their messages, as a port and its original do.
 */
async function countEventLines(
  map: LogMap,
  file: string,
  sample: AsyncIterable<Uint8Array>,
): Promise<number> {
  const patterns = eventPatternsOf(map);
  const isEventLine = ({ text, alternativeText }: LogRecord): boolean => {
    const matches = (pattern: RegExp): boolean =>
      pattern.test(text) || (alternativeText !== undefined && pattern.test(alternativeText));
    return patterns.some(matches) && (map.prefix === undefined || matches(map.prefix));
  };
  let count = 0;
  try {
    for await (const records of readRecords(sample, map, file)) {
      const countBatch = (): void => void (count += records.filter(isEventLine).length);
      if (!runWithTimeout(countBatch, MATCH_TIMEOUT_MS)) break;
    }
  } catch (error) {
    // The file is not in this map's format, or the sample ends within a record.
    if (!(error instanceof TraceError)) throw error;
  }
  return count;
}
