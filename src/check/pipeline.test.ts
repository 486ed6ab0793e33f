import { describe, expect, it } from 'vitest';
import { buildHeader, buildNodeTraces, buildTrace, colocated } from '../testing/traces.js';
import type { MapProvenance } from '../trace/provenance.js';
import type { TraceHeader } from '../trace/wire/wire.js';
import {
  type CheckOptions,
  type CheckResult,
  checkNodeLogs,
  checkNodeTraces,
  checkTrace,
  toNodeLogs,
  TraceCheck,
} from './pipeline.js';
import { checkProfileOf } from './profiles/profiles.js';

const PROVENANCE: MapProvenance = {
  map: 'map',
  files: [],
  hasInferredMembers: false,
  isLossy: false,
  limits: [],
  neverLogged: [],
  unreadable: [],
  unknownAcceptors: ['l1', 'l2'],
};

/** A majority is two nodes without l1 and l2, and three with them. */
const headerOf = (profile: TraceHeader['profile']): TraceHeader =>
  Object.assign(buildHeader({ profile, nodes: colocated(['n1', 'n2', 'n3', 'l1', 'l2']) }), {
    'x-log': PROVENANCE,
  });

const PROPOSED = 'n1,n2,n3 promise 1; n1 accept 1 x';
const TWO_VOTES = `${PROPOSED}; n1,n2 accepted 1 x; n1 decided x`;

const logsOf = (profile: TraceHeader['profile'], script: string) =>
  toNodeLogs(buildNodeTraces(headerOf(profile), script));

type Check = (script: string, options?: CheckOptions) => CheckResult | Promise<CheckResult>;

describe.each<[string, Check]>([
  [
    'in total order',
    (script, options) => checkTrace(buildTrace(headerOf('multi'), script), 'harness', options),
  ],
  [
    'in per-node traces',
    (script, options) =>
      checkNodeTraces(buildNodeTraces(headerOf('synod'), script), 'harness', options),
  ],
  [
    'in log files that are joined in memory',
    (script, options) => checkNodeLogs(logsOf('synod', script), 'harness', options),
  ],
  [
    'in streamed log files',
    (script, options) => checkNodeLogs(logsOf('multi', script), 'harness', options),
  ],
])('a run with unknown acceptors, %s,', (_, check) => {
  it('is inconclusive if a decision has a quorum only without them', async () => {
    const { verdict, evidence } = await check(TWO_VOTES);
    expect(verdict).toBe('inconclusive');
    expect(evidence?.gaps[0]).toMatchObject({
      kind: 'unknown-acceptors',
      ifAcceptors: 'unsafe',
      otherwise: 'conforms',
    });
  });

  it('is unsafe if it has none either way, and one search for each reading shows the harm', async () => {
    const oneVote = `${PROPOSED}; n1 accepted 1 x; n1 decided x`;
    expect((await check(oneVote, { explorations: { left: 1 } })).verdict).toBe('unsafe');
  });
});

describe('the reading without unknown acceptors', () => {
  it('does not hide a violation of the other from a live check', () => {
    const header = headerOf('multi');
    const check = new TraceCheck(checkProfileOf(header), header, 'harness', {}, { isLive: true });
    const { events } = buildTrace(header, TWO_VOTES);
    const suspects = events.filter(({ event, line }) => check.push(event, line));
    expect(suspects.map(({ event }) => event.kind)).toEqual(['decided']);
  });

  it('asks for a replay of the events if only the other reading needs one', () => {
    const { events, ...traceInfo } = buildTrace(headerOf('multi'), TWO_VOTES);
    const check = new TraceCheck(checkProfileOf(traceInfo.header), traceInfo.header, 'harness');
    for (const { event, line } of events) check.push(event, line);
    const { replay, finish } = check.diagnose(traceInfo);
    for (const { event, line } of events) replay!(event, line);
    expect(finish().evidence?.gaps[0]).toMatchObject({ ifAcceptors: 'unsafe' });
  });

  it.each(['synod', 'multi'] as const)('is not exported (%s)', async (profile) => {
    const acceptorCounts: number[] = [];
    await checkNodeLogs(
      logsOf(profile, TWO_VOTES),
      'harness',
      {},
      {
        begin: ({ nodes }) =>
          void acceptorCounts.push(nodes.filter(({ roles }) => roles.includes('acceptor')).length),
        event: () => undefined,
      },
    );
    expect(new Set(acceptorCounts)).toEqual(new Set([5]));
  });
});
