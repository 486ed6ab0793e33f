/** Reads the times of consecutive log records. */

import { type Timestamp, firstTimestamp, timestampInFields } from '../../trace/files/timestamps.js';

export interface TimedText {
  readonly text: string;
  readonly rawLine?: string;
  readonly alternativeText?: string;
  readonly fields: Readonly<Record<string, string>>;
}

const YEAR_MS = 366 * 24 * 3600 * 1000;
/** A file whose first records have no timestamp is not searched further. */
const MAX_UNTIMED_RECORDS = 100;
/** Splits a line's start into the text through the seconds, their fraction, and the time zone. */
const TIME_PARTS = /^(.{0,80}?\d\d:\d\d:\d\d)(?:[.,](\d+))?( ?[+-]\d\d:?\d\d)?/;

export class RecordClock {
  private latest: Timestamp | undefined;
  private remainingAttempts = MAX_UNTIMED_RECORDS;
  /** Parsing a date is slow, and most lines share their second with the line before. */
  private second = { text: '', zone: '', milliseconds: NaN };

  openFile(): void {
    this.remainingAttempts = MAX_UNTIMED_RECORDS;
  }

  /** Returns milliseconds, or NaN if the record has no timestamp. */
  timeOf(record: TimedText): number {
    if (this.remainingAttempts-- <= 0) return NaN;
    const timestamp = this.timestampOf(record);
    if (timestamp === undefined) return NaN;
    this.remainingAttempts = Infinity;
    this.latest = timestamp.hasYear ? timestamp : this.inNearestYear(timestamp);
    return this.latest.milliseconds;
  }

  /** Prefers the program's own timestamp to that of syslog or a wrapper. */
  private timestampOf({
    text,
    rawLine = text,
    alternativeText = '',
    fields,
  }: TimedText): Timestamp | undefined {
    const leading = this.leadingTimestamp(rawLine);
    if (leading?.hasYear === true) return leading;
    const jsonStart = rawLine.indexOf('{"');
    return (
      timestampInFields(fields) ??
      (jsonStart < 0 ? undefined : firstTimestamp(rawLine.slice(jsonStart))) ??
      leading ??
      firstTimestamp(alternativeText)
    );
  }

  private leadingTimestamp(line: string): Timestamp | undefined {
    if (line.startsWith('{')) return undefined;
    const parts = TIME_PARTS.exec(line);
    if (parts === null) return firstTimestamp(line);
    const text = parts[1]!;
    const zone = parts[3] ?? '';
    if (text !== this.second.text || zone !== this.second.zone) {
      const timestamp = firstTimestamp(text + zone);
      if (timestamp?.hasYear !== true) return firstTimestamp(line);
      this.second = { text, zone, milliseconds: timestamp.milliseconds };
    }
    const fraction = parts[2] ?? '0';
    const fractionMs = (Number(fraction) * 1000) / 10 ** fraction.length;
    return { milliseconds: this.second.milliseconds + fractionMs, hasYear: true };
  }

  /** Dates a timestamp without a year, so that January follows December. */
  private inNearestYear({ milliseconds }: Timestamp): Timestamp {
    const reference = this.latest?.milliseconds ?? milliseconds;
    const date = new Date(milliseconds);
    const years = Math.round((reference - milliseconds) / YEAR_MS);
    if (this.latest?.hasYear !== true)
      return { milliseconds: milliseconds + years * YEAR_MS, hasYear: false };
    const wholeMs = date.setUTCFullYear(date.getUTCFullYear() + years);
    return { milliseconds: wholeMs + (milliseconds % 1), hasYear: true };
  }
}
