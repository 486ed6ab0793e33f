/**
 * Combines the verdicts of many jobs as if one job had checked everything. It keeps only each
 * trace's hash, verdict and location in memory.
 */
import { VERDICTS } from '../../../../model/rules/rules.js';
import { count, plural } from '../../../base/base.js';
import type { Place } from '../../../trace/parse/errors.js';
import { traceError } from '../../../trace/parse/errors.js';
import { showText } from '../../../trace/parse/show.js';
import { InputLog } from '../input-log.js';
import { showShard } from '../shard.js';
import type { Counted, Tally } from '../tally.js';
import { count as addTo, emptyTally } from '../tally.js';
import type { Counts, ErrorLine, SummaryLine, VerdictLine } from './verdict-lines.js';

interface RecordedVerdict
  extends Counted, Pick<VerdictLine, 'checker' | 'isRun' | 'odd'>, Required<Place> {}

const LINE_KINDS = ['unsafe', 'inconclusive', 'deviates', 'conforms', 'notUnderstood'] as const;
const LINE_KIND_LABELS: Readonly<Record<(typeof LINE_KINDS)[number], string>> = {
  unsafe: 'unsafe',
  inconclusive: 'inconclusive',
  deviates: 'that deviate',
  conforms: 'that conform',
  notUnderstood: 'not understood',
};

export class Merger {
  /** The number of verdicts for traces that already had one. */
  duplicates = 0;
  /** True if the merge or any of the jobs ran with `--strict`. */
  strict: boolean;
  readonly inputs = new InputLog();
  private readonly seen = new Map<string, RecordedVerdict>();
  private readonly errors = new Set<string>();
  private readonly versions = new Map<string, string>();
  /**
   * By shard count: the shard numbers that reported a summary, and the set of traces that each saw.
   */
  private readonly shards = new Map<
    number,
    {
      readonly met: Set<number>;
      readonly traces: Map<string, { readonly of: number; readonly shard: string }>;
    }
  >();
  private readonly gaps: string[] = [];
  private jobs = 0;
  private lenient = 0;

  constructor(strict: boolean) {
    this.strict = strict;
  }

  /**
   * Adds one line of a verdict file. Throws TraceError if the same paxcheck version gave the same
   * trace a different verdict.
   */
  add(line: VerdictLine | ErrorLine | SummaryLine, place: Required<Place>): void {
    if (line.kind === 'error') this.errors.add(line.key);
    else if (line.kind === 'summary') this.addSummary(line);
    else this.addVerdict(line, place);
  }

  /**
   * Finishes a verdict file by comparing the lines it contained with the counts that its summaries
   * declare. `isTruncated` means that it ended within a line.
   */
  endFile(
    file: string,
    actualCounts: Counts,
    declaredCounts: Counts | null,
    isTruncated: boolean,
  ): void {
    const name = showText(file);
    if (isTruncated) this.gaps.push(`${name} ends within a line: the job may have died`);
    else if (declaredCounts === null)
      this.gaps.push(`${name} has no summary line: the job may have died`);
    else if (declaredCounts.lines !== actualCounts.lines)
      this.gaps.push(
        `${name} has ${plural(actualCounts.lines, 'line')} where its summaries count ${count(declaredCounts.lines)}: a job may have died, or lines are lost`,
      );
    else {
      // The totals match, but the counts per verdict differ if some lines were lost and others
      // duplicated.
      const [kind] = LINE_KINDS.filter(
        (lineKind) => declaredCounts[lineKind] !== actualCounts[lineKind],
      );
      if (kind !== undefined)
        this.gaps.push(
          `${name} has ${count(actualCounts[kind])} ${LINE_KIND_LABELS[kind]} where its summaries count ${count(declaredCounts[kind])}: lines are lost, or were changed`,
        );
    }
  }

  /** The reasons why the merged verdicts may not cover all traces. */
  get incomplete(): readonly string[] {
    return [
      ...this.gaps,
      ...[...this.shards.keys()].flatMap((shardCount) => this.gapsOf(shardCount)),
      ...this.strictness,
      ...(this.jobs === 0 && this.gaps.length === 0 ? ['there is no summary line'] : []),
    ];
  }

  /**
   * A warning if strict and non-strict jobs are mixed, because a non-strict job does not assume
   * that logs are complete.
   */
  private get strictness(): readonly string[] {
    return this.strict && this.lenient > 0
      ? [
          `${plural(this.lenient, 'job')} ran without --strict: what a strict one says of the same traces is not known; run ${this.lenient === 1 ? 'it' : 'them'} again with --strict`,
        ]
      : [];
  }

