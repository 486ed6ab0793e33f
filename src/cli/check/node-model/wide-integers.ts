/**
 * Lets a model carry integers beyond 2^53. Each becomes a token of plain data that is `===` to the
 * tokens of the same integer, and that ends the check if JavaScript converts it to a number.
 */

import { exactNumberText, isExactNumber } from '../../../base/exact-json.js';
import { hasFields } from '../../../base/objects.js';
import type { ModelEvent, ModelMismatch } from '../../../check/node-model/types.js';
import { type SourcePosition, type TraceError, traceError } from '../../../trace/parse/errors.js';
import type { ModelText } from './model-source.js';

/** These treat a token unlike a number, and give it no chance to notice. */
const UNOBSERVABLE_USE = /\b(?:Number\.is\w+|structuredClone|JSON\.parse|parseInt|parseFloat)/;

function unobservableUseIn({ text, unreadImport }: ModelText): string | undefined {
  // The result of `typeof` may be compared far from it, as in a `switch`.
  const testsType = /\btypeof\b/.test(text) && /['"`](?:number|object)['"`]/.test(text);
  const operation = testsType ? 'typeof' : UNOBSERVABLE_USE.exec(text)?.[0];
  if (operation !== undefined) return `or one of its imports may apply ${operation} to it`;
  return unreadImport && `imports ${unreadImport}, whose use of it cannot be inspected`;
}

export class WideIntegers {
  private readonly tokens = new Map<string, Token>();
  private readonly origins = new Map<unknown, SourcePosition>();
  private readonly prototype: object;
  private refusal: TraceError | undefined;
  private readonly unobservableUse: string | undefined;
  private readonly mayParseText: boolean;

  constructor(source: ModelText) {
    this.unobservableUse = unobservableUseIn(source);
    this.mayParseText = /\bNumber[()]/.test(source.text);
    const convert = (token: Token, hint: string): string =>
      // The digits are exact as a key, as in `seen[id]`.
      hint === 'string' && !this.mayParseText
        ? token.integer
        : this.refuse(token, 'computes with it or orders it');
    this.prototype = Object.create(null, {
      [Symbol.toPrimitive]: {
        value(this: Token, hint: string) {
          return convert(this, hint);
        },
      },
      toString: {
        value(this: Token, radix = 10) {
          return convert(this, radix === 10 ? 'string' : 'number');
        },
      },
    }) as object;
  }

  /** Replaces the exact numbers in a freshly parsed event. */
  adopt(event: ModelEvent): void {
    this.adoptField(event.data, 'message', event);
    this.adoptField(event.data, 'state', event);
  }

  /** Throws TraceError if the check's outcome may rest on rounding. The model may have caught it before. */
  assertExact(mismatch: ModelMismatch | undefined): void {
    if (this.refusal !== undefined) throw this.refusal;
    const [first] = this.tokens.values();
    if (
      first !== undefined &&
      hasRoundedNumber([mismatch?.expected, mismatch?.state, mismatch?.difference?.expected])
    )
      this.refuse(first, 'computes a rounded number of that size');
  }

  private adoptField(parent: object, key: string | number, event: ModelEvent): void {
    const fields = parent as Record<string, unknown>;
    const value = fields[key];
    if (Array.isArray(value))
      for (const index of value.keys()) this.adoptField(value, index, event);
    else if (hasFields(value)) for (const name in value) this.adoptField(value, name, event);
    else if (isExactNumber(value)) fields[key] = this.tokenOf(exactNumberText(value), event);
  }

  private tokenOf(integer: string, { file, line }: ModelEvent): Token {
    const known = this.tokens.get(integer);
    if (known !== undefined) return known;
    const token = Object.assign(Object.create(this.prototype) as object, { integer });
    this.tokens.set(integer, token);
    this.origins.set(token, { file, line });
    if (this.unobservableUse !== undefined) this.refuse(token, this.unobservableUse);
    return token;
  }

  private refuse(token: Token, use: string): never {
    this.refusal ??= traceError('NUMBER_TOO_LARGE', this.origins.get(token)!, {
      expected: 'an integer below 2^53, or one that the model only copies and tests for equality',
      got: `${token.integer}, and the model ${use}`,
      hint: 'log a smaller number, such as the time since the start of the run, or log a string, which the model can order with BigInt(text)',
    });
    throw this.refusal;
  }
}

interface Token {
  readonly integer: string;
}

const hasRoundedNumber = (value: unknown): boolean =>
  hasFields(value)
    ? Object.values(value).some(hasRoundedNumber)
    : typeof value === 'number' && Math.abs(value) > Number.MAX_SAFE_INTEGER;
