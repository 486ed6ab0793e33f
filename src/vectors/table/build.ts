/**
 * Builds a vector file from groups of cases. The file's table is the union of the conditions of all
 * cases. The union is sound, because each listed justification or conflict holds in any history. It
 * is complete, because each case contributes all justifications that can occur in that case.
 */

import { range } from '../../../model/util/lists.js';
import { ABILITY_SENTENCES, formatRulesFor, ruleExplanation } from './explanations.js';
import {
  type Ability,
  type GroupEntry,
  type OutputEntry,
  type Prohibition,
  type Requirement,
  type VectorFile,
  type WaitEntry,
  VECTORS_FORMAT,
  VECTORS_VERSION,
} from './format.js';
import type { OutputConditions, Role } from './role.js';
import { inputText, waitText } from './step-text.js';
import {
  type CaseGroup,
  type Input,
  type Step,
  type TestCase,
  type Wait,
  AWKWARD_VALUES,
  LEADER_COUNT,
  inputsOf,
} from './steps.js';

const FIRST_WIDE_BALLOT = 2 ** 31;

/** Compares by code unit, so that the files do not depend on the locale. */
const compareText = (a: string, b: string): number => (a < b ? -1 : Number(a > b));

const sortedRecord = <T>(entries: Iterable<readonly [string, T]>): Record<string, T> =>
  Object.fromEntries([...entries].sort(([a], [b]) => compareText(a, b)));

const joined = (names: readonly string[]): string => [...new Set(names)].sort().join(' ');

/** Returns the sets of names, each joined by spaces, that contain no other set. */
function minimalSets(joinedSets: ReadonlySet<string>): string[][] {
  const sets = [...joinedSets].sort().map((text) => (text === '' ? [] : text.split(' ')));
  return sets.filter(
    (set) =>
      !sets.some((other) => other.length < set.length && other.every((name) => set.includes(name))),
  );
}

/** Returns one prohibition for all conflicting names that have the same exceptions. */
function prohibitionsOf(
  rule: string,
  conflicts: ReadonlyMap<string, ReadonlySet<string>>,
): Prohibition[] {
  const unlessOf = (name: string): string[][] => minimalSets(conflicts.get(name)!);
  const groups = Map.groupBy([...conflicts.keys()].sort(), (name) =>
    JSON.stringify(unlessOf(name)),
  );
  return [...groups.values()].map((names) => {
    const unless = unlessOf(names[0]!);
    return { rule, names, ...(unless.length > 0 && { unless }) };
  });
}

const implies = (premise: Requirement, conclusion: Requirement): boolean =>
  premise.anyOf.every((seen) =>
    conclusion.anyOf.some((names) => names.every((name) => seen.includes(name))),
  );

/**
 * Maps each fact to the first one that exactly the same inputs record, since no case can tell the
 * two apart. Without this, a promise would need two facts for each slot in which nobody votes.
 */
function synonymsOf(
  role: Role,
  inputByName: ReadonlyMap<string, Input>,
  outputFacts: ReadonlySet<string>,
): Map<string, string> {
  const records = [...inputByName].flatMap(([name, input]) =>
    [...new Set([name, ...role.factsOf(input)])].map((fact) => ({ fact, name })),
  );
  const firstByInputs = new Map<string, string>();
  const synonyms = new Map<string, string>();
  for (const [fact, sources] of Map.groupBy(records, (record) => record.fact)) {
    if (outputFacts.has(fact)) continue;
    const inputs = joined(sources.map(({ name }) => name));
    if (!firstByInputs.has(inputs)) firstByInputs.set(inputs, fact);
    synonyms.set(fact, firstByInputs.get(inputs)!);
  }
  return synonyms;
}

/** Accumulates the conditions on one output over all cases. */
class MergedConditions {
  private readonly justifications: Set<string>[];
  /** For each rule and conflicting name, the sets of names that lift the conflict. */
  private readonly conflictsByRule = new Map<string, Map<string, Set<string>>>();

  constructor(readonly first: OutputConditions) {
    this.justifications = first.needs.map(() => new Set());
  }

