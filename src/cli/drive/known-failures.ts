/** `--known-failures`: what an implementation is known to break. It is told as ever, and does not fail the command. */
import { Ajv2020 } from 'ajv/dist/2020.js';
import schema from '../../../spec/schema/known-failures.schema.json' with { type: 'json' };
import { PROPERTIES } from '../../../model/properties/invariants.js';
import { JUDGED_RULES } from '../../../model/rules/rules.js';
import type { SubjectReport } from '../../report/formats/subject-report.js';
import { readText } from '../../trace/files/encoding.js';
import { didYouMean } from '../../trace/parse/nearest.js';
import { show } from '../../trace/parse/show.js';
import { UsageError } from '../terminal/usage-error.js';

/** By rule or property: where that is dealt with. */
export type KnownFailures = ReadonlyMap<string, string>;

/** All that a report can say is broken. */
const NAMES: readonly string[] = [
  ...JUDGED_RULES,
  ...PROPERTIES.map(({ name }) => name),
  'stuck',
  'nondeterministic',
];

const MAX_BYTES = 1 << 20;

/** Throws UsageError if the file cannot be read, or is no such list. */
export function readKnownFailures(file: string): KnownFailures {
  const refuse = (problem: string): UsageError =>
    new UsageError(
      `--known-failures ${file}: ${problem}`,
      'write {"format":"paxcheck-known-failures","version":1,"failures":[{"id":"promise-kept","issue":"https://..."}]}',
    );
  let data: unknown;
  try {
    data = JSON.parse(readText(file, MAX_BYTES));
  } catch (error) {
    throw refuse(`${error instanceof SyntaxError ? 'not JSON: ' : ''}${(error as Error).message}`);
  }
  const validate = new Ajv2020().compile<{ failures: readonly { id: string; issue: string }[] }>(
    schema,
  );
  if (!validate(data))
    throw refuse(
      `${validate.errors![0]!.instancePath || 'the whole'} ${validate.errors![0]!.message}`,
    );
  const stray = data.failures.find(({ id }) => !NAMES.includes(id));
  if (stray !== undefined)
    throw new UsageError(
      `--known-failures ${file}: there is no rule or property ${show(stray.id)}`,
      didYouMean(
        stray.id,
        NAMES,
        'write it as the report does; "paxcheck explain" lists the rules',
      ),
    );
  return new Map(data.failures.map(({ id, issue }) => [id, issue]));
}

export interface Reckoning {
  readonly report: SubjectReport;
  /** Nothing was found but what is known. */
  readonly isKnown: boolean;
  /** Said to be known, put to the test, and kept: to be taken from the list. */
  readonly mended: readonly string[];
}

/** What a cluster loses because of a rule is known if all rules are that were seen broken. */
export function reckon(report: SubjectReport, known: KnownFailures): Reckoning {
  const ruleIds = new Set(report.rules.map(({ id }) => id));
  const broken = report.findings.filter(({ id }) => ruleIds.has(id));
  const because =
    broken.length > 0 && broken.every(({ id }) => known.has(id))
      ? known.get(broken[0]!.id)
      : undefined;
  const findings = report.findings.map((finding) => {
    const issue =
      known.get(finding.id) ??
      (finding.gravity === 0 && !ruleIds.has(finding.id) ? because : undefined);
    return issue === undefined ? finding : { ...finding, issue };
  });
  return {
    report: { ...report, findings },
    isKnown: findings.length > 0 && findings.every(({ issue }) => issue !== undefined),
    mended: report.rules
      .filter(({ id, result }) => result === 'kept' && known.has(id))
      .map(({ id }) => id),
  };
}
