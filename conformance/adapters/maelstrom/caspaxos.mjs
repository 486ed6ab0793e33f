// A CASPaxos key-value store for Maelstrom's `lin-kv` workload. Each key is a separate register,
// and each node is both a leader (proposer) and an acceptor. State is kept only in memory, so the
// node tolerates every network fault, but not a restart.
//
//   node caspaxos.mjs [--bug NAME] [--trace]
import process from 'node:process';
import { createInterface } from 'node:readline';
import { clearTimeout, setTimeout } from 'node:timers';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual, parseArgs } from 'node:util';

/**
 * @typedef {[counter: number, owner: string]} Ballot
 * @typedef {{ ballot: Ballot, value: unknown }} Vote The value of an absent key is null.
 * @typedef {object} Register One node's state for one key.
 * @property {Ballot} [promised]
 * @property {Vote} [vote]
 * @property {number} highestCounter The highest ballot counter that this node has seen.
 * @property {Promise<void>} queue Resolves when the node has answered all requests for the key.
 *
 * @typedef {{ type: 'read', key: unknown }
 *   | { type: 'write', key: unknown, value: unknown }
 *   | { type: 'cas', key: unknown, from: unknown, to: unknown }} ClientRequest
 * @typedef {{ type: 'init_ok' | 'write_ok' | 'cas_ok' }
 *   | { type: 'read_ok', value: unknown }
 *   | { type: 'error', code: number, text: string }} ClientReply
 * @typedef {{ type: 'prepare', key: unknown, ballot: Ballot }
 *   | { type: 'accept', key: unknown, ballot: Ballot, value: unknown }} LeaderRequest
 * @typedef {{ type: 'promise' | 'accepted', vote?: Vote | undefined }
 *   | { type: 'nack', promised: Ballot }} AcceptorReply
 * @typedef {{ type: 'init', node_id: string, node_ids: string[] }} Init
 * @typedef {Init | ClientRequest | LeaderRequest | AcceptorReply} Body
 * @typedef {{ src: string, body: Body & { msg_id: number, in_reply_to: number } }} Message
 */

/** Each bug changes one decision. Search for its name to find the place. */
const BUGS = ['local-read', 'timeout-fails', 'ignore-highest-vote', 'late-accept'];

/** Maelstrom's error codes. All but `timeout` and `crash` promise that the request had no effect. */
const ERROR_CODES = {
  timeout: 0,
  notSupported: 10,
  temporarilyUnavailable: 11,
  crash: 13,
  keyDoesNotExist: 20,
  preconditionFailed: 22,
};

const REQUEST_TIMEOUT_MS = 500;
const MAX_BACKOFF_MS = 20;

const { values: options } = parseArgs({
  options: { bug: { type: 'string' }, trace: { type: 'boolean' } },
});
if (options.bug !== undefined && !BUGS.includes(options.bug)) {
  process.stderr.write(`Unknown bug "${options.bug}". Choose one of: ${BUGS.join(', ')}.\n`);
  process.exit(2);
}

let nodeId = '';
/** @type {string[]} */
let nodeIds = [];
/** @type {Map<string, Register>} */
const registers = new Map();

/** @param {unknown} key */
function registerOf(key) {
  const name = JSON.stringify(key);
  const register = registers.get(name) ?? { highestCounter: 0, queue: Promise.resolve() };
  registers.set(name, register);
  return register;
}

/** @type {(a: Ballot, b: Ballot) => number} */
const compareBallots = (a, b) => a[0] - b[0] || nodeIds.indexOf(a[1]) - nodeIds.indexOf(b[1]);

// Output

/** @type {(dest: string, body: object) => void} */
function send(dest, body) {
  process.stdout.write(`${JSON.stringify({ src: nodeId, dest, body })}\n`);
}

/** @type {(request: Message, body: ClientReply | AcceptorReply) => void} */
function reply(request, body) {
  send(request.src, { ...body, in_reply_to: request.body.msg_id });
}

/** @type {(code: number, text: string) => ClientReply} */
const errorReply = (code, text) => ({ type: 'error', code, text });

