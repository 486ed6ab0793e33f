/** Separates a log line's message from its prefix: time, level, thread, logger and node name. */

import { escapeLiteral, withoutColours } from './tokens.js';
import { ROLE_NAME, guessStep } from './vocabulary.js';

const LEVEL = /^(?:trace|debug|info|notice|warn(?:ing)?|error|fatal):?$/i;
const UPPER_CASE_LEVEL =
  /^(?:level=\w+|(?:DEBUG|INFO|WARNING):[\w.]+:|\W*(?:TRACE|DEBUG|INFO|NOTICE|WARN(?:ING)?|ERROR)\W*)$/;
const CALENDAR_WORD =
  /^(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun|Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec|UTC|[AP]M),?$/;
/** The `program[pid]:` that ends a syslog prefix. */
const PROCESS_TAG = /\[[0-9]+\]:$/;
const LOGGER_ASSIGNMENT = /^(?:time|timestamp|ts|pid|tid|thread|logger|caller)=/;
/** A word or `label=`. Names with digits, such as `n1` or a hexadecimal thread id, are excluded. */
const MESSAGE_WORD = /^(?:[A-Za-z][A-Za-z_'-]*(?:[:,]*$|=)|(?:phase|p)[12][ab]?\b)/i;
/** The name in `Accept(`, `Accept{` or `Proposer::Accept`. */
const CALL_NAME = /^(\w+)[({]|::(\w+)$/;
/** Raft messages often start with the node's state, as in `[n1 term=3]`. */
const BRACKETED_TERM = /^\[[^\]]*term\W{1,2}[0-9]/i;
const MAX_PREFIX_CHUNKS = 8;

interface Chunk {
  readonly text: string;
  readonly offset: number;
}

const NUMBERED_NODE =
  '(?:node|server|process|replica|peer|member|acceptor|proposer|learner)(?: ?id)?[ =#_-]?(?:[A-Za-z]?[0-9]+|[A-Z]\\b)';
const PIECE = new RegExp(
  `(?:DEBUG|INFO|WARNING):[\\w.]+:|${NUMBERED_NODE}:?(?= )|\\S+?\\](?=\\[)|\\S+`,
  'gi',
);

/** Splits between tags, and at white space outside brackets, but not within `Node 3`. */
function chunksOf(line: string): Chunk[] {
  const chunks: Chunk[] = [];
  let start: number | undefined;
  let depth = 0;
  for (const { 0: piece, index } of line.matchAll(PIECE)) {
    start ??= index;
    for (const bracket of withoutColours(piece).match(/[()[\]{}]/g) ?? []) {
      if ('([{'.includes(bracket)) depth++;
      else if (depth > 0) depth--;
    }
    if (depth > 0) continue;
    chunks.push({ text: withoutColours(line.slice(start, index + piece.length)), offset: start });
    start = undefined;
  }
  if (start !== undefined) chunks.push({ text: withoutColours(line.slice(start)), offset: start });
  return chunks;
}

/** Drops the chunks up to the log level or process tag, whichever comes later. */
function afterLevel(chunks: readonly Chunk[]): readonly Chunk[] {
  const leading = chunks.slice(0, MAX_PREFIX_CHUNKS);
  const end = Math.max(
    leading.findIndex(({ text }) => UPPER_CASE_LEVEL.test(text)),
    leading.findIndex(({ text }) => PROCESS_TAG.test(text)),
  );
  return chunks.slice(end + 1);
}

/** The role that logs a line shows whether the step is its own or a message that it received. */
const isRoleTag = (text: string): boolean =>
  text.search(ROLE_NAME) === Number(text.startsWith('[')) && !text.includes('::');
const isStepTag = (text: string): boolean =>
  guessStep(`${text} promise`)?.kind === 'nack' || guessStep(text) !== undefined;

function startsMessage(text: string, nextText = ''): boolean {
  if ([LEVEL, CALENDAR_WORD, LOGGER_ASSIGNMENT].some((pattern) => pattern.test(text))) return false;
  if (BRACKETED_TERM.test(text) || isRoleTag(text) || /^(?:<-+|\{["']\w+["']:.*)$/.test(text))
    return true;
  const isTag = /^\[[A-Za-z][\w -]*\]:?$/.test(text);
  if (isTag && (guessStep(`${text} promise`)?.isReceived === true || isStepTag(text))) return true;
  const isLoggerName = /^[-|]$/.test(nextText) && guessStep(text) === undefined;
  if (MESSAGE_WORD.test(text)) return !isLoggerName;
  const [, callName, methodName] = CALL_NAME.exec(text) ?? [];
  const name = callName ?? methodName ?? '';
  return guessStep(name) !== undefined || name.search(ROLE_NAME) >= 0;
}

const DIRECTION =
  /^\W*(?:(?:in|out)(?:bound|coming|going)?|(?:in|e)gress|[rt]x|to|from|got|se?n[dt](?:s|ing)?|re?cvd?|receiv(?:e[ds]?|ing))\W*$/i;

const NODE_NAME = new RegExp(
  `^(?:\\[?(${NUMBERED_NODE})\\]?:?|\\[([a-z][\\w-]*)\\]:?|([a-z][\\w-]*):|([a-z]+-?[0-9]+))$`,
  'i',
);

/** Returns the name in `n1`, `n1:`, `a:`, `[a]` or `Node 1`. */
function nodeNameIn(text: string): string | undefined {
  const name = NODE_NAME.exec(text)?.slice(1).find(Boolean);
  return DIRECTION.test(text) || name?.replace(ROLE_NAME, '') === '' ? undefined : name;
}

/** Returns the chunks that can hold a node name: the first two after the time and level. */
const nodeChunksOf = (chunks: readonly Chunk[]): Chunk[] =>
  afterLevel(chunks)
    .filter(({ text }) => /^\[?[A-Za-z]/.test(text))
    .slice(0, 2);

/** Returns the offset at which the message starts. `nodes` are the names that a prefix may hold. */
export function messageOffsetOf(line: string, nodes: readonly string[] = []): number {
  const allChunks = chunksOf(line);
  const nodeChunk = nodeChunksOf(allChunks).find(({ text }) =>
    nodes.includes(nodeNameIn(text) ?? ''),
  );
  if (nodeChunk !== undefined && isRoleTag(nodeChunk.text)) return nodeChunk.offset;
  const chunks = afterLevel(allChunks).filter(({ offset }) => offset > (nodeChunk?.offset ?? -1));
  const first = chunks.find(({ text }, index) => startsMessage(text, chunks[index + 1]?.text));
  return (first ?? chunks.at(-1))?.offset ?? line.length;
}

/** Nine nodes are common in courses, and clients and test harnesses have tags too. */
const MAX_NODES = 16;

/**
 * Guesses the node names in a log file that several nodes write to. Most protocol messages must
 * follow such a name, and at least two of the names must log the same message.
 */
export function guessNodeNames(lines: readonly string[]): string[] {
  const stepLines = lines.filter((line) => guessStep(withoutColours(line)) !== undefined);
  const nodesByMessage = new Map<string, Set<string>>();
  let namedLineCount = 0;
  for (const line of stepLines) {
    const chunk = nodeChunksOf(chunksOf(line)).find(
      ({ text }) => nodeNameIn(text) !== undefined && !isStepTag(text),
    );
    if (chunk === undefined) continue;
    namedLineCount++;
    const message = line
      .slice(chunk.offset + chunk.text.length)
      .replace(/^\S+|[0-9]+(?:\.\w+)?/g, '0');
    const names = nodesByMessage.get(message) ?? new Set();
    nodesByMessage.set(message, names.add(nodeNameIn(chunk.text)!));
  }
  const nameSets = [...nodesByMessage.values()];
  const nodes = [...new Set(nameSets.flatMap((names) => [...names]))];
  const isPlausible =
    nodes.length <= MAX_NODES &&
    namedLineCount > stepLines.length / 2 &&
    nameSets.some((names) => names.size > 1);
  return isPlausible ? nodes : [];
}

/**
 * Guesses the node names in the lines of all files. A tag without a number that several files share
 * names a part of the program, and one that is another file's name refers to a peer.
 */
export function guessSharedNodeNames(linesByFile: ReadonlyMap<string, string[]>): string[] {
  const nodes = guessNodeNames([...linesByFile.values()].flat());
  const tagsByFile = [...linesByFile.values()].map(
    (lines) =>
      new Set(
        lines.flatMap((line) => nodeChunksOf(chunksOf(line)).map(({ text }) => nodeNameIn(text))),
      ),
  );
  const isNoNode = (name: string): boolean =>
    tagsByFile.filter((tags) => tags.has(name)).length > 1 &&
    (/^\D{2,}$/.test(name) || linesByFile.has(name));
  return nodes.some(isNoNode) ? [] : nodes;
}

/** Returns a `prefix` pattern that captures the first node name of a line as `at`. */
export function nodePrefixPattern(nodes: readonly string[]): string {
  const names = new Set(nodes.map((node) => escapeLiteral(node).replace(/[0-9]+/g, '[0-9]+')));
  const end = nodes.every((node) => /[0-9]$| /.test(node)) ? '\\b' : '[\\]:]';
  return `(?:^|[\\s[:]|%{colour})(?<at>${[...names].join('|')})${end}`;
}
