/** What is said of a log that somebody else has written: where the log may be what is wrong, no node is called broken. */
import type { Trace } from '../trace/trace.js';
import { inOwnOrder } from './clocks.js';
import { check } from './check.js';
import { areSizes } from './decision/by-size.js';
import { changesKnowingly } from './profiles/register/register.js';
import { isSerious } from './rules/finding.js';
import type { CheckResult } from './analysis/result.js';
import { missedBy } from './rules/unlogged.js';

/** All that is wrong is in slots that began before the log did, as far as anybody can tell; and most slots did not. */
function hasOnlyBegun({
  begun,
  since = 0,
  slots = new Map<number, Trace>(),
  unexplained,
}: CheckResult): boolean {
  if (begun?.verdict !== 'conforms' || begun.log!.slots <= begun.log!.begunBefore!) return false;
  const before = new Set(
    [...slots].flatMap(([slot, { events }]) =>
      slot < since ? events.map(({ line }) => line) : [],
    ),
  );
  return [...unexplained.keys()].every((line) => before.has(line));
}

/** These rules are about a value that stays. */
const OF_ONE_VALUE: ReadonlySet<string> = new Set([
  'agreement',
  'accept-takes-highest-vote',
  'decision-stable',
]);

/** What is wrong is only that the value changed, by somebody who knew what it was, or again and again. */
function isChanging({ trace, verdict, findings }: CheckResult): boolean {
  if (
    verdict !== 'unsafe' ||
    trace.header.profile !== 'synod' ||
    !findings.filter(isSerious).every(({ rule }) => OF_ONE_VALUE.has(rule))
  )
    return false;
  return (
    changesKnowingly(trace.events) &&
    check({ ...trace, header: { ...trace.header, profile: 'register' } }).verdict === 'conforms'
  );
}

/**
 * The result, if the log is to be believed. If all that is wrong is that lines of some kinds are missing, nobody knows whether they did not happen, or were
 * not logged, unless the user says that all was (`isWhole`); if the order of its lines contradicts itself, it is judged in another one.
 */
export function believed(result: CheckResult, isWhole = false): CheckResult {
  const { findings, since } = result;
  const unlogged = isWhole ? [] : result.unlogged;
  if (hasOnlyBegun(result)) return result.begun!;
  if (isChanging(result))
    return {
      ...result,
      verdict: 'inconclusive',
      findings: findings.filter(({ severity }) => severity === 'warning'),
      first: undefined,
      consequence: undefined,
      changes: true,
    };
  if (result.verdict === 'conforms')
    return (result.bySize ?? areSizes(result.trace.events)) ? { ...result, bySize: true } : result;
  const missed = missedBy(findings, unlogged);
  const ordered = missed !== null || since !== undefined ? undefined : inOwnOrder(result);
  if (ordered !== undefined)
    return ordered.verdict === 'conforms' ? believed(ordered, isWhole) : ordered;
  if (missed === null && since === undefined) return result;
  const doubtful: CheckResult = {
    ...result,
    verdict: 'inconclusive',
    findings: findings.filter(({ severity }) => severity === 'warning'),
    consequence: undefined,
  };
  return missed === null ? doubtful : { ...doubtful, first: undefined, missed };
}