function traceHeader() {
  if (options.trace !== true) return;
  const header = {
    format: 'paxos-trace',
    version: '1.6',
    profile: 'register',
    nodes: nodeIds.map((id) => ({ id, roles: ['acceptor', 'leader'] })),
    quorums: { kind: 'majority' },
    ballots: { kind: 'pair' },
    order: 'per-node',
    complete: ['prepare', 'promise', 'accept', 'accepted', 'chosen'],
    durable: 'none',
    since: 0,
    source: { implementation: 'caspaxos.mjs' },
  };
  process.stderr.write(`${JSON.stringify(header)}\n`);
}

/**
 * Writes a paxos-trace event. Call it before sending the event's message, so that a node that is
 * killed has logged every step that other nodes have seen.
 * @type {(key: unknown, kind: string, fields: object) => void}
 */
function traceEvent(key, kind, fields) {
  if (options.trace !== true) return;
  process.stderr.write(`${JSON.stringify({ at: nodeId, kind, ...fields, 'x-key': key })}\n`);
}

// Acceptor

/** @type {(request: LeaderRequest) => AcceptorReply} */
function answerLeader(request) {
  const { key, ballot } = request;
  const register = registerOf(key);
  register.highestCounter = Math.max(register.highestCounter, ballot[0]);

  // This bug stores the value before it checks the ballot, so a late message erases a newer vote.
  if (options.bug === 'late-accept' && request.type === 'accept')
    register.vote = { ballot, value: request.value };

  if (register.promised !== undefined && compareBallots(ballot, register.promised) < 0)
    return { type: 'nack', promised: register.promised };
  register.promised = ballot;

  if (request.type === 'prepare') {
    const { vote } = register;
    traceEvent(key, 'promise', { ballot, votes: vote === undefined ? [] : [vote] });
    return { type: 'promise', vote };
  }
  register.vote = { ballot, value: request.value };
  traceEvent(key, 'accepted', register.vote);
  return { type: 'accepted' };
}

// Leader

/** @typedef {Map<string, Vote | undefined>} Quorum Acceptors, with the votes that they reported. */

let nextMessageId = 1;
/** @type {Map<number, (acceptor: string, answer: AcceptorReply) => void>} */
const replyHandlers = new Map();

/**
 * Runs one phase: sends the request to all acceptors, and waits until a majority agrees.
 * @type {(request: LeaderRequest, deadline: number) => Promise<Quorum | 'preempted' | 'timeout'>}
 */
function askAcceptors(request, deadline) {
  return new Promise((resolve) => {
    const messageId = nextMessageId++;
    /** @type {Quorum} */
    const quorum = new Map();
    const timer = setTimeout(() => finish('timeout'), Math.max(0, deadline - Date.now()));

    /** @param {Quorum | 'preempted' | 'timeout'} outcome */
    function finish(outcome) {
      clearTimeout(timer);
      replyHandlers.delete(messageId);
      resolve(outcome);
    }

    /** @type {(acceptor: string, answer: AcceptorReply) => void} */
    function handleReply(acceptor, answer) {
      if (answer.type === 'nack') {
        const register = registerOf(request.key);
        register.highestCounter = Math.max(register.highestCounter, answer.promised[0]);
        finish('preempted');
        return;
      }
      quorum.set(acceptor, answer.vote);
      if (quorum.size > nodeIds.length / 2) finish(quorum);
    }

    replyHandlers.set(messageId, handleReply);
    for (const peer of nodeIds) if (peer !== nodeId) send(peer, { ...request, msg_id: messageId });
    handleReply(nodeId, answerLeader(request));
  });
}

/**
 * Returns the register's current value: that of the highest vote in a quorum's promises.
 * @type {(promises: Quorum) => unknown}
 */
function currentValue(promises) {
  const votes = [...promises.values()].filter((vote) => vote !== undefined);
  // This bug takes the vote that arrived last.
  if (options.bug !== 'ignore-highest-vote')
    votes.sort((a, b) => compareBallots(a.ballot, b.ballot));
  return votes.at(-1)?.value ?? null;
}

