import { expect, it } from 'vitest';
import { SERVICE_MUTANTS } from '../../model/replica/service-mutants.js';
import { service } from '../../model/replica/service.js';
import { randomBelow, randomSequence } from '../base/random.js';
import { exploreProtocol } from '../engine/general/protocol.js';
import { type CheckResult, checkAll, readTraces } from '../index.js';
import { serviceTrace } from './from-service-run.js';

async function checkLines(lines: readonly object[]): Promise<CheckResult> {
  const text = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
  const traces = [];
  for await (const trace of readTraces(text, 'run.ndjson')) traces.push(trace);
  return (await checkAll(traces))[0]!;
}

it.each(SERVICE_MUTANTS)(
  "check rejects $id's counterexample [$rule]",
  { tags: 'long' },
  async ({ parts, rule }) => {
    const protocol = service({ nodes: 2, slots: 2, requests: 2 }, parts);
    const { run } = exploreProtocol(protocol).properties.find(({ holds }) => holds === false)!;
    const { verdict, findings } = await checkLines(
      serviceTrace(protocol.initial, run!.transitions),
    );
    expect(verdict).toBe('unsafe');
    expect(findings.filter(({ line }) => line === findings[0]!.line)).toContainEqual(
      expect.objectContaining({ rule }),
    );
  },
);

it.each(Array.from({ length: 30 }, (_, seed) => seed))(
  'check accepts a random run of the correct model (2 nodes, 5 slots, 4 requests, seed %i)',
  { tags: 'long' },
  async (seed) => {
    const protocol = service({ nodes: 2, slots: 5, requests: 4 });
    const random = randomSequence(seed);
    const steps = [];
    for (let state = protocol.initial; steps.length < 60;) {
      const enabled = protocol.next(state);
      const step = enabled[randomBelow(random, enabled.length)]!;
      steps.push(step);
      state = step.next;
    }
    expect(await checkLines(serviceTrace(protocol.initial, steps))).toMatchObject({
      verdict: 'conforms',
      findings: [],
    });
  },
);
