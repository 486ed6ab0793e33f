import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { modelLeader } from '../../conformance/subjects/model-leader.js';
import { relayOf } from './adapter/process-group.js';
import {
  type AcceptorModule,
  type AnyReport,
  type ClusterModule,
  type NodeModule,
  describeAnyReport,
  driveClusterModule,
  driveModule,
  driveRoleModule,
} from './drive.js';
import { type SubjectHello, Terms } from './terms.js';

/** An acceptor without a disk. It votes only in ballots at least `margin` above its promise. */
const acceptorWith = (margin: number): AcceptorModule => ({
  createAcceptor() {
    let promised = 0;
    let votes: { ballot: number; value: unknown }[] = [];
    return {
      deliver(message) {
        const ballot = message.ballot as number;
        if (ballot < promised + (message.kind === 'prepare' ? 1 : margin)) return undefined;
        promised = ballot;
        if (message.kind === 'prepare') return { kind: 'promise', ballot, votes };
        votes = [{ ballot, value: message.value }];
        return { kind: 'accepted', ballot, value: message.value };
      },
    };
  },
});

const silentNode = () => ({ propose: () => undefined, deliver: () => undefined });
const threeRoles: AcceptorModule & NodeModule & ClusterModule = {
  ...acceptorWith(0),
  createLearner: silentNode,
  createNode: silentNode,
};
const BOUNDS = { ballots: 2, length: 2 };

describe('the report on a module', { tags: 'long' }, () => {
  test.each<[string, string[], () => Promise<AnyReport>]>([
    ['acceptor', ['learner', 'cluster'], () => driveModule(threeRoles, 'm', BOUNDS)],
    [
      'learner',
      ['acceptor', 'cluster'],
      () => driveRoleModule('learner', threeRoles, 'm', { length: 1 }),
    ],
    [
      'cluster',
      ['acceptor', 'learner'],
      () => driveClusterModule(threeRoles, 'm', { runs: 1, schedules: 1 }),
    ],
  ])('for its %s speaks of exports, and lists %j as untested', async (_, otherRoles, drive) => {
    const report = await drive();
    const text = describeAnyReport(report, { verbose: true, invocation: null }).join('\n');
    expect(text).not.toMatch(/hello|adapter|caps\./);
    expect(text).toContain('export capabilities with crash: true');
    expect(report.notChecked.join().match(/(?<=--role )\w+/g)).toEqual(otherRoles);
  });

  test('names the role that passed, and its advice on restarts finds the bug', async () => {
    const { verdict, summary } = await driveModule(acceptorWith(0), 'm', BOUNDS);
    expect([verdict, summary]).toEqual(['conforms', expect.stringMatching(/^the acceptor /)]);
    const advised = { ...acceptorWith(0), capabilities: { crash: true } };
    expect((await driveModule(advised, 'm', BOUNDS)).verdict).toBe('unsafe');
  });

  test('asks only for the limits that are not declared', async () => {
    const listUntested = async (limits: Partial<AcceptorModule>): Promise<string> =>
      (await driveModule({ ...acceptorWith(0), ...limits }, 'm', BOUNDS)).notChecked.join();
    expect(await listUntested({})).toMatch(/export ballots.*export values/);
    expect(
      await listUntested({ ballots: { kind: 'integer', max: 99 }, values: { kind: 'word' } }),
    ).not.toMatch(/export (ballots|values)/);
  });

  test.each<[string, AcceptorModule, string]>([
    ['no node', acceptorWith(0), 'paxcheck init --template cluster'],
    ['a node', threeRoles, '--role cluster'],
  ])('with %s says how to test a cluster after a pass', async (_, module, advice) => {
    expect((await driveModule(module, 'm', BOUNDS)).next.at(-1)).toContain(advice);
  });

  test('does not speak of two values if all leaders invent the same one', async () => {
    const { createLeader, ...leaderModule } = modelLeader();
    const inventor: NodeModule = {
      ...leaderModule,
      async createLeader(init) {
        const leader = await createLeader!(init);
        return {
          propose: () => leader.propose('invented'),
          deliver: (message, from) => leader.deliver(message, from),
          fire: (timer) => leader.fire!(timer),
        };
      },
    };
    const report = await driveRoleModule('leader', inventor, 'm', { length: 1 });
    expect([report.verdict, report.consequence?.property]).toEqual(['unsafe', 'Validity']);
    expect(describeAnyReport(report, {}).join()).not.toMatch(/two values|disagreement/);
  });

  test('leads with a violation whose impact is unknown, and then names the limit', async () => {
    const hastyLearner: NodeModule = {
      createLearner: () => ({
        deliver: (message) =>
          message.kind === 'accepted' ? { kind: 'decided', value: message.value } : undefined,
      }),
    };
    const driveWith = (maxStates: number) =>
      driveRoleModule('learner', hastyLearner, 'm', { length: 1, maxStates });
    const { verdict, summary, next } = await driveWith(1);
    expect(verdict).toBe('inconclusive');
    expect(summary).toMatch(
      /violates decision-has-quorum with \d acceptors; its impact is unknown/,
    );
    expect(next.join()).toContain('raise --max-states');
    expect((await driveWith(100_000)).verdict).toBe('unsafe');
  });

  test('says that no value can be chosen if the acceptor refuses the promised ballot', async () => {
    const report = await driveModule(acceptorWith(1), 'm', BOUNDS);
    const { verdict, summary } = report;
    expect([verdict, summary]).toEqual(['deviates', expect.stringContaining('can never choose')]);
    expect(describeAnyReport(report, {})[0]).toMatch(/^STUCK/);
  });
});

