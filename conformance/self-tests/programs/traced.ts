/** Plays one request between two nodes of a program, and collects the lines that they list. */

import { expect } from 'vitest';
import { temporaryFolder } from '../../../src/testing/temporary-folder.js';
import type { NodeOutAnswer } from '../../../src/trace/wire/wire.js';
import { NODES, Probe } from '../hosts/probe.js';

type Answer = NodeOutAnswer & { readonly id?: unknown };

async function play(command: string, value: string, explain: boolean): Promise<Answer[]> {
  const probes = new Map(['n1', 'n2'].map((node) => [node, new Probe(command, temporaryFolder())]));
  const pending: { node: string; [field: string]: unknown }[] = [
    ...probes.keys().map((node) => ({
      command: 'init',
      node,
      nodes: NODES,
      dir: temporaryFolder(),
      seed: 1,
      explain,
    })),
    { command: 'propose', node: 'n1', value },
  ];
  const answers: Answer[] = [];
  try {
    for (const next of pending) {
      const answer = await probes.get(next.node)!.ask(next);
      if (answer.error) throw new Error(answer.error.message);
      answers.push(answer as unknown as Answer);
      if (next.command === 'propose' && value.startsWith('timer'))
        pending.push({ command: 'fire', node: 'n1', timer: answer.timers[0]!.id });
      for (const { to, message } of answer.out)
        pending.push({ command: 'deliver', node: to, from: next.node, message });
    }
  } finally {
    for (const probe of probes.values()) probe.stop();
  }
  return answers;
}

/**
 * Returns each stack as the comments that end its lines in `source`, such as "helper < caller",
 * after any printed text. Also checks that explaining changes nothing else. If `value` begins with
 * "timer", the first timer that the request sets fires.
 */
export async function traceRequest(
  command: string,
  source: string,
  value: string,
): Promise<string[]> {
  const explained = await play(command, value, true);
  expect(explained.map(({ lines: _, ...rest }) => rest)).toEqual(await play(command, value, false));
  const labelOf = (frame: string): string =>
    frame.startsWith('adapter.')
      ? frame
      : (/(?:#|\/\/) ([\w ]+)$/.exec(
          source.split('\n')[Number(frame.split(':')[1]) - 1] ?? '',
        )?.[1] ?? frame);
  return explained
    .flatMap(({ lines = [] }) => lines)
    .map(({ printed, stack }) => (printed ? `${printed}: ` : '') + stack.map(labelOf).join(' < '));
}
