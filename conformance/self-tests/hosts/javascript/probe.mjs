// The probe that ../README.md describes. It uses Node's own clock, sleep and random numbers.

import { setTimeout as sleep } from 'node:timers/promises';
import { serve } from './paxos-cluster/host.mjs';

/**
 * Each kind of step has some of these fields.
 * @typedef {Record<'do' | 'to' | 'name' | 'kind' | 'text' | 'key', string> & {
 *   body: unknown, value: unknown, fields: object, ms: number, slot?: number,
 *   steps: Step[], cleanup: Step[], branches: Step[][], choices: unknown[],
 * }} Step
 */

let count = 0;
const caps = process.argv.includes('isolated') ? { cluster: false } : {};

/** @type {Record<string, string[]> | undefined} */
const nodeRoles = process.argv.includes('roles')
  ? { p1: ['leader'], constructor: ['leader'], 'a-1': ['acceptor'], A_2: ['acceptor', 'learner'] }
  : undefined;

await serve({ name: 'probe', caps, nodeRoles }, (host) => {
  const acceptors = host.nodes.filter((node) => nodeRoles?.[node]?.includes('acceptor'));
  if (acceptors.includes(host.id)) return { onMessage: (from) => host.send(from, acceptors) };

  /** @type {unknown[]} */
  let requestFields = [];
  /** @param {unknown} value */
  const note = (value) => host.send('n3', value);

  /** @type {Record<string, (step: Step) => unknown>} */
  const actions = {
    send: ({ to, body }) => host.send(to, body),
    identify: () => note({ id: host.id, nodes: host.nodes, dir: host.dir }),
    request: () => note(requestFields),
    count: () => note(++count),
    propose: ({ value }) => host.report.propose(value),
    now: () => note(new Date().getTime()),
    random: () => note(Math.random()),
    choose: ({ name, choices }) => note(host.choose(name, choices)),
    setTimer: ({ name, ms, steps }) => host.setTimer(name, ms, () => run(steps)),
    cancelTimer: ({ name }) => host.cancelTimer(name),
    report({ slot }) {
      const entry = slot === undefined ? {} : { slot };
      host.report.prepare(2);
      host.report.promise(2, []);
      host.report.promise(2, [{ ballot: 1, value: 'x', ...entry }]);
      host.report.accept(2, 'x', entry);
      host.report.accepted(2, 'x', entry);
      host.report.decided('x', entry);
    },
    event: ({ kind, fields }) => host.report.event(kind, fields),
    print: ({ text }) => console.log(text),
    fail({ text }) {
      throw new Error(text);
    },
    write: ({ key, value }) => host.disk.write(key, value),
    read: ({ key }) => note([host.disk.read(key)]),
    sync: () => host.disk.sync(),
    mutate({ key }) {
      const list = [1];
      host.disk.write(key, list);
      list[0] = 2;
      /** @type {number[]} */ (host.disk.read(key))[0] = 3;
    },
    sleep: ({ ms }) => sleep(ms),
    call: ({ to, body, ms }) => host.call(to, body, ms).then(note, () => note('timeout')),
    parallel: ({ branches }) => Promise.all(branches.map(run)),
    try: ({ steps, cleanup }) => run(steps).finally(() => run(cleanup)),
  };

  /** @param {unknown} steps */
  async function run(steps) {
    for (const step of /** @type {Step[]} */ (steps)) await actions[step.do]?.(step);
  }

  return {
    onRequest({ value, op, does, expected }) {
      requestFields = [op, does, expected];
      return run(value);
    },
    onCommand(name, target) {
      note([name, target, host.members]);
      return name === 'add';
    },
    onDisplay: () => [host.id, host.disk.read('a')],
    onMessage: (from, body) => note({ from, body }),
    onCall: (from, body) => run(body).then(() => from),
  };
});
