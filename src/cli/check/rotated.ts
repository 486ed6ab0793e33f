/** Files that are one log, cut by what rotates logs: a program that writes its header into each gets a run for each, and a decision that was changed in between is none. */
import { createHash } from 'node:crypto';
import { basename, dirname, join } from 'node:path';
import type { TraceError } from '../../trace/parse/errors.js';
import { traceError } from '../../trace/parse/errors.js';
import { show, showText } from '../../trace/parse/show.js';
import type { Content } from '../../trace/files/hashes.js';

/** A header that comes again: two runs, or one of a program that was restarted in between. */
export const headerAgain = (
  file: string,
  { line, id, repeats }: Pick<Content, 'line' | 'id'> & { readonly repeats: number },
): TraceError =>
  traceError(
    'HEADER_AGAIN',
    { file, line, field: 'id' },
    {
      expected: `another id than that of the trace in line ${repeats}`,
      got: show(id),
      hint: 'if the program was restarted, it is one run: write the header once, and a line {"at":"a1","kind":"restart"} for each node that came back; if these are two runs, give each an "id" of its own',
    },
  );

/** The first and the last trace of a file. */
export interface Ends {
  readonly first: Content;
  readonly last: Content;
}

interface RotatedFile extends Ends {
  readonly file: string;
  /** Older files come first. */
  readonly age: string;
}

/** `n1.log.2.gz`, `n1.log-20261218`, `n1.log.old`; and with a date before the ending, `n1-2026-12-18.log`. */
const SUFFIX = /^(.*\.[a-z]+)[.-](\d[\d._T-]*|old)$/i;
const DATE_WITHIN = /^(.*?)[._-]?(\d{4}-?\d\d-?\d\d[\d._T-]*)(\.[a-z]+)$/i;
const NEWEST = '~';

/** What a file was called before it was rotated, and a text that sorts the files of a log by age. */
export function rotationOf(file: string): { readonly log: string; readonly age: string } {
  const name = basename(file).replace(/\.(?:gz|zst)$/i, '');
  const [, before, suffix = ''] = SUFFIX.exec(name) ?? [];
  if (before !== undefined)
    return {
      log: join(dirname(file), before),
      age: /^\d{1,5}$/.test(suffix) ? String(99_999 - Number(suffix)).padStart(5, '0') : suffix,
    };
  const [, start = '', date, ending = ''] = DATE_WITHIN.exec(name) ?? [];
  return date === undefined
    ? { log: join(dirname(file), name), age: NEWEST }
    : { log: join(dirname(file), start + ending), age: date };
}

/** Nobody can tell it from two runs, of a program that was started twice: with an id it is one that was given twice. */
export interface Again {
  readonly error: TraceError;
  readonly isNamed: boolean;
}

export class Rotations {
  private readonly logs = new Map<string, RotatedFile[]>();

  add(file: string, ends: Ends): void {
    const { log, age } = rotationOf(file);
    const files = this.logs.get(log);
    const rotated = { file, age, first: brief(ends.first), last: brief(ends.last) };
    if (files === undefined) this.logs.set(log, [rotated]);
    else files.push(rotated);
  }

  /** Of each log the first file that may go on with the run of the one before. */
  *again(): Generator<Again> {
    for (const files of this.logs.values()) {
      files.sort((one, other) => (one.age < other.age ? -1 : 1));
      const goesOn = files.map(
        ({ first }, index) => index > 0 && isSame(files[index - 1]!.last, first),
      );
      const from = goesOn.indexOf(true);
      if (from < 0) continue;
      const to = goesOn.indexOf(false, from);
      yield again(files.slice(from - 1, to < 0 ? files.length : to) as [RotatedFile, RotatedFile]);
    }
  }
}

/** There may be many files. */
const brief = ({ header, ...rest }: Content): Content => ({
  ...rest,
  header: createHash('sha256').update(header).digest('base64url'),
});

const isSame = (last: Content, first: Content): boolean =>
  !last.isPart &&
  !first.isPart &&
  last.sha256 !== first.sha256 &&
  last.id === first.id &&
  (last.id !== undefined || last.header === first.header);

function again(files: readonly [RotatedFile, RotatedFile, ...RotatedFile[]]): Again {
  const [
    before,
    {
      file,
      first: { line, id },
    },
  ] = files;
  const error = traceError(
    'HEADER_AGAIN',
    { file, line, field: 'id' },
    {
      expected: `another id than that of the last trace in ${showText(before.file)}`,
      got: id === undefined ? 'none, and the same header' : show(id),
      hint: `if this is one log that was rotated, it is one run: check it as one, with its first header only: (${files.map(reading).join('; ')}) | paxcheck check -; if these are several runs, give each an "id" of its own`,
    },
  );
  return { error, isNamed: id !== undefined };
}

/** The command that prints it, without its header unless it is the first. */
function reading({ file, first }: RotatedFile, index: number): string {
  const name = /^[\w./-]+$/.test(file) ? file : `'${file.replaceAll("'", "'\\''")}'`;
  const cat = `${/\.gz$/i.test(file) ? 'gzip -dc' : /\.zst$/i.test(file) ? 'zstd -dc' : 'cat'} ${name}`;
  return index === 0 ? cat : `${cat} | sed ${first.line}d`;
}
