/** Starts and initializes the nodes, and routes messages among nodes, clients and services. */

import { showText } from '../../../trace/parse/show.js';
import { Deadline } from '../../adapter/deadline.js';
import type { DriverError } from '../../adapter/error.js';
import { survivalError } from '../../adapter/process-failure.js';
import { CappedFile } from './capped-file.js';
import { Clients } from './clients.js';
import { FloodMeter, NETWORK_LIMITS, formatBytes } from './limits.js';
import { Links } from './links.js';
import { createMessage, formatDelivery, parseMessage } from './message.js';
import { NodeProcess } from './node-process.js';
import { Services } from './services.js';
import { STDERR_MARK, stderrOutput } from './stderr-file.js';
import type {
  Message,
  MessageBody,
  MessageFate,
  Network,
  NetworkLimits,
  NetworkOptions,
} from './types.js';

const INIT_CLIENT = 'c0';
/** Maelstrom gives every `init` this `msg_id`, so nodes can depend on it. */
const INIT_MESSAGE_ID = 1;
const DEFAULT_INIT_TIMEOUT_MS = 10_000;

interface Node {
  readonly id: string;
  /** The latest process, which may have been killed. */
  process?: NodeProcess;
  isRunning: boolean;
  /** Ends the wait for `init_ok`. Undefined if nothing is awaited. */
  endInit?: (() => void) | undefined;
  stderrFile?: CappedFile;
}

class ProcessNetwork implements Network {
  readonly nodeIds: readonly string[];
  readonly failed: Promise<DriverError>;
  failure: DriverError | undefined;
  private resolveFailed!: (error: DriverError) => void;
  private isStopped = false;
  private lastDeliveryId = -1;
  private readonly limits: NetworkLimits;
  private readonly stdoutMeter: FloodMeter<NodeProcess>;
  private readonly nowMs: () => number;
  private readonly nodes: ReadonlyMap<string, Node>;
  private readonly clients = new Clients();
  private readonly services: Services;
  private readonly links: Links;

  constructor(private readonly options: NetworkOptions) {
    this.nodeIds = Array.from({ length: options.nodeCount }, (_, index) => `n${index}`);
    this.nodes = new Map(this.nodeIds.map((id) => [id, { id, isRunning: false }]));
    this.failed = new Promise((resolve) => (this.resolveFailed = resolve));
    this.limits = { ...NETWORK_LIMITS, ...options.limits };
    this.stdoutMeter = new FloodMeter(this.limits);
    this.nowMs = options.nowMs ?? (() => performance.now());
    this.services = new Services(options.seed);
    this.links = new Links({
      policy: options.linkPolicy ?? (() => 0),
      maxInFlightBytes: this.limits.inFlightBytes,
      deliver: (message) => this.deliver(message),
      report: (message, fate) => this.report(message, fate),
    });
  }

  async start(): Promise<void> {
    this.openStderrFiles();
    await Promise.all([...this.nodes.values()].map((node) => this.startNode(node)));
    if (this.failure !== undefined) throw this.failure;
  }

  call(
    client: string,
    node: string,
    body: MessageBody,
    timeoutMs: number,
  ): Promise<Message | undefined> {
    if (this.isStopped) return Promise.resolve(undefined);
    return this.clients.call(client, timeoutMs, (messageId) =>
      this.sendRequest(client, node, { ...body, msg_id: messageId }),
    );
  }

  releaseHeld(order: 'oldest-first' | 'newest-first'): number {
    return this.links.releaseHeld(order);
  }

  pause(id: string): void {
    this.nodes.get(id)!.process?.setPaused(true);
  }

  resume(id: string): void {
    this.nodes.get(id)!.process?.setPaused(false);
  }

  async kill(id: string): Promise<void> {
    const node = this.nodes.get(id)!;
    node.isRunning = false;
    node.endInit?.();
    const isCrash = !this.isStopped;
    if ((await node.process?.kill()) === false && isCrash)
      this.onFailure(survivalError(`Node ${id}`));
  }

  async restart(id: string): Promise<void> {
    // The old process must have released its files and ports.
    await this.kill(id);
    await this.startNode(this.nodes.get(id)!);
  }

  async close(): Promise<void> {
    await this.stop();
    for (const { stderrFile } of this.nodes.values()) stderrFile?.close();
  }

  private async stop(): Promise<void> {
    this.isStopped = true;
    this.links.clear();
    this.clients.endAllCalls();
    await Promise.all(this.nodeIds.map((id) => this.kill(id)));
  }

  private onFailure(error: DriverError): void {
    if (this.failure !== undefined) return;
    this.failure = error;
    this.resolveFailed(error);
    void this.stop();
  }

  private openStderrFiles(): void {
    const { stderrFolder, guardWrite = (_file: string, write: () => void) => write() } =
      this.options;
    if (stderrFolder === undefined) return;
    const { stderrFileBytes } = this.limits;
    const note = `[paxcheck saves only the first ${formatBytes(stderrFileBytes)} of stderr]`;
    for (const node of this.nodes.values()) {
      const output = stderrOutput(stderrFolder, `${node.id}.log`);
      guardWrite(output.file, () => {
        node.stderrFile = new CappedFile(output, stderrFileBytes, note);
      });
      this.recordStderr(node, STDERR_MARK);
    }
  }

