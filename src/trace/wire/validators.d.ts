/** The types of validators.js, which ajv generates from the trace schema in `npm run types`. */

import type { TraceEvent, TraceHeader } from './wire.js';

/** An error as ajv reports it with the option `verbose`. */
export interface SchemaViolation {
  readonly keyword: string;
  readonly instancePath: string;
  readonly params: Readonly<Record<string, unknown>>;
  readonly parentSchema: object;
  readonly data: unknown;
}

export interface SchemaValidator<Line> {
  (data: unknown): data is Line;
  /** The errors of the latest call, if it returned false. */
  readonly errors?: readonly SchemaViolation[] | null;
}

export const isHeader: SchemaValidator<TraceHeader>;
export const isEvent: SchemaValidator<TraceEvent>;
