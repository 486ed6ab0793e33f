/** A handwritten schedule with every kind of action, whose texts all hold markup. */

import type { NodeAction, RecordedStep, Schedule } from '../../../schedule/schedule.js';

export const MARKUP = '</script><img src=x onerror=alert(1)>';

const message = { type: 'tell', note: MARKUP, vote: null };
const told = { from: 'n1', to: 'n2', message };
const out = [{ to: 'n2', message }];

const STEPS: readonly (readonly [NodeAction, RecordedStep?])[] = [
  [
    { do: 'propose', node: 'n1', value: 'x' },
    { out, timers: [{ id: 'again', after: 5 }] },
  ],
  [{ do: 'fire', node: 'n1', timer: 'again' }, { out }],
  [{ do: 'duplicate', ...told }],
  [{ do: 'drop', ...told }],
  [{ do: 'partition', groups: [['n1', 'n2'], ['n3']] }],
  [{ do: 'crash', node: 'n1' }],
  [{ do: 'deliver', ...told }, { state: { log: ['x'], note: null } }],
  [{ do: 'heal' }],
  [{ do: 'restart', node: 'n1' }],
  [
    { do: 'deliver', ...told },
    {
      events: [{ number: 1, event: { at: 'n2', kind: 'decided', value: null } }],
      printed: [`got ${MARKUP}`],
      state: { log: ['x', 'x'], note: MARKUP },
    },
  ],
  [{ do: 'quiet', node: 'n1', steps: 9, down: ['n3'] }],
];

/** The form that paxcheck 0.2.0 saves. */
export const GOSSIP_ACTIONS: Schedule = {
  format: 'paxcheck-schedule',
  version: 1,
  nodes: 3,
  seed: 1,
  actions: STEPS.map(([action]) => action),
};

export const GOSSIP: Schedule = {
  ...GOSSIP_ACTIONS,
  implementation: MARKUP,
  start: [{}, { state: { log: [], note: null } }, {}],
  steps: STEPS.map(([, step = {}]) => step),
  failure: {
    rule: 'validity',
    trigger: 'tell',
    verdict: 'unsafe',
    title: 'n2 violates validity',
    sentence: 'Only a proposed value may be decided.',
    expected: '"x"',
    got: 'null',
    step: 9,
    cited: [0],
    explanation: [MARKUP],
  },
};
