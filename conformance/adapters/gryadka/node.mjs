// Whole nodes of the npm package `gryadka` 1.61.8 (CASPaxos on Redis) behind paxos-drive: on each a Proposer, and an acceptor, which is a
// key in a Redis server (redis.mjs). Their calls of each other are messages, which the kit carries.
// Install: npm ci
// Drive:   paxcheck drive --role cluster -- node node.mjs
//
// A ballot is a tick "eon,id,era" as one integer. Whoever leads goes on without a new prepare: nobody else has a tick between two of its
// own, so a vote promises the next one as well. That is no message of gryadka, so the reported prepares and promises are not declared
// complete. A call that gets no answer fails when its timer fires, as one to a lost Redis does. A crash ends the Proposer. It
// stores nothing, so its successor gets a new id and repeats no ballot. The acceptor is durable, which `adapter.mjs` puts to the test.
import { createRequire } from 'node:module';
import { basename, dirname } from 'node:path';
import { createInterface } from 'node:readline';
import { client, remove, start } from './redis.mjs';

const require = createRequire(import.meta.url);
const { Cache, Proposer } = require('gryadka');
const { Tick } = require('gryadka/src/Tick.js');

const MOST = { id: 1000, era: 1000 };
const ballotOf = ({ eon, id, era }) => (eon * MOST.id + id) * MOST.era + era;
const voteOf = (tick, value) => ({ ballot: ballotOf(tick), value: value ?? null });
const settled = () => new Promise((resolve) => setImmediate(resolve)); // gryadka waits for nothing but its acceptors
const nodes = new Map();
const starts = new Map(); // by key
const calls = new Map(); // by key, so that each run counts from 1 and a restarted node repeats no number

/** What a request makes of the value, and what its client is told, as gryadka wants both. */
const changeOf = ({ does = 'write', value, expected = null }, found) => (now) => {
  found.value = now ?? null;
  if (does === 'read') return [now, null];
  if (does === 'write' || JSON.stringify(found.value) === JSON.stringify(expected)) return [value, null];
  return [now, { append: (more) => ({ core: more }) }];
};

class Node {
  constructor({ node, nodes: all, dir }) {
    this.key = `${basename(dirname(dir))}/${node}`;
    this.firstAcceptor = all[0]; // A request to all acceptors is one event.
    this.pending = new Map();
    this.effects = { out: [], events: [], timers: [] };
    const majority = Math.floor(all.length / 2) + 1;
    const acceptors = all.map((to) => ({ prepare: (_, tick) => this.call(to, { kind: 'prepare', tick: tick.stringify() }), accept: (_, tick, value) => this.call(to, { kind: 'accept', tick: tick.stringify(), value }) }));
    for (const acceptor of acceptors) acceptor.isTransient = false;
    const earlierStarts = starts.get(this.key) ?? 0;
    starts.set(this.key, earlierStarts + 1);
    this.proposer = new Proposer(new Cache(earlierStarts * all.length + all.indexOf(node) + 1), acceptors, { read: majority, write: majority });
  }

  call(to, message) {
    const call = (calls.get(this.key) ?? 0) + 1;
    calls.set(this.key, call);
    if (to === this.firstAcceptor) this.effects.events.push(message.kind === 'prepare' ? { kind: 'prepare', ballot: ballotOf(Tick.parse(message.tick)) } : { kind: 'accept', ...voteOf(Tick.parse(message.tick), message.value) });
    if (message.kind === 'accept') this.last = message;
    this.effects.out.push({ to, message: { ...message, call } });
    this.effects.timers.push({ id: 'no answer', after: 100 });
    return new Promise((resolve) => this.pending.set(call, (msg) => resolve({ acceptor: { isTransient: false }, msg })));
  }

  answered(call, msg) {
    this.pending.get(call)?.(msg);
    this.pending.delete(call);
  }

  async propose({ op, ...request }) {
    const found = {};
    const tell = (event) => this.effects.events.push(event);
    void this.proposer.changeQuery('register', changeOf(request, found), (value) => value).then(({ status }) => {
      const isDone = status === 'OK' || (found.value !== undefined && status === 'NO');
      if (isDone) tell({ kind: 'decided', ...voteOf(Tick.parse(this.last.tick), this.last.value) });
      if (!isDone) tell({ kind: 'unknown', op });
      else tell({ kind: 'returned', op, ...(request.does === 'compare-and-set' && { applied: status === 'OK' }), ...(request.does === 'read' && { value: found.value }) });
    });
  }

  async deliver({ message: { kind, call, tick, value, msg }, from }) {
    if (kind === 'answer') return this.answered(call, msg.tick === undefined ? msg : { ...msg, tick: Tick.parse(msg.tick) });
    const { msg: answer } = await (kind === 'prepare' ? client.prepare(this.key, Tick.parse(tick)) : client.accept(this.key, Tick.parse(tick), value));
    if (answer.isPrepared) this.effects.events.push({ kind: 'promise', ballot: ballotOf(Tick.parse(tick)), votes: answer.tick.isZero() ? [] : [voteOf(answer.tick, answer.value)] });
    if (answer.isOk) this.effects.events.push({ kind: 'accepted', ...voteOf(Tick.parse(tick), value) });
    this.effects.out.push({ to: from, message: { kind: 'answer', call, msg: { ...answer, ...(answer.tick && { tick: answer.tick.stringify() }) } } });
  }

  async fire() {
    for (const call of [...this.pending.keys()]) this.answered(call, { isError: true });
  }

  async done() {
    await settled();
    const { effects } = this;
    this.effects = { out: [], events: [], timers: [] };
    return effects;
  }
}

const answers = {
  hello: () => ({ version: 1, implementation: { name: 'gryadka', version: '1.61.8', language: 'JavaScript' }, roles: ['node'], profiles: ['register'], caps: { cluster: true, crash: true }, complete: ['accept', 'accepted', 'decided'] }),
  async init(command) {
    await start(false);
    nodes.set(command.node, new Node(command));
    return { ok: true };
  },
  crash: ({ node }) => (nodes.delete(node), { ok: true }),
};

for await (const line of createInterface({ input: process.stdin })) {
  const { id, command, node, ...rest } = JSON.parse(line);
  if (command === 'stop') break;
  const known = nodes.get(node);
  if (answers[command]) console.log(JSON.stringify({ id, ...(await answers[command]({ node, ...rest })) }));
  else if (known?.[command] === undefined) console.log(JSON.stringify({ id, unsupported: true }));
  else {
    await known[command](rest);
    console.log(JSON.stringify({ id, ...(await known.done()) }));
  }
}
remove();
process.exit();
