/** What every SARIF 2.1.0 report of ours has, whatever was checked: as the standard wants it, and as the code scanning of GitHub does. */
import { PROPERTIES } from '../../../model/properties/invariants.js';
import { CLIENTS_AGREE, gravityOf, RULES } from '../../../model/rules/rules.js';
import type { Gravity, Severity } from '../../../model/rules/rules.js';
import type { Place } from '../../trace/parse/errors.js';
import { count } from '../../base/base.js';
import { uriOf } from './uri.js';

export const LEVELS: Readonly<Record<Gravity, string>> = ['error', 'warning', 'note'];

/** Code scanning refuses a result without a region; of a file as a whole it is the first line. */
export const locationOf = ({ file, line = 1 }: Place): object => ({
  physicalLocation: { artifactLocation: { uri: uriOf(file) }, region: { startLine: line } },
});

/** Code scanning refuses a run with more of them, and a result with more places. */
export const MAX_RESULTS = 25_000;
export const MAX_PLACES = 1000;

export interface SarifResult {
  readonly ruleId: string;
  readonly level: string;
  readonly message: { readonly text: string };
  readonly locations: readonly object[];
}

const COSTS: Readonly<Record<Severity, string>> = {
  consensus: 'Where it is broken two values were chosen, or something like it happened.',
  safety:
    'Where it is broken agreement may be lost; the message says whether it can be in this case.',
  deviation: 'To break it is harmless by itself.',
  warning: 'To break it is allowed, and worth a look.',
};

const descriptor = (id: string, sentence: string, help: string, level: string): object => ({
  id,
  shortDescription: { text: sentence },
  fullDescription: { text: sentence },
  help: { text: help },
  defaultConfiguration: { level },
});

const OF_RULES = new Map(
  RULES.map(({ id, sentence, severity }) => [
    id,
    descriptor(
      id,
      sentence,
      `${sentence} ${COSTS[severity]} spec/synod.md, which comes with paxcheck, has the rule in full.`,
      LEVELS[gravityOf(severity)],
    ),
  ]),
);

/** Of what is no rule: a property of a whole cluster, a file that is not understood, an adapter that failed. */
function described({ ruleId, level }: SarifResult): object {
  const sentence =
    (ruleId === CLIENTS_AGREE.id ? CLIENTS_AGREE : PROPERTIES.find(({ name }) => name === ruleId))
      ?.sentence ?? `${ruleId}: nothing can be said of the subject before this is mended.`;
  return descriptor(
    ruleId,
    sentence,
    `${sentence} The message says what was expected, and what was found.`,
    level,
  );
}

/** The gravest, in their order. */
function fitting<Result extends SarifResult>(results: readonly Result[]): readonly Result[] {
  if (results.length <= MAX_RESULTS) return results;
  return LEVELS_IN_ORDER.flatMap((level) =>
    results.filter((result) => result.level === level),
  ).slice(0, MAX_RESULTS);
}

const LEVELS_IN_ORDER = Object.values(LEVELS);

/** A message about the run itself. Unlike a result, it raises no alert in code scanning. */
export interface SarifNotification {
  readonly level: string;
  readonly message: { readonly text: string };
  readonly locations?: readonly object[];
}

const omittedResults = (more: number): SarifNotification => ({
  level: 'warning',
  message: {
    text: `${count(more)} more results are left out, the least grave first: code scanning takes ${count(MAX_RESULTS)}. All are in the other formats.`,
  },
});

/** Half a character is no text; JSON.stringify writes it as an escape. */
const wholeCharacters = (json: string): string =>
  json.replace(/(?<!\\)((?:\\\\)*)\\ud[89a-f][0-9a-f]{2}/g, '$1\ufffd');

/** `version`: of paxcheck. */
export function sarifText(
  version: string,
  results: readonly SarifResult[],
  notes: readonly SarifNotification[] = [],
): string {
  const rules = new Map(OF_RULES);
  for (const result of results)
    if (!rules.has(result.ruleId)) rules.set(result.ruleId, described(result));
  const shown = fitting(results);
  const more = results.length - shown.length;
  const notifications = [...(more > 0 ? [omittedResults(more)] : []), ...notes];
  return wholeCharacters(
    JSON.stringify({
      $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
      version: '2.1.0',
      runs: [
        {
          tool: { driver: { name: 'paxcheck', version, rules: [...rules.values()] } },
          ...(notifications.length > 0 && {
            invocations: [{ executionSuccessful: true, toolExecutionNotifications: notifications }],
          }),
          results: shown,
        },
      ],
    }),
  );
}

const FILE_AND_LINE = /^((?:[A-Za-z]:)?[^\s:]+):([1-9]\d{0,8})(?::\d+)?$/;

/** `acceptor.go:88` or `acceptor.go:88:5` as file and line; undefined for anything else. */
export function sourcePlace(loc: string): Required<Place> | undefined {
  const match = FILE_AND_LINE.exec(loc);
  return match === null ? undefined : { file: match[1]!, line: Number(match[2]) };
}
