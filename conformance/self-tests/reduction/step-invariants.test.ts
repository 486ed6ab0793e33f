import { readFileSync } from 'node:fs';
import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import multiPaxos from '../../../docs/examples/multi-paxos.js';
import paxosVariant from '../../../docs/examples/paxos-variant.js';
import { nodeProtocol } from '../../../model/nodes/node-protocol.js';
import { literalOf } from '../../../model/nodes/text.js';
import type { NodeNetwork } from '../../../model/nodes/types.js';
import { exploreProtocol } from '../../../src/engine/general/protocol.js';
import { phasedModel } from '../../../src/engine/testing/phased-node-model.js';
import { CONSUMING_NETWORKS, diceFor } from '../../../src/engine/testing/random-node-model.js';
import { sampleSize } from '../../../src/testing/sample.js';
import { compareSearches } from './compare-searches.js';

const NETWORKS: readonly NodeNetwork[] = ['persistent', ...CONSUMING_NETWORKS];

/** Forbids random changes of phase. Some also read an inbox or the action, or forbid waiting. */
function withStepInvariant(seed: number, network: NodeNetwork) {
  const model = phasedModel(seed, network);
  const style = diceFor(seed, 'style')(6);
  const invariant: (typeof model.properties)[number] = {
    name: 'Step',
    kind: 'step',
    holds: ({ nodes }, step) =>
      Object.entries(nodes.a).every(([name, { phase }]) => {
        const nextPhase = step.next.nodes.a[name]!.phase;
        if (phase === nextPhase && (style > 1 || phase === 0)) return true;
        const kind = style === 0 && step.action.kind;
        const inboxLength = style === 2 && step.next.inboxes[name]!.length;
        return diceFor(seed, phase, nextPhase, kind, inboxLength)(4) > 0;
      }),
  };
  return { ...model, properties: [...model.properties.slice(0, 2), invariant] };
}

it('a reduced search agrees with the full one on random step invariants', { tags: 'long' }, () => {
  const seedCount = sampleSize(60, 900);
  const situations = Array.from({ length: seedCount }, (_, seed) =>
    compareSearches(
      withStepInvariant,
      seed + 1,
      seed % 2 === 0 ? 'persistent' : NETWORKS[seed % NETWORKS.length]!,
    ),
  ).flat();
  expect(situations).toEqual(expect.arrayContaining(['Step true', 'Step false', 'repeated pass']));
});

/** The only step after the first delivers a message that is always ignored. */
const unheard = nodeProtocol<{ nodes: boolean }, string>({
  network: {},
  nodes: {
    nodes: {
      names: ['n'],
      initial: false,
      steps: { call: (isDone) => (isDone ? [] : { state: true, send: { to: 'n', message: 'x' } }) },
      receive: () => undefined,
    },
  },
  properties: [],
});

type Holds = Extract<(typeof unheard.properties)[number], { kind: 'step' }>['holds'];

it.each<[string, Holds]>([
  ['reads the action', (_, { action }) => action.kind !== 'receive'],
  ['reads the action', (s, step) => !s.nodes.nodes.n || step.action.kind !== 'receive'],
  ['fails on a step that changes nothing', (s, { next }) => s.nodes.nodes.n !== next.nodes.nodes.n],
])('is off for a step invariant that %s', (reason, holds) => {
  const properties = [{ name: 'Step', kind: 'step', holds }] as const;
  expect(exploreProtocol({ ...unheard, properties }, { reduce: true })).toMatchObject({
    verdict: 'unsafe',
    reduction: { applied: false, reason: expect.stringContaining(`Step ${reason}`) },
  });
});

it('keeps the inbox that a step invariant reads', () => {
  const holds: Holds = (s, { next }) => next.inboxes.n!.length >= s.inboxes.n!.length;
  const properties = [{ name: 'Step', kind: 'step', holds }] as const;
  expect(exploreProtocol({ ...unheard, properties }, { reduce: true })).toMatchObject({
    verdict: 'unsafe',
    reduction: { applied: true, wholeInboxes: ['n'] },
  });
});

it('needs no further state for Multi-Paxos', { tags: 'long' }, () => {
  const model = multiPaxos({ ballots: 2 });
  const invariant: (typeof model.properties)[number] = {
    name: 'OneNodeChanges',
    kind: 'step',
    holds: ({ nodes }, { next }) =>
      Object.entries(nodes.servers).filter(
        ([name, local]) => literalOf(local) !== literalOf(next.nodes.servers[name]),
      ).length < 2,
  };
  const properties = [...model.properties, invariant];
  expect(exploreProtocol({ ...model, properties }, { reduce: true })).toMatchObject({
    verdict: 'conforms',
    distinct: exploreProtocol(model, { reduce: true }).distinct,
  });
});

/** Runs the JavaScript under a heading of the guide, and then `ending`. */
function runGuide(heading: string, globals: object, ending = ''): unknown {
  const guide = readFileSync(
    new URL('../../../docs/guides/custom-models.md', import.meta.url),
    'utf8',
  );
  return runInNewContext(
    /```js\n([^]*?)```/.exec(guide.split(`## ${heading}`)[1]!)![1]! + ending,
    globals,
  );
}

it.each([
  [true, 'conforms'],
  [false, 'unsafe'],
])(
  "the guide's refinement, with syncPromises=%s, is %s",
  { tags: 'long' },
  (syncPromises, verdict) => {
    const chosenValues = (inbox: { message: { vote: { value: string } } }[]) => {
      const texts = inbox.map(({ message }) => literalOf(message));
      const chosen = inbox.filter((_, index) => texts.indexOf(texts[index]!) < index);
      return new Set(chosen.map(({ message }) => message.vote.value));
    };
    const property = runGuide('Step invariants', { chosenValues }, 'refinesConsensus') as never;
    expect(
      exploreProtocol(
        { ...paxosVariant({ syncPromises }), properties: [property] },
        { reduce: true },
      ),
    ).toMatchObject({ verdict, reduction: { applied: true } });
  },
);

it("the guide's script steps through a model", () => {
  expect(runGuide('Step through', { paxosVariant, console: { log: String } })).toBe('2');
});
