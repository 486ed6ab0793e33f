/** Lines that Docker and Kubernetes have cut into pieces of 16 KiB, put together again. */
import { membersAt, textOf } from '../parse/members.js';

interface Piece {
  readonly stream: string;
  readonly text: string;
  readonly goesOn: boolean;
}

const OF_KUBERNETES = /^\S+ (stdout|stderr) ([PF]) /;

function pieceOf(line: string): Piece | null {
  const [prefix, stream, flag] = OF_KUBERNETES.exec(line) ?? [];
  if (prefix !== undefined)
    return { stream: stream!, text: line.slice(prefix.length), goesOn: flag === 'P' };
  if (!line.startsWith('{"log":"')) return null;
  const object = membersAt(line, 0);
  // What comes after it must not be lost.
  if (object === null || line.slice(object.end).trim() !== '') return null;
  const fields = new Map(object.members.map(({ name, raw }) => [name, raw]));
  const [text, of] = [textOf(fields.get('log')), textOf(fields.get('stream'))];
  return text === undefined || of === undefined
    ? null
    : { stream: of, text, goesOn: !text.endsWith('\n') && !isWhole(text) };
}

/** A program that was killed may have written no newline: what the next one writes is a line of its own. */
function isWhole(text: string): boolean {
  const start = text.indexOf('{');
  const end = start < 0 ? undefined : membersAt(text, start)?.end;
  return end !== undefined && !/[{"]/.test(text.slice(end));
}

export class Pieces {
  /** By stream: what came of a line that goes on. */
  private readonly begun = new Map<string, string>();

  constructor(private readonly most: number) {}

  /** The line, whole; null if the rest is yet to come. One that is too long is given as far as it came. */
  join(line: string): string | null {
    const piece = pieceOf(line);
    if (piece === null) return line;
    const text = (this.begun.get(piece.stream) ?? '') + piece.text;
    this.begun.delete(piece.stream);
    if (!piece.goesOn || text.length > this.most) return text;
    this.begun.set(piece.stream, text);
    return null;
  }

  /** What nothing came after. */
  rest(): string[] {
    return [...this.begun.values()];
  }
}
