/** Former names of `paxcheck/model` exports. They keep working, and editors mark them as deprecated. */
export {
  /** @deprecated Use `FailedConjunct`. */
  type FailedConjunct as Blocked,
} from '../model/guard.js';
export {
  /** @deprecated Use `Appender`. */
  type Appender as Grow,
  /** @deprecated Use `sortHistory`. */
  sortHistory as inOrder,
  /** @deprecated Use `addReply`. */
  addReply as say,
  /** @deprecated Use `addReplyWith`. */
  addReplyWith as sayGrowing,
} from '../model/history.js';
export {
  /** @deprecated Use `acceptorsThatPromised`. */
  acceptorsThatPromised as acceptorsHeard,
  /** @deprecated Use `promisesForBallot`. */
  promisesForBallot as hearsOwnBallot,
  /** @deprecated Use `adoptionCases`. */
  adoptionCases as waysToAdopt,
} from '../model/leader.js';
export {
  /** @deprecated Use `MessageHistory`. */
  type MessageHistory as Said,
} from '../model/learner.js';
export {
  /** @deprecated Use `safetyPropertyNames`. */
  safetyPropertyNames as promisesOf,
} from '../model/properties/invariants.js';
export {
  /** @deprecated Use `PropertyDescription`. */
  type PropertyDescription as Described,
} from '../model/properties/properties.js';
export {
  /** @deprecated Use `ProtocolProperty`. */
  type ProtocolProperty as Claim,
} from '../model/protocol.js';
export {
  /** @deprecated Use `ObservedVotes`. */
  type ObservedVotes as Known,
} from '../model/quorum.js';
export {
  /** @deprecated Use `MappedStep`. */
  type MappedStep as Mapped,
} from '../model/refinement/refinement.js';
export {
  /** @deprecated Use `lineageOf`. */
  lineageOf as lineOf,
  /** @deprecated Use `derivesFromHighest`. */
  derivesFromHighest as madeFromHighest,
} from '../model/register.js';
export {
  /** @deprecated Use `LINEARIZABILITY_RULE`. */
  LINEARIZABILITY_RULE as CLIENTS_AGREE,
  /** @deprecated Use `SeverityRank`. */
  type SeverityRank as Gravity,
  /** @deprecated Use `CHECKED_RULE_IDS`. */
  CHECKED_RULE_IDS as JUDGED_RULES,
  /** @deprecated Use `worstVerdict`. */
  worstVerdict as gravestOf,
  /** @deprecated Use `severityRankOf`. */
  severityRankOf as gravityOf,
  /** @deprecated Use `isSafetySeverity`. */
  isSafetySeverity as isOfSafety,
} from '../model/rules/rules.js';
export {
  /** @deprecated Use `fastAnyValue`. */
  fastAnyValue as anyOf,
  /** @deprecated Use `learnActions`. */
  learnActions as learningOf,
  /** @deprecated Use `isAnyProposal`. */
  isAnyProposal as letsClients,
  /** @deprecated Use `messageHistoryOf`. */
  messageHistoryOf as saidIn,
} from '../model/synod.js';
export {
  /** @deprecated Use `compareReplies`. */
  compareReplies as byRelease,
} from '../model/types.js';
