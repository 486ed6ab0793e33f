/** Reassembles log lines that Docker or Kubernetes split into 16 KiB fragments. */
import { splitObjectAt, decodeJsonString } from '../parse/members.js';

interface LineFragment {
  readonly stream: string;
  readonly text: string;
  readonly isPartial: boolean;
}

const KUBERNETES_PREFIX = /^\S+ (stdout|stderr) ([PF]) /;

function parseFragment(line: string): LineFragment | null {
  const [prefix, stream, flag] = KUBERNETES_PREFIX.exec(line) ?? [];
  if (prefix !== undefined)
    return { stream: stream!, text: line.slice(prefix.length), isPartial: flag === 'P' };
  if (!line.startsWith('{"log":"')) return null;
  const object = splitObjectAt(line, 0);
  // A line with text after its JSON object is not treated as a Docker record, because that text
  // would be lost.
  if (object === null || line.slice(object.end).trim() !== '') return null;
  const fields = new Map(object.members.map(({ name, rawValue }) => [name, rawValue]));
  const [text, streamName] = [
    decodeJsonString(fields.get('log')),
    decodeJsonString(fields.get('stream')),
  ];
  return text === undefined || streamName === undefined
    ? null
    : {
        stream: streamName,
        text,
        isPartial: !text.endsWith('\n') && !endsWithCompleteObject(text),
      };
}

/**
 * Returns true if the text ends with a complete JSON object. Such text counts as a full line even
 * without a newline, because a killed program may omit its final newline.
 */
function endsWithCompleteObject(text: string): boolean {
  const start = text.indexOf('{');
  const end = start < 0 ? undefined : splitObjectAt(text, start)?.end;
  return end !== undefined && !/[{"]/.test(text.slice(end));
}

export class LineReassembler {
  /**
   * The fragments received so far of the unfinished line of each output stream, such as stdout or
   * stderr.
   */
  private readonly pendingByStream = new Map<string, string>();

  constructor(private readonly maxLength: number) {}

  /**
   * Returns the complete line, or null if more fragments are expected. A line that exceeds the
   * limit is returned incomplete.
   */
  join(line: string): string | null {
    const fragment = parseFragment(line);
    if (fragment === null) return line;
    const text = (this.pendingByStream.get(fragment.stream) ?? '') + fragment.text;
    this.pendingByStream.delete(fragment.stream);
    if (!fragment.isPartial || text.length > this.maxLength) return text;
    this.pendingByStream.set(fragment.stream, text);
    return null;
  }

  /** Returns the lines that were never completed. */
  unfinishedLines(): string[] {
    return [...this.pendingByStream.values()];
  }
}