  /** The listener gets the same lines as the file, so that it can cite their numbers. */
  private recordStderr(node: Node, line: string): void {
    node.stderrFile?.writeLine(line);
    this.options.onStderrLine?.(node.id, line);
  }

  private async startNode(node: Node): Promise<void> {
    if (this.isStopped || node.isRunning) return;
    const process: NodeProcess = new NodeProcess({
      id: node.id,
      command: this.options.command,
      limits: this.limits,
      stdoutMeter: this.stdoutMeter,
      onStdoutLine: (line) => this.onStdoutLine(node.id, process, line),
      onStderrLine: (line) => this.recordStderr(node, line),
      onFailure: (error) => this.onFailure(error),
    });
    node.process = process;
    node.isRunning = true;
    const initialized = this.waitForInit(node, process);
    process.start();
    this.sendRequest(INIT_CLIENT, node.id, {
      type: 'init',
      node_id: node.id,
      node_ids: this.nodeIds,
      msg_id: INIT_MESSAGE_ID,
    });
    await initialized;
  }

  private waitForInit(node: Node, process: NodeProcess): Promise<void> {
    const timeoutMs = this.options.initTimeoutMs ?? DEFAULT_INIT_TIMEOUT_MS;
    const deadline = new Deadline(() => {
      const note = process.hasPartialLine ? ' (it wrote a partial line without a newline)' : '';
      process.fail('ADAPTER_TIMEOUT', `did not answer init within ${timeoutMs / 1000} s${note}`);
    });
    deadline.set(timeoutMs);
    // A node may need a reply from a peer before it answers init.
    const peerTimer = setTimeout(() => process.markReady(), timeoutMs / 2);
    return new Promise((resolve) => {
      node.endInit = () => {
        node.endInit = undefined;
        deadline.clear();
        clearTimeout(peerTimer);
        process.markReady();
        resolve();
      };
    });
  }

  private sendRequest(client: string, node: string, body: MessageBody): void {
    this.deliver(createMessage(client, node, JSON.stringify(body), this.nowMs()));
  }

  private onStdoutLine(id: string, process: NodeProcess, line: string): void {
    if (this.isStopped || line.trim() === '') return;
    const message = parseMessage(line, id, this.nowMs());
    if (typeof message === 'string')
      process.fail(
        'ADAPTER_GARBAGE',
        `wrote a line to stdout that is not a message (${message}): ${showText(line)}`,
      );
    // The link depends on the sending process, because a forwarded request keeps the client's src.
    else if (message.dest !== id && this.nodes.has(message.dest)) this.links.send(message);
    else this.deliver(message);
  }

  private deliver(message: Message): void {
    if (this.isStopped) return;
    const { dest } = message;
    const node = this.nodes.get(dest);
    if (node !== undefined) this.deliverToNode(node, message);
    else if (this.services.has(dest)) this.deliverToService(message);
    else if (dest === INIT_CLIENT) this.deliverInitReply(message);
    else if (this.clients.has(dest))
      this.report(message, this.clients.accept(message) ? 'delivered' : 'unexpected-reply');
    else this.report(message, 'unknown-destination');
  }

  /**
   * Messages from peers and clients wait for `init_ok`. A node with a thread per message could
   * otherwise handle one before it knows its own name.
   */
  private deliverToNode({ id, process, isRunning }: Node, message: Message): void {
    if (process === undefined || !isRunning) {
      this.report(message, 'node-down');
      return;
    }
    const { from } = message;
    const isPartOfInit = from === INIT_CLIENT || from === id || this.services.has(from);
    const line = formatDelivery(message, ++this.lastDeliveryId);
    const isQueued = isPartOfInit ? process.send(line) : process.sendWhenReady(line);
    this.report(message, isQueued ? 'delivered' : 'overflow');
  }

  private deliverToService(request: Message): void {
    const replyBody = this.services.answer(request);
    this.report(request, replyBody === undefined ? 'unsupported' : 'delivered');
    const { serviceBytes } = this.limits;
    if (this.services.storedBytes > serviceBytes)
      this.nodes
        .get(request.from)
        ?.process?.fail(
          'ADAPTER_FLOOD',
          `made the services store more than ${formatBytes(serviceBytes)}`,
        );
    if (replyBody !== undefined)
      this.deliver(createMessage(request.dest, request.src, replyBody, this.nowMs()));
  }

  private deliverInitReply(reply: Message): void {
    const node = this.nodes.get(reply.from);
    if (node?.endInit === undefined || reply.body.in_reply_to !== INIT_MESSAGE_ID) {
      this.report(reply, 'unexpected-reply');
      return;
    }
    this.report(reply, 'delivered');
    if (reply.body.type === 'init_ok') node.endInit();
    else
      node.process?.fail(
        'ADAPTER_INVALID_ANSWER',
        `answered init with ${showText(reply.bodyText)} instead of init_ok`,
      );
  }

  private report(message: Message, fate: MessageFate): void {
    this.options.onMessage?.({ message, fate, atMs: this.nowMs() });
  }
}

export const createNetwork = (options: NetworkOptions): Network => new ProcessNetwork(options);
