/**
 * Reads the steps of a Jepsen history, either from EDN (`history.edn`) or from lines of text
 * (`history.txt`, `jepsen.log`).
 */
import { EdnReader } from './edn.js';
import { EdnStepReader, isStep } from './edn-steps.js';
import type { HistoryStep } from './step.js';

/**
 * Matches a Jepsen history entry in text form, capturing the process, the type, the function, and
 * the rest of the line, which starts with the value.
 */
const TEXT_STEP = /(?:^|\s)([0-9]+)\s+(:invoke|:ok|:fail|:info)\s+(:[^\s]+)\s+([^]*)$/;
const EDN_START = /^(?:[\s,\ufeff]|;[^\n]*\n)*[[(]?(?:[\s,]|;[^\n]*\n)*(?:#[\w.]+\s*)?\{/;

/** Returns true if a file that starts with this text is a Jepsen history. */
export function isJepsenHistory(leadingText: string): boolean {
  if (!EDN_START.test(leadingText))
    return leadingText.split('\n').some((line) => TEXT_STEP.test(line));
  const reader = new EdnReader(leadingText);
  try {
    if (reader.peek() === '[' || reader.peek() === '(') reader.offset++;
    return isStep(reader.readValue());
  } catch {
    return false;
  }
}

/**
 * Yields the clients' steps in batches. Throws a TraceError with the line if the history is
 * invalid.
 */
export async function* readSteps(
  input: AsyncIterable<Uint8Array>,
  file: string,
): AsyncGenerator<readonly HistoryStep[]> {
  const decoder = new TextDecoder();
  const createStepReader = (text: string): EdnStepReader | TextStepReader =>
    EDN_START.test(text) ? new EdnStepReader(file) : new TextStepReader();
  let stepReader: EdnStepReader | TextStepReader | undefined;
  let text = '';
  for await (const chunk of input) {
    text += decoder.decode(chunk, { stream: true });
    if (stepReader === undefined && text.length < FORMAT_SAMPLE_LENGTH) continue;
    stepReader ??= createStepReader(text);
    yield stepReader.push(text);
    text = '';
  }
  yield (stepReader ?? createStepReader(text)).end(text + decoder.decode());
}

/** The number of characters to read before deciding between EDN and text. */
const FORMAT_SAMPLE_LENGTH = 2 ** 16;

class TextStepReader {
  private partialLine = '';
  private line = 0;

  push(text: string): readonly HistoryStep[] {
    const lines = (this.partialLine + text).split('\n');
    this.partialLine = lines.pop()!;
    return lines.flatMap((line) => this.parseLine(line));
  }

  end(text: string): readonly HistoryStep[] {
    return this.push(`${text}\n`);
  }

  private parseLine(text: string): readonly HistoryStep[] {
    this.line++;
    const [, process, type, f, value] = TEXT_STEP.exec(text) ?? [];
    return process === undefined
      ? []
      : [
          {
            line: this.line,
            process: Number(process),
            type: type as HistoryStep['type'],
            f: f!,
            value: parseStepValue(value!),
          },
        ];
  }
}

/**
 * Parses a history entry's value as EDN. Returns the plain text if it is not valid EDN, because a
 * failed operation may carry arbitrary text.
 */
function parseStepValue(text: string): unknown {
  try {
    return new EdnReader(text).readValue();
  } catch {
    return text.trim();
  }
}
