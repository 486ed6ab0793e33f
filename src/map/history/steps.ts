/** Steps of a Jepsen test: clients begin operations, and are told what came of them. In EDN (`history.edn`), or as lines among others (`history.txt`, `jepsen.log`). */
import { EdnReader } from './edn.js';
import { EdnSteps, isStep } from './edn-steps.js';
import type { Step } from './step.js';

/** Process, type, function, and the value with whatever follows. */
const LINE = /(?:^|\s)([0-9]+)\s+(:invoke|:ok|:fail|:info)\s+(:[^\s]+)\s+([^]*)$/;
const IN_EDN = /^(?:[\s,\ufeff]|;[^\n]*\n)*[[(]?(?:[\s,]|;[^\n]*\n)*(?:#[\w.]+\s*)?\{/;

/** Whether a file that begins like this is such a history. */
export function isHistory(beginning: string): boolean {
  if (!IN_EDN.test(beginning)) return beginning.split('\n').some((line) => LINE.test(line));
  const reader = new EdnReader(beginning);
  try {
    if (reader.peek() === '[' || reader.peek() === '(') reader.at++;
    return isStep(reader.value());
  } catch {
    return false;
  }
}

/** The steps of clients, some at a time. Throws TraceError for what is none of a history, with its line. */
export async function* stepsIn(
  input: AsyncIterable<Uint8Array>,
  file: string,
): AsyncGenerator<readonly Step[]> {
  const decoder = new TextDecoder();
  const stepsOf = (text: string): EdnSteps | TextSteps =>
    IN_EDN.test(text) ? new EdnSteps(file) : new TextSteps();
  let steps: EdnSteps | TextSteps | undefined;
  let text = '';
  for await (const chunk of input) {
    text += decoder.decode(chunk, { stream: true });
    if (steps === undefined && text.length < ENOUGH) continue;
    steps ??= stepsOf(text);
    yield steps.push(text);
    text = '';
  }
  yield (steps ?? stepsOf(text)).end(text + decoder.decode());
}

/** Characters, to tell what it is written in. */
const ENOUGH = 2 ** 16;

class TextSteps {
  private rest = '';
  private line = 0;

  push(text: string): readonly Step[] {
    const lines = (this.rest + text).split('\n');
    this.rest = lines.pop()!;
    return lines.flatMap((line) => this.step(line));
  }

  end(text: string): readonly Step[] {
    return this.push(`${text}\n`);
  }

  private step(text: string): readonly Step[] {
    this.line++;
    const [, process, type, f, value] = LINE.exec(text) ?? [];
    return process === undefined
      ? []
      : [
          {
            line: this.line,
            process: Number(process),
            type: type as Step['type'],
            f: f!,
            value: valueIn(value!),
          },
        ];
  }
}

/** Behind a failure there may be anything. */
function valueIn(text: string): unknown {
  try {
    return new EdnReader(text).value();
  } catch {
    return text.trim();
  }
}