test.each([
  ['ssh host node', { restart: true }, 'behind ssh'],
  ['sudo /usr/bin/docker run -i node', { restart: true }, 'behind docker'],
  ['ssh host node', { restart: true, crash: true }, undefined],
  ['ssh host node', {}, undefined],
  ['./node --store docker', { restart: true }, undefined],
])('the kills of "%s" with the caps %j are untested: %s', (command, caps, text) => {
  const relay = relayOf(command.split(' '));
  const hello = { id: 1, version: 1, implementation: { name: 'a' }, caps };
  expect(
    new Terms({ ...hello, roles: ['acceptor'], ...(relay && { relay }) }).listUntestedKills(),
  ).toEqual(text === undefined ? [] : [expect.stringContaining(text)]);
});

test('an adapter is told what to declare, and which of its roles were not tested', () => {
  const terms = new Terms({
    id: 1,
    version: 1,
    implementation: { name: 'a' },
    roles: ['leader', 'node'],
  });
  expect(terms.declare('noop', '0')).toBe('declare "noop": 0 in the answer to hello');
  expect(terms.untestedRestarts).toContain('caps.restart');
  expect(terms.listUntestedRoles('leader')).toEqual([expect.stringContaining('--role cluster')]);
});

const readGuide = (name: string): string =>
  readFileSync(new URL(`../../docs/guides/${name}.md`, import.meta.url), 'utf8');

const termsOf = (fields: Partial<SubjectHello>): Terms =>
  new Terms({ id: 1, version: 1, implementation: { name: 'a' }, roles: ['node'], ...fields });

test.each([
  ['node', 'init.memory', 'fault-injection'],
  ['acceptor', 'init.dir', 'javascript'],
] as const)('the module of one %s is told to keep its state in %s', (role, place, guide) => {
  const terms = termsOf({ roles: [role], exportedRoles: [] });
  expect(terms.untestedRestarts.match(/init\.\w+/g)).toEqual([place]);
  expect(readGuide(guide)).toContain(place);
});

test.each([
  ['Python', 'Python'],
  ['Go', 'Go'],
  ['Java', 'Java'],
  ['JavaScript', 'Node'],
])('a program in %s is advised as its section of the guide spells it', (language, title) => {
  const terms = termsOf({ implementation: { name: 'a', language }, caps: { sockets: true } });
  const section = readGuide('programs')
    .split(/^## /m)
    .find((text) => text.startsWith(`A ${title} program`));
  const spelling = terms.ruleOut('powerFailures');
  expect(section).toContain(spelling);
  expect(section).toContain(terms.restartOptions.never);
  expect(terms.setCapability('powerFailures', false)).toContain(spelling);
});

test.each([
  ['Python', '"caps": {"crash": True}'],
  ['Go', 'Caps: Fields{"crash": true}'],
  ['Java', '"caps", Map.of("crash", true)'],
  ['rust', '"caps": {"crash": true}'],
])('the user of the %s host is told to declare %s', (language, spelling) => {
  const terms = termsOf({ implementation: { name: 'a', language }, hostVersion: 9 });
  expect(terms.untestedRestarts).toBe(`restarts (declare ${spelling} in the options of serve)`);
});