  add({ needs, notAfter }: OutputConditions): void {
    for (const [index, { anyOf }] of needs.entries())
      for (const names of anyOf) this.justifications[index]!.add(joined(names));
    for (const { rule, names, unless = [] } of notAfter)
      for (const name of names) {
        const conflicts = this.conflictsByRule.get(rule) ?? new Map<string, Set<string>>();
        const exceptions = conflicts.get(name) ?? new Set();
        for (const exception of unless) exceptions.add(joined(exception));
        this.conflictsByRule.set(rule, conflicts.set(name, exceptions));
      }
  }

  toEntry({ notation }: Role, synonyms: ReadonlyMap<string, string>): OutputEntry {
    const { output, facts, needs } = this.first;
    const message = notation.outputJson(output);
    const renamed = (names: string): string =>
      joined(names.split(' ').map((name) => synonyms.get(name) ?? name));
    const justifications = this.justifications.map((sets) => new Set([...sets].map(renamed)));
    const mergedNeeds = needs
      .map(({ rule }, index) => ({ rule, anyOf: minimalSets(justifications[index]!) }))
      .filter(({ anyOf }) => anyOf[0]?.length !== 0)
      // A runner reports the first requirement that fails, which an implied one never is.
      .filter((need, index, all) => !all.slice(0, index).some((earlier) => implies(earlier, need)));
    // No runner gets past a requirement that can never hold.
    if (mergedNeeds.at(-1)?.anyOf.length === 0)
      return { message, facts: [], needs: mergedNeeds, notAfter: [] };
    return {
      message,
      facts,
      needs: mergedNeeds,
      notAfter: Object.entries(sortedRecord(this.conflictsByRule)).flatMap(([rule, conflicts]) =>
        prohibitionsOf(rule, conflicts),
      ),
    };
  }
}

function buildOutputs(
  role: Role,
  cases: readonly TestCase[],
  inputByName: ReadonlyMap<string, Input>,
  ownBallotCount: number,
): Record<string, OutputEntry> {
  const prepares = range(1, ownBallotCount).map((own): OutputConditions => ({
    output: { kind: 'prepare', ballot: own * LEADER_COUNT },
    facts: [],
    needs: [],
    notAfter: [],
  }));
  const mergedByName = new Map<string, MergedConditions>();
  for (const conditions of new Set([...prepares, ...cases.flatMap(role.conditionsOf)])) {
    const name = role.notation.outputName(conditions.output);
    if (!mergedByName.has(name)) mergedByName.set(name, new MergedConditions(conditions));
    mergedByName.get(name)!.add(conditions);
  }
  const outputFacts = [...mergedByName].flatMap(([name, { first }]) => [name, ...first.facts]);
  const synonyms = synonymsOf(role, inputByName, new Set(outputFacts));
  return sortedRecord(
    [...mergedByName].map(([name, merged]) => [name, merged.toEntry(role, synonyms)]),
  );
}

function buildWaits({ notation }: Role, waits: readonly Wait[]): Record<string, WaitEntry> {
  const entryByName = new Map<string, WaitEntry>();
  for (const wait of new Set(waits)) {
    const { label, until, retry, times } = wait;
    const entry = {
      text: waitText(notation, wait),
      until: until.map((output) => notation.outputName(output)),
      retry: retry.map((input) => notation.inputName(input)),
      times,
    };
    const earlierEntry = entryByName.get(`?${label}`) ?? entry;
    if (JSON.stringify(earlierEntry) !== JSON.stringify(entry))
      throw new Error(`two different waits have the label ${label}`);
    entryByName.set(`?${label}`, entry);
  }
  return sortedRecord(entryByName);
}

