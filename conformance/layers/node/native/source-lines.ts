/** Finds the program's lines on a thread's stack, with readelf and addr2line. Only reports need them. */

import { basename } from 'node:path';
import type { Stack } from '../frames.js';
import { real } from '../real.js';
import type { Code } from './address-space.js';
import { getLong } from './bytes.js';
import type { Child } from './child.js';
import { type Segment, hasDebugInformation, readSegments } from './elf.js';
import { runTool } from './tools.js';
import { DWARF_REGISTERS, FRAME } from './x64.js';

const MAX_FRAMES = 100;
const MAX_LINES = 8;

const LIBRARY_SOURCE =
  /^\/(usr|opt|nix|rustc)\/|\/(\.cargo|\.rustup|\.conan2?|vcpkg|pkg\/mod|go\/src|include)\//;

/** From an address in the code on: where the caller's stack begins, and where its base pointer is kept. */
interface Rule {
  readonly from: number;
  readonly register: string;
  readonly distance: number;
  readonly baseAt: number | undefined;
}

/** Without the tool, a report has no lines. */
function tryTool(...call: Parameters<typeof runTool>): string {
  try {
    return runTool(...call);
  } catch {
    return '';
  }
}

/** Reads one function's table, whose rows have an address, a rule for the stack, and one for each register. */
function parseRules(block: string): Rule[] {
  const [head = '', columns = '', ...rows] = block.trim().split('\n');
  const start = / FDE .* pc=(\w+)/.exec(head)?.[1];
  if (start === undefined) return [];
  const baseColumn = columns.trim().split(/\s+/).indexOf(DWARF_REGISTERS.base);
  return (rows.length > 0 ? rows : [`${start} ${DWARF_REGISTERS.stack}+8`]).map((row) => {
    const cells = row.split(/\s+(?!\()/);
    const [register = '', distance] = (cells[1] ?? '').split('+');
    const baseAt = /^c(-\d+)/.exec(cells[baseColumn] ?? '')?.[1];
    return {
      from: Number.parseInt(cells[0]!, 16),
      register,
      distance: Number(distance),
      baseAt: baseAt === undefined ? undefined : Number(baseAt),
    };
  });
}

const isOwnSource = (path: string): boolean =>
  path.startsWith(`${real.process.cwd()}/`)
    ? !path.includes('/vendor/')
    : !LIBRARY_SOURCE.test(path) && real.fs.existsSync(path);

class CodeFile {
  private readonly segments: readonly Segment[];
  private readonly rules: readonly Rule[];
  private readonly hasLines: boolean;
  private readonly lines = new Map<number, string[]>();

  constructor(private readonly path: string) {
    this.segments = readSegments(path);
    this.hasLines = hasDebugInformation(path);
    this.rules = tryTool('readelf', [
      '--debug-dump=frames-interp',
      '--debug-dump=no-follow-links',
      '-W',
      path,
    ])
      .split('\n\n')
      .flatMap(parseRules)
      .sort((one, other) => one.from - other.from);
  }

  addressOf(offset: number): number {
    const segment = this.segments.findLast((each) => each.offset <= offset)!;
    return offset - segment.offset + segment.address;
  }

  ruleAt(address: number): Rule | undefined {
    let [low, high] = [0, this.rules.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.rules[middle]!.from <= address) low = middle + 1;
      else high = middle;
    }
    return this.rules[low - 1];
  }

  /** Looks the addresses up together, since the tool is slow to start. */
  learn(addresses: readonly number[]): void {
    const unknown = addresses.filter((address) => !this.lines.has(address));
    if (!this.hasLines || unknown.length === 0) return;
    for (const address of unknown) this.lines.set(address, []);
    const args = ['-aie', this.path, ...unknown.map((each) => each.toString(16))];
    // That of binutils finds no line of Go, and in version 2.40 names the wrong file for a header.
    const output = tryTool('llvm-addr2line', args) || tryTool('addr2line', args);
    for (const block of output.split(/^0x/m).slice(1)) {
      const [address = '', ...places] = block.split('\n');
      const own = places.flatMap((place) => {
        const [, path = '', line] = /^(.*):([1-9]\d*)/.exec(place) ?? [];
        return line !== undefined && isOwnSource(path) ? `${basename(path)}:${line}` : [];
      });
      this.lines.set(Number.parseInt(address, 16), own);
    }
  }

  /** There are several if functions were inlined. */
  linesAt(address: number): readonly string[] {
    return this.lines.get(address) ?? [];
  }
}

const files = new Map<string, CodeFile>();

interface Call {
  readonly file: CodeFile;
  readonly address: number;
}

function listCalls(child: Child, code: readonly Code[], isFault: boolean): Call[] {
  const frame = child.saveFrame();
  let [stack, base] = [getLong(frame, FRAME.stack), getLong(frame, FRAME.base)];
  // Any other address is that of the next instruction, which may belong to another line.
  let instruction = getLong(frame, FRAME.instruction) - (isFault ? 0 : 1);
  const calls: Call[] = [];
  while (calls.length < MAX_FRAMES) {
    const range = code.findLast(({ from, to }) => from <= instruction && instruction < to);
    if (range === undefined) break;
    const file = files.getOrInsertComputed(range.path, (path) => new CodeFile(path));
    const address = file.addressOf(instruction - range.from + range.offset);
    calls.push({ file, address });
    const rule = file.ruleAt(address);
    if (rule === undefined || !Object.values(DWARF_REGISTERS).includes(rule.register)) break;
    stack = (rule.register === DWARF_REGISTERS.base ? base : stack) + rule.distance;
    try {
      if (rule.baseAt !== undefined) base = getLong(child.read(stack + rule.baseAt, 8));
      instruction = getLong(child.read(stack - 8, 8)) - 1;
    } catch {
      break; // The program may have damaged its stack.
    }
  }
  return calls;
}

/** Returns the lines that have led to the child's waiting call or fault. */
export function listSourceLines(
  child: Child,
  code: readonly Code[],
  isFault = false,
): Stack | undefined {
  const calls = listCalls(child, code, isFault);
  for (const [file, own] of Map.groupBy(calls, (call) => call.file))
    file.learn(own.map(({ address }) => address));
  const lines = calls.flatMap(({ file, address }) => file.linesAt(address));
  return lines.length > 0 ? lines.slice(0, MAX_LINES) : undefined;
}
