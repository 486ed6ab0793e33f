/**
 * Recognises, as events arrive, that a failed request may have taken effect. Requests often fail in
 * a correct run, so a failure alone must not trigger a full analysis.
 */

import { ballotOrder } from '../../../trace/wire/ballots.js';
import { canonicalJson } from '../../../trace/wire/values.js';
import type { TraceHeader } from '../../../trace/wire/wire.js';
import { RequestTable } from '../../clients/requests.js';
import type { Detector } from '../single-decree-monitor.js';

interface RequestedValue {
  readonly failedAttempts: Set<number>;
  /** The number of attempts that had begun at the value's first vote or decision. */
  attemptsAtVote?: number;
}

function lacksValidAttempt({ failedAttempts, attemptsAtVote }: RequestedValue): boolean {
  if (attemptsAtVote === undefined) return false;
  for (let attempt = 1; attempt <= attemptsAtVote; attempt++)
    if (!failedAttempts.has(attempt)) return false;
  return true;
}

/** Detects a value that got a vote although all of its earlier attempts are reported as failed. */
export function createFailedEffectDetector(header: TraceHeader): Detector {
  const { key: ballotKeyOf } = ballotOrder(header);
  const requests = new RequestTable(header, true, Infinity, undefined);
  const values = new Map<string, RequestedValue>();
  const valuesByBallot = new Map<string, string>();
  if (header.initial !== undefined) requests.countValue(canonicalJson(header.initial));
  return (event, line) => {
    switch (event.kind) {
      case 'propose': {
        const key = canonicalJson(event.value);
        requests.propose(event, line, key, 0);
        if (event.does !== 'read' && !values.has(key))
          values.set(key, { failedAttempts: new Set() });
        return false;
      }
      case 'returned':
      case 'unknown':
      case 'failed': {
        const request = requests.requestOf(event);
        const attempt = requests.close(event, request);
        const value = request && values.get(request.valueKey);
        if (event.kind !== 'failed' || attempt === undefined || value === undefined) return false;
        value.failedAttempts.add(attempt.ofValue);
        return lacksValidAttempt(value);
      }
      case 'crash':
      case 'restart':
      case 'lost':
        requests.forgetLatest(event.at);
        return false;
      case 'accept':
        if (event.value !== undefined)
          valuesByBallot.set(ballotKeyOf(event.ballot), canonicalJson(event.value));
        return false;
      case 'accepted':
      case 'chosen':
      case 'decided': {
        const key =
          event.value === undefined && event.ballot !== undefined
            ? (valuesByBallot.get(ballotKeyOf(event.ballot)) ?? '')
            : canonicalJson(event.value);
        const value = values.get(key);
        if (value === undefined) return false;
        value.attemptsAtVote ??= requests.attemptsOfValue(key);
        return lacksValidAttempt(value);
      }
      default:
        return false;
    }
  };
}