function abilitiesOf(input: Input): Ability[] {
  const votes = [
    ...('vote' in input ? [input.vote] : []),
    ...('votes' in input ? input.votes : []),
  ];
  const ballots = votes.map(({ ballot }) => ballot);
  if ('ballot' in input) ballots.push(input.ballot + ('gap' in input ? input.gap : 0));
  const values = [...votes, ...('value' in input ? [input] : [])].map(({ value }) => value);
  const awkwardValues: string[] = Object.values(AWKWARD_VALUES);
  const isNeeded: Partial<Record<Ability, boolean>> = {
    restart: input.kind === 'restart',
    'pending-writes': 'hold' in input,
    'wide-ballots': ballots.some((ballot) => ballot >= FIRST_WIDE_BALLOT),
    'any-strings': values.some((value) => awkwardValues.includes(value)),
    'prepare-from': 'from' in input,
    decided: input.kind === 'decided',
    trim: input.kind === 'trim' || 'floor' in input,
    install: input.kind === 'install',
  };
  return (Object.keys(isNeeded) as Ability[]).filter((ability) => isNeeded[ability]);
}

/** Splits a group by the abilities that its cases need, so that each part can be skipped alone. */
function splitGroup({ notation }: Role, group: CaseGroup): GroupEntry[] {
  const stepName = (step: Step): string =>
    step.kind === 'wait' ? `?${step.label}` : notation.inputName(step);
  const partById = new Map<string, { requires: Ability[]; cases: Set<string> }>();
  for (const testCase of group.cases) {
    const abilities = [...(group.requires ?? []), ...inputsOf(testCase).flatMap(abilitiesOf)];
    const requires = [...new Set(abilities)].sort();
    const id = [group.id, ...requires].join('+');
    if (!partById.has(id)) partById.set(id, { requires, cases: new Set() });
    partById.get(id)!.cases.add(testCase.map(stepName).join(' '));
  }
  return Object.entries(sortedRecord(partById)).map(([id, { requires, cases }]) => ({
    id,
    about: group.about,
    requires,
    ...(group.unless && { unless: group.unless }),
    progress: group.isProgress ?? false,
    // Short cases come first, so that the first failure is the easiest to read.
    cases: [...cases].sort(
      (a, b) => a.split(' ').length - b.split(' ').length || compareText(a, b),
    ),
  }));
}

export function buildVectorFile(id: string, role: Role, groups: readonly CaseGroup[]): VectorFile {
  const { init, limits, ignored, unlisted, notation } = role;
  const cases = groups.flatMap((group) => group.cases);
  const ownBallots = role.ownBallotCount
    ? {
        multipleOf: LEADER_COUNT,
        count: role.ownBallotCount,
        rule: 'ballot-owned',
        ...(role.replyKinds && { replyKinds: role.replyKinds }),
      }
    : undefined;
  const inputByName = new Map(
    cases.flatMap(inputsOf).map((input) => [notation.inputName(input), input]),
  );
  const outputs = buildOutputs(role, cases, inputByName, ownBallots?.count ?? 0);
  const conditions = Object.values(outputs).flatMap(({ needs, notAfter }) => [
    ...needs,
    ...notAfter,
  ]);
  const usedNames = new Set(
    conditions.flatMap((condition) =>
      'anyOf' in condition
        ? condition.anyOf.flat()
        : [...condition.names, ...(condition.unless ?? []).flat()],
    ),
  );
  const inputs = [...inputByName].map(([name, input]) => {
    const facts = role.factsOf(input).filter((fact) => fact !== name && usedNames.has(fact));
    const json = notation.inputJson(input);
    return [
      name,
      { text: inputText(notation, input), input: json, facts: [...new Set(facts)] },
    ] as const;
  });
  const ruleIds = [
    ...Object.values(unlisted),
    ...[...conditions, ...(ownBallots ? [ownBallots] : [])].map(({ rule }) => rule),
  ];
  return {
    format: VECTORS_FORMAT,
    version: VECTORS_VERSION,
    id,
    init,
    ...(ownBallots && { ownBallots }),
    ...(role.promiseSlots !== undefined && { promiseSlots: role.promiseSlots }),
    limits,
    ignored,
    unlisted,
    rules: {
      ...sortedRecord([...new Set(ruleIds)].map((rule) => [rule, ruleExplanation(rule, role)])),
      ...formatRulesFor(init),
    },
    abilities: ABILITY_SENTENCES,
    inputs: sortedRecord(inputs),
    outputs,
    waits: buildWaits(
      role,
      cases.flat().filter((step) => step.kind === 'wait'),
    ),
    groups: groups.flatMap((group) => splitGroup(role, group)),
  };
}
