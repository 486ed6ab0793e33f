/**
 * Lists the messages between leaders and acceptors at one step of a trace. A request is in flight
 * until a step answers it. No event records the receipt of a reply, so a reply arrives at once.
 */

import type { Names } from '../../../model/types.js';
import type { Playback, PlaybackRow } from '../playback/playback.js';
import { shortValueName } from '../run/config.js';
import type { SceneMessage } from './scene.js';

/** A trace does not record losses, so a request older than this many steps counts as lost. */
const MAX_FLIGHT_STEPS = 200;
const MAX_REQUESTS_PER_ACCEPTOR = 8;

export const sendsRequest = ({ shape, ballot }: PlaybackRow): boolean =>
  (shape === 'prepare' || shape === 'accept') && ballot !== null;

const requestText = (ballot: number, value: number | null, names: Names): string =>
  value === null
    ? `prepare(${names.ballot(ballot)})`
    : `accept(${names.ballot(ballot)}, ${shortValueName({ ballot, value }, names)})`;

function requestsTo(playback: Playback, cursor: number, lane: number): SceneMessage[] {
  const { rows, lanes, names } = playback;
  const requestOf = (row: PlaybackRow, status: SceneMessage['status']): SceneMessage => ({
    from: lanes[row.laneIndex]!.id,
    to: lanes[lane]!.id,
    text: requestText(row.ballot!, row.value, names),
    status,
  });
  const requests = new Map<string, SceneMessage>();
  for (let step = Math.max(0, cursor - MAX_FLIGHT_STEPS); step < cursor; step++) {
    const row = rows[step]!;
    const sendingRow = sendsRequest(row)
      ? row
      : row.causeStepIndexes.map((cause) => rows[cause]!).find(sendsRequest);
    if (sendingRow === undefined || (sendingRow !== row && row.laneIndex !== lane)) continue;
    const request = requestOf(sendingRow, sendingRow === row ? 'in flight' : 'delivered');
    const key = `${sendingRow.ballot} ${sendingRow.value}`;
    if (sendingRow === row || step === cursor - 1) requests.set(key, request);
    else requests.delete(key);
  }
  const all = [...requests.values()];
  const firstShown = all.length - MAX_REQUESTS_PER_ACCEPTOR;
  return all.filter(({ status }, index) => index >= firstShown || status !== 'in flight');
}

export const requestsAt = (playback: Playback, cursor: number): SceneMessage[] =>
  [...playback.lanes.keys()]
    .filter((lane) => playback.lanes[lane]!.role === 'acceptor')
    .flatMap((lane) => requestsTo(playback, cursor, lane));

/** Returns the reply that the current step sends to a leader, if any. */
export function repliesAt({ rows, lanes }: Playback, cursor: number): SceneMessage[] {
  const row = rows[cursor - 1];
  const reply = row?.reply;
  const request =
    reply && rows.find((other) => sendsRequest(other) && other.ballot === reply.ballot);
  if (request === undefined) return [];
  const [from, to] = [lanes[row!.laneIndex]!.id, lanes[request.laneIndex]!.id];
  return [{ from, to, text: reply!.text, status: 'delivered' }];
}