  /** The shards without a summary line, as `i/n`, up to 100 per shard count. */
  get missing(): readonly string[] {
    return [...this.shards.keys()].flatMap((shardCount) => this.missingOf(shardCount, 100));
  }

  get checkers(): readonly string[] {
    return [...this.versions.keys()].sort();
  }

  get runsNotChecked(): boolean {
    return this.badFiles > 0 && [...this.seen.values()].some(({ isRun }) => isRun);
  }

  /**
   * The combined tally. As in `check`, runs of per-node logs are not counted if any file had an
   * input error.
   */
  get tally(): Tally {
    const { badFiles } = this;
    const tally = { ...emptyTally(), badFiles, skippedWithEvents: this.inputs.skippedWithEvents };
    for (const recordedVerdict of this.seen.values()) {
      if (!(recordedVerdict.isRun && badFiles > 0) && !this.isRefused(recordedVerdict.odd))
        addTo(tally, recordedVerdict);
    }
    return tally;
  }

  private get badFiles(): number {
    let files = this.errors.size;
    for (const { odd } of this.seen.values()) if (this.isRefused(odd)) files += odd;
    return files;
  }

  private isRefused(filesWithWarnings: number): boolean {
    return this.strict && filesWithWarnings > 0;
  }

  private addVerdict(
    { kind: _, sha256, ...verdictLine }: VerdictLine,
    place: Required<Place>,
  ): void {
    const key = Buffer.from(sha256, 'hex').toString('latin1');
    const checker = this.known(verdictLine.checker);
    const earlierVerdict = this.seen.get(key);
    if (earlierVerdict === undefined) {
      this.seen.set(key, { ...verdictLine, checker, ...place });
      return;
    }
    this.duplicates++;
    if (earlierVerdict.verdict === verdictLine.verdict) return;
    if (earlierVerdict.checker === checker) {
      throw traceError(
        'BAD_VALUE',
        { ...place, field: 'verdict' },
        {
          expected: `"${earlierVerdict.verdict}", as in ${showText(earlierVerdict.file)}:${earlierVerdict.line} for the trace with the same sha256`,
          got: `"${verdictLine.verdict}"`,
          hint: 'the same version says the same of the same trace: one of the files was changed, or a job ran with other options; check the trace again',
        },
      );
    }
    if (VERDICTS.indexOf(verdictLine.verdict) < VERDICTS.indexOf(earlierVerdict.verdict))
      this.seen.set(key, { ...verdictLine, checker, ...place });
  }

  private addSummary({ checker, shard, strict, of, contents, inputs }: SummaryLine): void {
    this.inputs.add(inputs);
    this.jobs++;
    this.known(checker);
    this.strict ||= strict;
    if (!strict) this.lenient++;
    if (shard === null) return;
    const shardGroup = this.shards.get(shard.of) ?? { met: new Set(), traces: new Map() };
    this.shards.set(shard.of, shardGroup);
    shardGroup.met.add(shard.number);
    shardGroup.traces.set(`${of} ${contents}`, { of, shard: showShard(shard) });
  }

  /** Interns a version string, so that all verdicts share one copy. */
  private known(checker: string): string {
    const interned = this.versions.get(checker) ?? checker;
    this.versions.set(interned, interned);
    return interned;
  }

  private gapsOf(shardCount: number): string[] {
    const { met, traces } = this.shards.get(shardCount)!;
    const traceSets = [...traces.values()];
    const missingCount = shardCount - met.size;
    const listedShards = this.missingOf(shardCount, 8);
    const unlistedCount = missingCount - listedShards.length;
    return [
      ...(missingCount > 0
        ? [
            `no summary of ${missingCount === 1 ? 'shard' : 'shards'} ${listedShards.join(', ')}${unlistedCount > 0 ? ` and ${count(unlistedCount)} more` : ''}: the ${missingCount === 1 ? 'job' : 'jobs'} may have died`,
          ]
        : []),
      ...(traces.size > 1
        ? [
            `the shards did not see the same files: ${traceSets
              .slice(0, 8)
              .map(
                ({ of: traceCount, shard }, index) =>
                  `${index > 0 && traceCount === traceSets[0]!.of ? `${count(traceCount)} others` : plural(traceCount, 'trace')} in ${shard}`,
              )
              .join(', ')}`,
          ]
        : []),
    ];
  }

  private missingOf(shardCount: number, maxListed: number): string[] {
    const { met } = this.shards.get(shardCount)!;
    const shardNames: string[] = [];
    for (let number = 1; number <= shardCount && shardNames.length < maxListed; number++)
      if (!met.has(number)) shardNames.push(showShard({ number, of: shardCount }));
    return shardNames;
  }
}