/**
 * Returns the register's next value, and the reply to send once that value is chosen.
 * @type {(request: ClientRequest, value: unknown) => { next: unknown, result: ClientReply }}
 */
function applyRequest(request, value) {
  if (request.type === 'write') return { next: request.value, result: { type: 'write_ok' } };
  if (value === null)
    return { next: value, result: errorReply(ERROR_CODES.keyDoesNotExist, 'no such key') };
  if (request.type === 'read') return { next: value, result: { type: 'read_ok', value } };
  if (!isDeepStrictEqual(value, request.from))
    return { next: value, result: errorReply(ERROR_CODES.preconditionFailed, 'another value') };
  return { next: request.to, result: { type: 'cas_ok' } };
}

/**
 * Tries to execute the request in one new ballot. Returns undefined if the attempt failed and
 * cannot have changed the register, so that another attempt is safe.
 * @type {(request: ClientRequest, deadline: number) => Promise<ClientReply | undefined>}
 */
async function runBallot(request, deadline) {
  const { key } = request;
  /** @type {Ballot} */
  const ballot = [++registerOf(key).highestCounter, nodeId];

  traceEvent(key, 'prepare', { ballot });
  const promises = await askAcceptors({ type: 'prepare', key, ballot }, deadline);
  if (typeof promises === 'string') return undefined;

  // A read also needs phase 2, because the value that it found may not be chosen yet.
  const value = currentValue(promises);
  const { next, result } = applyRequest(request, value);
  traceEvent(key, 'accept', { ballot, value: next, quorum: [...promises.keys()] });
  const votes = await askAcceptors({ type: 'accept', key, ballot, value: next }, deadline);
  if (typeof votes !== 'string') {
    traceEvent(key, 'chosen', { ballot, value: next, quorum: [...votes.keys()] });
    return result;
  }
  if (isDeepStrictEqual(next, value)) return undefined;

  // Another leader may still find the new value and complete it. The outcome is therefore unknown,
  // and a retry could apply the update twice.
  if (votes === 'preempted') return errorReply(ERROR_CODES.crash, 'preempted in phase 2');
  const code =
    options.bug === 'timeout-fails' ? ERROR_CODES.temporarilyUnavailable : ERROR_CODES.timeout;
  return errorReply(code, 'timed out in phase 2');
}

/** @type {(request: ClientRequest, deadline: number) => Promise<ClientReply>} */
async function execute(request, deadline) {
  // This bug asks no other acceptor, so it misses the updates that this node did not vote for.
  if (options.bug === 'local-read' && request.type === 'read')
    return applyRequest(request, registerOf(request.key).vote?.value ?? null).result;

  while (Date.now() < deadline) {
    const result = await runBallot(request, deadline);
    if (result !== undefined) return result;
    await sleep(Math.random() * MAX_BACKOFF_MS);
  }
  return errorReply(ERROR_CODES.temporarilyUnavailable, 'no quorum');
}

// Input

/** @param {Message} message */
function handleMessage(message) {
  const { src, body } = message;
  switch (body.type) {
    case 'init':
      nodeId = body.node_id;
      nodeIds = body.node_ids;
      traceHeader();
      reply(message, { type: 'init_ok' });
      break;
    case 'read':
    case 'write':
    case 'cas': {
      // Requests for one key wait for each other, or the node would preempt its own ballots.
      const register = registerOf(body.key);
      const deadline = Date.now() + REQUEST_TIMEOUT_MS;
      register.queue = register.queue.then(async () => {
        reply(message, await execute(body, deadline));
      });
      break;
    }
    case 'prepare':
    case 'accept':
      reply(message, answerLeader(body));
      break;
    case 'promise':
    case 'accepted':
    case 'nack':
      replyHandlers.get(body.in_reply_to)?.(src, body);
      break;
    default:
      reply(message, errorReply(ERROR_CODES.notSupported, 'unknown message type'));
  }
}

createInterface({ input: process.stdin }).on('line', (line) => {
  /** @type {unknown} */
  const message = JSON.parse(line);
  handleMessage(/** @type {Message} */ (message));
});
