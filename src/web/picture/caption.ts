/** Words what a leader knows: the lines of its caption, and their description for screen readers. */

import { showVote } from '../../../model/types.js';
import type { Playback } from '../playback/playback.js';
import { shortValueName } from '../run/config.js';
import { type DrawnVote, drawnBallot, drawnName, drawnVote } from './drawn.js';
import type { HeldPromise, Report } from './promises.js';

export interface PromiseLine {
  readonly name: string;
  readonly reports: readonly (DrawnVote & Pick<Report, 'use'>)[];
  /** What it says besides its reports, or in place of them. */
  readonly note: string;
  readonly isInQuorum: boolean;
  readonly isMistaken: boolean;
}

const MAX_NAME_LENGTH = 5;

function noteOf({ reports, floor, mistaken }: HeldPromise, playback: Playback): string {
  if (mistaken === 'rejection') return 'rejected';
  if (mistaken !== undefined) return `promised ${drawnBallot(mistaken, playback)}`;
  if (floor > 0) return `trimmed to ${floor}`;
  return reports.length === 0 ? 'no vote' : '';
}

export function lineOf(promise: HeldPromise, playback: Playback): PromiseLine {
  const peers = playback.lanes.filter(({ role }) => role === 'acceptor').map(({ id }) => id);
  return {
    name: drawnName(peers[promise.acceptor]!, peers, MAX_NAME_LENGTH),
    reports: promise.reports.map((report) => ({ ...drawnVote(report, playback), use: report.use })),
    note: noteOf(promise, playback),
    isInQuorum: promise.isInQuorum,
    isMistaken: promise.mistaken !== undefined,
  };
}

export function describePromises(promises: readonly HeldPromise[], { names }: Playback): string[] {
  const describeReport = (report: Report): string =>
    `${shortValueName(report, names)} in ballot ${names.ballot(report.ballot)}` +
    (report.use ? ` (${report.use})` : '');
  const describe = ({ acceptor, reports, floor, mistaken }: HeldPromise): string => {
    const name = names.acceptor(acceptor);
    if (mistaken === 'rejection') return `${name} rejected but is counted`;
    const promised = mistaken === undefined ? '' : ` ballot ${names.ballot(mistaken)}`;
    const trimmed = floor > 0 ? [`slots trimmed up to ${floor}`] : [];
    const reported = [...trimmed, ...reports.map(describeReport)].join(' and ') || showVote(null);
    return `${name} promised${promised} and reported ${reported}`;
  };
  const quorum = promises.filter(({ isInQuorum }) => isInQuorum);
  const members = quorum.map(({ acceptor }) => names.acceptor(acceptor)).join(' and ');
  return [...promises.map(describe), ...(quorum.length > 0 ? [`quorum: ${members}`] : [])];
}
