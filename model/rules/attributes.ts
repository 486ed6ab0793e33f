/**
 * States which evidence each rule of single-decree Paxos and Multi-Paxos depends on. A checker needs
 * this to judge a trace that omits events or fields. A rule without a row is a type error.
 *
 * The rows are kept apart from rules.ts so that a bundle can name rules without including them.
 */

import type { PaxosRuleId } from './rules.js';

/** The kinds of trace event that rules depend on; spec/trace-format.md defines them. */
export type EvidenceKind =
  | 'propose'
  | 'prepare'
  | 'promise'
  | 'accept'
  | 'accepted'
  | 'chosen'
  | 'decided'
  | 'applied'
  | 'returned'
  | 'crash'
  | 'restart'
  | 'state';

type Trait =
  /** The rule compares the values of ballots. */
  | 'compares-values'
  /** The rule depends on the promises that acceptors have made. */
  | 'uses-promises'
  /** A violation is a contradiction between logged events, so no missing event explains it. */
  | 'contradiction'
  /** The rule belongs to phase 1, which the leader of the lowest ballot may skip. */
  | 'phase-1'
  /** A node violates the rule by answering a message that has not been sent yet. */
  | 'causality'
  /** An acceptor violates the rule by acting in a ballot below its promise. */
  | 'below-promise'
  /** A register violates the rule by design, because its value may change. */
  | 'fixed-value'
  /** The rule is checked once for a whole trace, not in each slot. */
  | 'whole-trace';

interface RuleAttributes {
  /** The kinds of event whose value or reported votes the rule reads. */
  readonly reads: readonly EvidenceKind[];
  readonly traits: readonly Trait[];
  /** Null unless the rule goes unchecked when a kind of event is not logged completely. */
  readonly needs: {
    /** The kinds of event that exercise the rule. */
    readonly triggers: readonly EvidenceKind[];
    /** The kind of event that must be logged completely. */
    readonly complete: EvidenceKind;
    /** The kinds of earlier event whose absence violates the rule. */
    readonly prerequisites: readonly EvidenceKind[];
  } | null;
}

export const RULE_ATTRIBUTES: Readonly<Record<PaxosRuleId, RuleAttributes>> = {
  'promise-kept': { reads: [], traits: ['uses-promises', 'below-promise'], needs: null },
  'promise-monotone': { reads: [], traits: ['below-promise'], needs: null },
  'promise-has-prepare': {
    reads: [],
    traits: ['causality'],
    needs: { triggers: ['promise'], complete: 'prepare', prerequisites: ['prepare'] },
  },
  'promise-reports-highest-vote': {
    reads: ['promise'],
    traits: ['uses-promises'],
    needs: { triggers: ['promise'], complete: 'accepted', prerequisites: ['accepted'] },
  },
  'promise-covers-slots': { reads: ['promise'], traits: ['uses-promises'], needs: null },
  'ballot-owned': { reads: [], traits: ['contradiction'], needs: null },
  'ballot-opened': {
    reads: [],
    traits: ['phase-1'],
    needs: { triggers: ['accept'], complete: 'prepare', prerequisites: ['prepare'] },
  },
  'one-value-per-ballot': {
    reads: ['accept'],
    traits: ['compares-values', 'contradiction'],
    needs: null,
  },
  'accept-has-quorum': {
    reads: [],
    traits: ['uses-promises', 'phase-1'],
    needs: { triggers: ['accept', 'accepted'], complete: 'promise', prerequisites: ['promise'] },
  },
  'accept-takes-highest-vote': {
    reads: ['accept'],
    traits: ['compares-values', 'uses-promises', 'phase-1', 'fixed-value'],
    needs: null,
  },
  'vote-has-proposal': {
    reads: ['accepted', 'promise', 'restart', 'state'],
    traits: ['compares-values', 'causality'],
    needs: { triggers: ['accepted'], complete: 'accept', prerequisites: ['accept'] },
  },
  'one-vote-per-ballot': {
    reads: ['accepted', 'promise', 'restart', 'state'],
    traits: ['compares-values', 'contradiction'],
    needs: null,
  },
  'vote-monotone': {
    reads: [],
    traits: [],
    needs: { triggers: ['accepted'], complete: 'accepted', prerequisites: [] },
  },
  'decision-has-quorum': {
    reads: ['chosen', 'decided'],
    traits: ['compares-values'],
    needs: {
      triggers: ['chosen', 'decided', 'returned'],
      complete: 'accepted',
      prerequisites: ['accepted'],
    },
  },
  agreement: {
    reads: ['chosen', 'decided'],
    traits: ['compares-values', 'contradiction', 'fixed-value'],
    needs: null,
  },
  'decision-stable': {
    reads: ['chosen', 'decided'],
    traits: ['compares-values', 'contradiction', 'fixed-value'],
    needs: null,
  },
  validity: {
    reads: ['accept', 'accepted', 'chosen', 'decided'],
    traits: ['compares-values'],
    needs: {
      triggers: ['accepted', 'chosen', 'decided', 'applied'],
      complete: 'propose',
      prerequisites: ['propose', 'accept'],
    },
  },
  'applied-is-decided': {
    reads: [],
    traits: ['compares-values'],
    needs: { triggers: ['applied'], complete: 'accepted', prerequisites: ['accepted'] },
  },
  'applied-in-order': { reads: [], traits: [], needs: null },
  'read-is-fresh': { reads: [], traits: [], needs: null },
  'configuration-of-slot': { reads: [], traits: ['contradiction'], needs: null },
  'restart-remembers': { reads: ['restart', 'state'], traits: ['uses-promises'], needs: null },
  'down-is-silent': {
    reads: [],
    traits: ['whole-trace'],
    needs: { triggers: ['crash'], complete: 'restart', prerequisites: [] },
  },
  'quorums-intersect': { reads: [], traits: ['whole-trace'], needs: null },
  'needless-refusal': { reads: [], traits: [], needs: null },
};

/** Returns undefined for a rule of another catalogue, such as a rule on clients. */
export const attributesOf = (rule: string): RuleAttributes | undefined =>
  RULE_ATTRIBUTES[rule as PaxosRuleId];

export const hasTrait = (rule: string, trait: Trait): boolean =>
  attributesOf(rule)?.traits.includes(trait) === true;
