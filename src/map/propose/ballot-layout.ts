/** Finds out from the log which part of a ballot is its round, its owner or its slot. */

import { type Candidate, isCaptured, isPhaseOne } from './candidates.js';
import { isNumber, partsOf } from './compounds.js';
import { type MessageShape, type SampleLine, textOf } from './shapes.js';
import { CONFIDENCE, OWNER_LABEL, labelConfidence, splitIdentifiers } from './vocabulary.js';

export interface BallotLayout {
  /** The name of each part, in the order in which the log writes them. */
  readonly names: readonly string[];
  /** The positions of the parts that make up the ballot, most significant first. */
  readonly order: readonly number[];
  /** The position of the part that numbers the slots. */
  readonly slot?: number;
}

const WHOLE: BallotLayout = { names: ['ballot'], order: [0] };

interface Sighting {
  readonly node: string;
  readonly parts: readonly string[];
}

/** Returns the label of each part of the message's ballot. */
export function partLabelsOf({ roles: { ballot } }: Pick<Candidate, 'roles'>): string[] {
  if (ballot === undefined) return [];
  const { type, values, partFields } = ballot.variable;
  if (partFields !== undefined) return partFields.map((field) => field.split('.').at(-1)!);
  return type === 'pair' ? partsOf([...values][0]!).map(({ label }) => label) : [''];
}

function sightingsOf(candidates: readonly Candidate[], ...kinds: string[]): Sighting[][] {
  return candidates
    .filter(({ kind }) => kinds.includes(kind))
    .map(({ shape, roles: { ballot } }) => {
      const { variable } = ballot!;
      const textsOf = (line: SampleLine): string[] =>
        variable.partFields?.map((field) => line.fields[field] ?? '') ??
        partsOf(textOf(line, variable) ?? '').map(({ text }) => text);
      return shape.lines.map((line) => ({ node: line.node, parts: textsOf(line) }));
    });
}

/** An owner is constant for each leader, differs between leaders, and may repeat the leader's name. */
function ownerScoreOf(position: number, label: string, sent: readonly Sighting[]): number {
  if (OWNER_LABEL.test(splitIdentifiers(label))) return 4;
  const texts = sent.map(({ parts }) => parts[position] ?? '');
  const pairCount = new Set(sent.map(({ node }, index) => `${node} ${texts[index]!}`)).size;
  if (pairCount > new Set(sent.map(({ node }) => node)).size) return 0;
  const isName = sent.every(({ node }, index) => /[0-9]+(?=\D*$)/.exec(node)?.[0] === texts[index]);
  return 1 + Number(new Set(texts).size === pairCount) + Number(isName);
}

/** Returns true if no acceptor goes back to a lower ballot when the parts have this order. */
function isAscending(order: readonly number[], answers: readonly Sighting[][]): boolean {
  const keyOf = ({ parts }: Sighting): string => order.map((index) => parts[index]).join(' ');
  const { compare } = new Intl.Collator('en', { numeric: true });
  return answers
    .flatMap((sightings) => [...Map.groupBy(sightings, ({ node }) => node).values()])
    .every((own) => own.slice(1).every((next, i) => compare(keyOf(own[i]!), keyOf(next)) <= 0));
}

/**
 * `candidates` are the nodes' own steps, with ballots of equally many parts. Returns undefined if a
 * third part may or may not be the slot.
 */
function guessBallotLayout(
  candidates: readonly Candidate[],
  mentionsSlots: boolean,
): BallotLayout | undefined {
  const allLabels = candidates.map(partLabelsOf);
  const labels = allLabels.find((found) => found[0] !== '') ?? allLabels[0] ?? [];
  if (labels.length < 2) return WHOLE;
  const positions = [...labels.keys()];
  const sent = sightingsOf(candidates, 'prepare', 'accept').flat();
  const answers = sightingsOf(candidates, 'promise', 'accepted');
  const all = [...sent, ...answers.flat(), ...sightingsOf(candidates, 'decided').flat()];
  const valuesAt = (index: number): string[] => all.map(({ parts }) => parts[index] ?? '');
  const scores = positions.map((index) =>
    valuesAt(index).every(isNumber) ? ownerScoreOf(index, labels[index]!, sent) : 5,
  );
  const best = Math.max(...scores);
  const owner = scores.lastIndexOf(best);
  const counters = positions.filter((index) => index !== owner);
  const round = owner === 0 ? 1 : owner - 1;
  let slot = counters.find((index) => labelConfidence(labels[index]!, 'slot') === CONFIDENCE.clear);
  if (counters.length === 1) slot = undefined;
  else if (slot === undefined && !candidates.some(({ roles }) => 'slot' in roles)) {
    slot = counters.find((index) => index !== round && new Set(valuesAt(index)).size > 1);
    if (slot !== undefined && (!mentionsSlots || labels[slot] !== '')) return undefined;
  }
  const written = positions.filter((index) => index !== slot);
  const guessed = [...written.filter((index) => index !== owner), owner];
  // Any total order is valid, so the acceptors' behaviour may overrule the convention.
  const other = scores.indexOf(best) === owner ? written : guessed.toReversed();
  const isOverruled = !isAscending(guessed, answers) && isAscending(other, answers);
  const nameOf = (index: number): string => {
    if (index === owner) return 'owner';
    if (index === slot) return 'slot';
    return guessed.length === 2 ? 'round' : `round${guessed.indexOf(index) + 1}`;
  };
  return {
    names: positions.map(nameOf),
    order: isOverruled ? other : guessed,
    ...(slot !== undefined && { slot }),
  };
}

/** Separates the steps whose ballots can be read whole and in one order from the others. */
export function splitByBallots(
  steps: readonly Candidate[],
  shapes: readonly MessageShape[],
): { layout: BallotLayout; unsure: Candidate[] } {
  const withBallot = steps.filter(({ roles }) => 'ballot' in roles);
  const partCount = partLabelsOf(
    withBallot.find(
      ({ kind, roles }) => isPhaseOne(kind) && roles.ballot!.variable.type === 'pair',
    ) ??
      withBallot.find(({ roles }) => roles.ballot!.variable.type === 'pair') ??
      withBallot[0] ?? { roles: {} },
  ).length;
  const alike = withBallot.filter((step) => partLabelsOf(step).length === partCount);
  const mentionsSlots = shapes.some(({ tokens }) =>
    tokens.some(
      ({ text }) => /^block/i.test(text) || labelConfidence(text, 'slot') === CONFIDENCE.clear,
    ),
  );
  const layout = guessBallotLayout(alike, mentionsSlots);
  if (layout === undefined) return { layout: WHOLE, unsure: [...steps] };
  // A template cannot take apart a field that holds the ballot as text.
  const isReordered =
    layout.slot !== undefined || layout.order.some((part, index) => part !== index);
  const isText = ({ roles: { ballot } }: Candidate): boolean =>
    !isCaptured(ballot) && ballot!.variable.partFields === undefined;
  return {
    layout,
    unsure: withBallot.filter((step) => !alike.includes(step) || (isReordered && isText(step))),
  };
}
