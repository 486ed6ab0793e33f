/** Reassembles log lines that Docker or Kubernetes split into 16 KiB fragments. */
import { membersAt, textOf } from '../parse/members.js';

interface LineFragment {
  readonly stream: string;
  readonly text: string;
  readonly goesOn: boolean;
}

const KUBERNETES_PREFIX = /^\S+ (stdout|stderr) ([PF]) /;

function parseFragment(line: string): LineFragment | null {
  const [prefix, stream, flag] = KUBERNETES_PREFIX.exec(line) ?? [];
  if (prefix !== undefined)
    return { stream: stream!, text: line.slice(prefix.length), goesOn: flag === 'P' };
  if (!line.startsWith('{"log":"')) return null;
  const object = membersAt(line, 0);
  // Treating the line as a fragment would lose any text after the object.
  if (object === null || line.slice(object.end).trim() !== '') return null;
  const fields = new Map(object.members.map(({ name, raw }) => [name, raw]));
  const [text, streamName] = [textOf(fields.get('log')), textOf(fields.get('stream'))];
  return text === undefined || streamName === undefined
    ? null
    : { stream: streamName, text, goesOn: !text.endsWith('\n') && !endsWithCompleteObject(text) };
}

/**
 * Returns true if the text ends with a complete object. A killed program may omit its final
 * newline, and the next program's output is a new line.
 */
function endsWithCompleteObject(text: string): boolean {
  const start = text.indexOf('{');
  const end = start < 0 ? undefined : membersAt(text, start)?.end;
  return end !== undefined && !/[{"]/.test(text.slice(end));
}

export class Pieces {
  /** The start of the unfinished line of each stream. */
  private readonly begun = new Map<string, string>();

  constructor(private readonly most: number) {}

  /**
   * Returns the complete line, or null if more fragments are expected. A line that exceeds the
   * limit is returned incomplete.
   */
  join(line: string): string | null {
    const fragment = parseFragment(line);
    if (fragment === null) return line;
    const text = (this.begun.get(fragment.stream) ?? '') + fragment.text;
    this.begun.delete(fragment.stream);
    if (!fragment.goesOn || text.length > this.most) return text;
    this.begun.set(fragment.stream, text);
    return null;
  }

  /** Returns the lines that were never completed. */
  rest(): string[] {
    return [...this.begun.values()];
  }
}
