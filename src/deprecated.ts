/**
 * Names that `paxcheck` exported before it was split into three entry points. They keep working, and
 * editors mark them as deprecated.
 */

import * as numbers from './base/base.js';
import * as temp from './base/temp-error.js';
import * as model from './model.js';
import * as text from './report/text/run.js';
import type * as wire from './trace/wire/wire.js';

/** @deprecated Import `CONSENSUS` from 'paxcheck/model'. */
export const CONSENSUS: typeof model.CONSENSUS = model.CONSENSUS;
/** @deprecated Import `CONSENSUS_INVARIANTS` from 'paxcheck/model'. */
export const CONSENSUS_INVARIANTS: typeof model.CONSENSUS_INVARIANTS = model.CONSENSUS_INVARIANTS;
/** @deprecated Import `EMPTY_HISTORY` from 'paxcheck/model'. */
export const EMPTY_HISTORY: typeof model.EMPTY_HISTORY = model.EMPTY_HISTORY;
/** @deprecated Import `LEGITIMATE_VARIANTS` from 'paxcheck/model'. */
export const LEGITIMATE_VARIANTS: typeof model.LEGITIMATE_VARIANTS = model.LEGITIMATE_VARIANTS;
/** @deprecated Import `MUTANTS` from 'paxcheck/model'. */
export const MUTANTS: typeof model.MUTANTS = model.MUTANTS;
/** @deprecated Import `NO_BALLOT` from 'paxcheck/model'. */
export const NO_BALLOT: typeof model.NO_BALLOT = model.NO_BALLOT;
/** @deprecated Import `PLAIN_NAMES` from 'paxcheck/model'. */
export const PLAIN_NAMES: typeof model.PLAIN_NAMES = model.PLAIN_NAMES;
/** @deprecated Import `PROPERTIES` from 'paxcheck/model'. */
export const PROPERTIES: typeof model.PROPERTIES = model.PROPERTIES;
/** @deprecated Import `RULES` from 'paxcheck/model'. */
export const RULES: typeof model.RULES = model.RULES;
/** @deprecated Import `VOTING_INVARIANTS` from 'paxcheck/model'. */
export const VOTING_INVARIANTS: typeof model.VOTING_INVARIANTS = model.VOTING_INVARIANTS;
/** @deprecated Import `acceptGuard` from 'paxcheck/model'. */
export const acceptGuard: typeof model.acceptGuard = model.acceptGuard;
/** @deprecated Import `acceptorMachine` from 'paxcheck/model'. */
export const acceptorMachine: typeof model.acceptorMachine = model.acceptorMachine;
/** @deprecated Import `acceptorWith` from 'paxcheck/model'. */
export const acceptorWith: typeof model.acceptorWith = model.acceptorWith;
/** @deprecated Import `actionsOf` from 'paxcheck/model'. */
export const actionsOf: typeof model.actionsOf = model.actionsOf;
/** @deprecated Import `adoptsHighest` from 'paxcheck/model'. */
export const adoptsHighest: typeof model.adoptsHighest = model.adoptsHighest;
/** @deprecated Import `afterStep` from 'paxcheck/model'. */
export const afterStep: typeof model.afterStep = model.afterStep;
/** @deprecated Import `agreement` from 'paxcheck/model'. */
export const agreement: typeof model.agreement = model.agreement;
/** @deprecated Import `allows` from 'paxcheck/model'. */
export const allows: typeof model.allows = model.allows;
/** @deprecated Import `anyPromisesAdopt` from 'paxcheck/model'. */
export const anyPromisesAdopt: typeof model.anyPromisesAdopt = model.anyPromisesAdopt;
/** @deprecated Import `asConsensus` from 'paxcheck/model'. */
export const asConsensus: typeof model.asConsensus = model.asConsensus;
/** @deprecated Import `asVoting` from 'paxcheck/model'. */
export const asVoting: typeof model.asVoting = model.asVoting;
/** @deprecated Import `ballotOwned` from 'paxcheck/model'. */
export const ballotOwned: typeof model.ballotOwned = model.ballotOwned;
/** @deprecated Import `blockedBy` from 'paxcheck/model'. */
export const blockedBy: typeof model.blockedBy = model.blockedBy;
/** @deprecated Import `blockers` from 'paxcheck/model'. */
export const blockers: typeof model.blockers = model.blockers;
/** @deprecated Import `cannotVoteAt` from 'paxcheck/model'. */
export const cannotVoteAt: typeof model.cannotVoteAt = model.cannotVoteAt;
/** @deprecated Import `choose` from 'paxcheck/model'. */
export const choose: typeof model.choose = model.choose;
/** @deprecated Import `chosenByVotes` from 'paxcheck/model'. */
export const chosenByVotes: typeof model.chosenByVotes = model.chosenByVotes;
/** @deprecated Import `chosenValues` from 'paxcheck/model'. */
export const chosenValues: typeof model.chosenValues = model.chosenValues;
/** @deprecated Import `chosenVotes` from 'paxcheck/model'. */
export const chosenVotes: typeof model.chosenVotes = model.chosenVotes;
/** @deprecated Import `consensusStep` from 'paxcheck/model'. */
export const consensusStep: typeof model.consensusStep = model.consensusStep;
/** @deprecated Import `consensusSuccessors` from 'paxcheck/model'. */
export const consensusSuccessors: typeof model.consensusSuccessors = model.consensusSuccessors;
/** @deprecated Import `countedIsQuorum` from 'paxcheck/model'. */
export const countedIsQuorum: typeof model.countedIsQuorum = model.countedIsQuorum;
/** @deprecated Import `decisionHasQuorum` from 'paxcheck/model'. */
export const decisionHasQuorum: typeof model.decisionHasQuorum = model.decisionHasQuorum;
/** @deprecated Import `decisionStable` from 'paxcheck/model'. */
export const decisionStable: typeof model.decisionStable = model.decisionStable;
/** @deprecated Import `decisionWasPossible` from 'paxcheck/model'. */
export const decisionWasPossible: typeof model.decisionWasPossible = model.decisionWasPossible;
/** @deprecated Import `didNotVoteAt` from 'paxcheck/model'. */
export const didNotVoteAt: typeof model.didNotVoteAt = model.didNotVoteAt;
/** @deprecated Import `disjointQuorums` from 'paxcheck/model'. */
export const disjointQuorums: typeof model.disjointQuorums = model.disjointQuorums;
/** @deprecated Import `distinct` from 'paxcheck/model'. */
export const distinct: typeof model.distinct = model.distinct;
/** @deprecated Import `downIsSilent` from 'paxcheck/model'. */
export const downIsSilent: typeof model.downIsSilent = model.downIsSilent;
/** @deprecated Import `flexible` from 'paxcheck/model'. */
export const flexible: typeof model.flexible = model.flexible;
/** @deprecated Import `severityRankOf` from 'paxcheck/model'. */
export const gravityOf: typeof model.severityRankOf = model.severityRankOf;
/** @deprecated Import `grid` from 'paxcheck/model'. */
export const grid: typeof model.grid = model.grid;
/** @deprecated Import `guardedVoting` from 'paxcheck/model'. */
export const guardedVoting: typeof model.guardedVoting = model.guardedVoting;
/** @deprecated Import `hasVote` from 'paxcheck/model'. */
export const hasVote: typeof model.hasVote = model.hasVote;
/** @deprecated Import `promisesForBallot` from 'paxcheck/model'. */
export const hearsOwnBallot: typeof model.promisesForBallot = model.promisesForBallot;
/** @deprecated Import `hiddenVoteWasPossible` from 'paxcheck/model'. */
export const hiddenVoteWasPossible: typeof model.hiddenVoteWasPossible =
  model.hiddenVoteWasPossible;
/** @deprecated Import `highestPromise` from 'paxcheck/model'. */
export const highestPromise: typeof model.highestPromise = model.highestPromise;
/** @deprecated Import `highestVote` from 'paxcheck/model'. */
export const highestVote: typeof model.highestVote = model.highestVote;
/** @deprecated Import `highestVoteBelow` from 'paxcheck/model'. */
export const highestVoteBelow: typeof model.highestVoteBelow = model.highestVoteBelow;
/** @deprecated Import `sortHistory` from 'paxcheck/model'. */
export const inOrder: typeof model.sortHistory = model.sortHistory;
/** @deprecated Import `includesQuorum` from 'paxcheck/model'. */
export const includesQuorum: typeof model.includesQuorum = model.includesQuorum;
/** @deprecated Import `initialCluster` from 'paxcheck/model'. */
export const initialCluster: typeof model.initialCluster = model.initialCluster;
/** @deprecated Import `initialConsensus` from 'paxcheck/model'. */
export const initialConsensus: typeof model.initialConsensus = model.initialConsensus;
/** @deprecated Import `initialVoting` from 'paxcheck/model'. */
export const initialVoting: typeof model.initialVoting = model.initialVoting;
/** @deprecated Import `isEnabled` from 'paxcheck/model'. */
export const isEnabled: typeof model.isEnabled = model.isEnabled;
/** @deprecated Import `isSafetySeverity` from 'paxcheck/model'. */
export const isOfSafety: typeof model.isSafetySeverity = model.isSafetySeverity;
/** @deprecated Import `isOwnBallot` from 'paxcheck/model'. */
export const isOwnBallot: typeof model.isOwnBallot = model.isOwnBallot;
/** @deprecated Import `isSafeAt` from 'paxcheck/model'. */
export const isSafeAt: typeof model.isSafeAt = model.isSafeAt;
/** @deprecated Import `lenientLeader` from 'paxcheck/model'. */
export const lenientLeader: typeof model.lenientLeader = model.lenientLeader;
/** @deprecated Import `localStep` from 'paxcheck/model'. */
export const localStep: typeof model.localStep = model.localStep;
/** @deprecated Import `majorities` from 'paxcheck/model'. */
export const majorities: typeof model.majorities = model.majorities;
/** @deprecated Import `maxBal` from 'paxcheck/model'. */
export const maxBal: typeof model.maxBal = model.maxBal;
/** @deprecated Import `mayChoose` from 'paxcheck/model'. */
export const mayChoose: typeof model.mayChoose = model.mayChoose;
/** @deprecated Import `mayIncreaseMaxBal` from 'paxcheck/model'. */
export const mayIncreaseMaxBal: typeof model.mayIncreaseMaxBal = model.mayIncreaseMaxBal;
/** @deprecated Import `mayPromise` from 'paxcheck/model'. */
export const mayPromise: typeof model.mayPromise = model.mayPromise;
/** @deprecated Import `mayVote` from 'paxcheck/model'. */
export const mayVote: typeof model.mayVote = model.mayVote;
/** @deprecated Import `mayVoteFor` from 'paxcheck/model'. */
export const mayVoteFor: typeof model.mayVoteFor = model.mayVoteFor;
/** @deprecated Import `membersOf` from 'paxcheck/model'. */
export const membersOf: typeof model.membersOf = model.membersOf;
/** @deprecated Import `messagesIn` from 'paxcheck/model'. */
export const messagesIn: typeof model.messagesIn = model.messagesIn;
/** @deprecated Import `mutantNamed` from 'paxcheck/model'. */
export const mutantNamed: typeof model.mutantNamed = model.mutantNamed;
/** @deprecated Import `noneOtherChoosableAt` from 'paxcheck/model'. */
export const noneOtherChoosableAt: typeof model.noneOtherChoosableAt = model.noneOtherChoosableAt;
/** @deprecated Import `oneQuorumAdopts` from 'paxcheck/model'. */
export const oneQuorumAdopts: typeof model.oneQuorumAdopts = model.oneQuorumAdopts;
/** @deprecated Import `oneVotePerBallot` from 'paxcheck/model'. */
export const oneVotePerBallot: typeof model.oneVotePerBallot = model.oneVotePerBallot;
/** @deprecated Import `promiseHasPrepare` from 'paxcheck/model'. */
export const promiseHasPrepare: typeof model.promiseHasPrepare = model.promiseHasPrepare;
/** @deprecated Import `promiseKept` from 'paxcheck/model'. */
export const promiseKept: typeof model.promiseKept = model.promiseKept;
/** @deprecated Import `promiseMonotone` from 'paxcheck/model'. */
export const promiseMonotone: typeof model.promiseMonotone = model.promiseMonotone;
/** @deprecated Import `promiseReportsHighestVote` from 'paxcheck/model'. */
export const promiseReportsHighestVote: typeof model.promiseReportsHighestVote =
  model.promiseReportsHighestVote;
/** @deprecated Import `propertyNamed` from 'paxcheck/model'. */
export const propertyNamed: typeof model.propertyNamed = model.propertyNamed;
/** @deprecated Import `proposable` from 'paxcheck/model'. */
export const proposable: typeof model.proposable = model.proposable;
/** @deprecated Import `proposalContext` from 'paxcheck/model'. */
export const proposalContext: typeof model.proposalContext = model.proposalContext;
/** @deprecated Import `quorumOfPhase1` from 'paxcheck/model'. */
export const quorumOfPhase1: typeof model.quorumOfPhase1 = model.quorumOfPhase1;
/** @deprecated Import `quorumsIntersect` from 'paxcheck/model'. */
export const quorumsIntersect: typeof model.quorumsIntersect = model.quorumsIntersect;
/** @deprecated Import `referenceAcceptor` from 'paxcheck/model'. */
export const referenceAcceptor: typeof model.referenceAcceptor = model.referenceAcceptor;
/** @deprecated Import `referenceLeader` from 'paxcheck/model'. */
export const referenceLeader: typeof model.referenceLeader = model.referenceLeader;
/** @deprecated Import `referenceLearner` from 'paxcheck/model'. */
export const referenceLearner: typeof model.referenceLearner = model.referenceLearner;
/** @deprecated Import `referenceParts` from 'paxcheck/model'. */
export const referenceParts: typeof model.referenceParts = model.referenceParts;
/** @deprecated Import `reportedVotes` from 'paxcheck/model'. */
export const reportedVotes: typeof model.reportedVotes = model.reportedVotes;
/** @deprecated Import `restartRemembers` from 'paxcheck/model'. */
export const restartRemembers: typeof model.restartRemembers = model.restartRemembers;
/** @deprecated Import `ruleNamed` from 'paxcheck/model'. */
export const ruleNamed: typeof model.ruleNamed = model.ruleNamed;
/** @deprecated Import `safeAt` from 'paxcheck/model'. */
export const safeAt: typeof model.safeAt = model.safeAt;
/** @deprecated Import `messageHistoryOf` from 'paxcheck/model'. */
export const saidIn: typeof model.messageHistoryOf = model.messageHistoryOf;
/** @deprecated Import `sameVote` from 'paxcheck/model'. */
export const sameVote: typeof model.sameVote = model.sameVote;
/** @deprecated Import `addReply` from 'paxcheck/model'. */
export const say: typeof model.addReply = model.addReply;
/** @deprecated Import `addReplyWith` from 'paxcheck/model'. */
export const sayGrowing: typeof model.addReplyWith = model.addReplyWith;
/** @deprecated Import `setOf` from 'paxcheck/model'. */
export const setOf: typeof model.setOf = model.setOf;
/** @deprecated Import `setsOfSize` from 'paxcheck/model'. */
export const setsOfSize: typeof model.setsOfSize = model.setsOfSize;
/** @deprecated Import `showVote` from 'paxcheck/model'. */
export const showVote: typeof model.showVote = model.showVote;
/** @deprecated Import `showsSafeAt` from 'paxcheck/model'. */
export const showsSafeAt: typeof model.showsSafeAt = model.showsSafeAt;
/** @deprecated Import `sizeOf` from 'paxcheck/model'. */
export const sizeOf: typeof model.sizeOf = model.sizeOf;
/** @deprecated Import `someQuorumAdopts` from 'paxcheck/model'. */
export const someQuorumAdopts: typeof model.someQuorumAdopts = model.someQuorumAdopts;
/** @deprecated Import `successors` from 'paxcheck/model'. */
export const successors: typeof model.successors = model.successors;
/** @deprecated Import `synod` from 'paxcheck/model'. */
export const synod: typeof model.synod = model.synod;
/** @deprecated Import `synodStep` from 'paxcheck/model'. */
export const synodStep: typeof model.synodStep = model.synodStep;
/** @deprecated Import `synodWith` from 'paxcheck/model'. */
export const synodWith: typeof model.synodWith = model.synodWith;
/** @deprecated Import `take` from 'paxcheck/model'. */
export const take: typeof model.take = model.take;
/** @deprecated Import `takeVoting` from 'paxcheck/model'. */
export const takeVoting: typeof model.takeVoting = model.takeVoting;
/** @deprecated Import `tally` from 'paxcheck/model'. */
export const tally: typeof model.tally = model.tally;
/** @deprecated Import `validity` from 'paxcheck/model'. */
export const validity: typeof model.validity = model.validity;
/** @deprecated Import `voteHasProposal` from 'paxcheck/model'. */
export const voteHasProposal: typeof model.voteHasProposal = model.voteHasProposal;
/** @deprecated Import `voteMonotone` from 'paxcheck/model'. */
export const voteMonotone: typeof model.voteMonotone = model.voteMonotone;
/** @deprecated Import `votedFor` from 'paxcheck/model'. */
export const votedFor: typeof model.votedFor = model.votedFor;
/** @deprecated Import `votersOf` from 'paxcheck/model'. */
export const votersOf: typeof model.votersOf = model.votersOf;
/** @deprecated Import `votesCast` from 'paxcheck/model'. */
export const votesCast: typeof model.votesCast = model.votesCast;
/** @deprecated Import `votingOf` from 'paxcheck/model'. */
export const votingOf: typeof model.votingOf = model.votingOf;
/** @deprecated Import `votingStep` from 'paxcheck/model'. */
export const votingStep: typeof model.votingStep = model.votingStep;
/** @deprecated Import `votingSuccessors` from 'paxcheck/model'. */
export const votingSuccessors: typeof model.votingSuccessors = model.votingSuccessors;
/** @deprecated Import `adoptionCases` from 'paxcheck/model'. */
export const waysToAdopt: typeof model.adoptionCases = model.adoptionCases;
/** @deprecated Import `without` from 'paxcheck/model'. */
export const without: typeof model.without = model.without;
/** @deprecated Import `AcceptContext` from 'paxcheck/model'. */
export type AcceptContext<S> = model.AcceptContext<S>;
/** @deprecated Import `AcceptedMessage` from 'paxcheck/model'. */
export type AcceptedMessage = model.AcceptedMessage;
/** @deprecated Import `Acceptor` from 'paxcheck/model'. */
export type Acceptor = model.Acceptor;
/** @deprecated Import `AcceptorIndex` from 'paxcheck/model'. */
export type AcceptorIndex = model.AcceptorIndex;
/** @deprecated Import `AcceptorMachine` from 'paxcheck/model'. */
export type AcceptorMachine<S = unknown> = model.AcceptorMachine<S>;
/** @deprecated Import `AcceptorParts` from 'paxcheck/model'. */
export type AcceptorParts<S> = model.AcceptorParts<S>;
/** @deprecated Import `AcceptorSet` from 'paxcheck/model'. */
export type AcceptorSet = model.AcceptorSet;
/** @deprecated Import `AcceptorState` from 'paxcheck/model'. */
export type AcceptorState = model.AcceptorState;
/** @deprecated Import `Action` from 'paxcheck/model'. */
export type Action = model.Action;
/** @deprecated Import `Adopts` from 'paxcheck/model'. */
export type Adopts = model.Adopts;
/** @deprecated Import `Ballot` from 'paxcheck/model'. */
export type Ballot = model.Ballot;
/** @deprecated Import `FailedConjunct` from 'paxcheck/model'. */
export type Blocked = model.FailedConjunct;
/** @deprecated Import `Cluster` from 'paxcheck/model'. */
export type Cluster = model.Cluster;
/** @deprecated Import `Conjunct` from 'paxcheck/model'. */
export type Conjunct<C> = model.Conjunct<C>;
/** @deprecated Import `Consensus` from 'paxcheck/model'. */
export type Consensus = model.Consensus;
/** @deprecated Import `ConsensusAction` from 'paxcheck/model'. */
export type ConsensusAction = model.ConsensusAction;
/** @deprecated Import `PropertyDescription` from 'paxcheck/model'. */
export type Described = model.PropertyDescription;
/** @deprecated Import `SeverityRank` from 'paxcheck/model'. */
export type Gravity = model.SeverityRank;
/** @deprecated Import `Appender` from 'paxcheck/model'. */
export type Grow = model.Appender;
/** @deprecated Import `Guard` from 'paxcheck/model'. */
export type Guard<C> = model.Guard<C>;
/** @deprecated Import `HiddenVoteContext` from 'paxcheck/model'. */
export type HiddenVoteContext = model.HiddenVoteContext;
/** @deprecated Import `History` from 'paxcheck/model'. */
export type History = model.History;
/** @deprecated Import `IsQuorum` from 'paxcheck/model'. */
export type IsQuorum = model.IsQuorum;
/** @deprecated Import `Leader` from 'paxcheck/model'. */
export type Leader = model.Leader;
/** @deprecated Import `Learner` from 'paxcheck/model'. */
export type Learner = model.Learner;
/** @deprecated Import `MappedStep` from 'paxcheck/model'. */
export type Mapped<A> = model.MappedStep<A>;
/** @deprecated Import `Mutant` from 'paxcheck/model'. */
export type Mutant = model.Mutant;
/** @deprecated Import `NackMessage` from 'paxcheck/model'. */
export type NackMessage = model.NackMessage;
/** @deprecated Import `Names` from 'paxcheck/model'. */
export type Names = model.Names;
/** @deprecated Import `Possibility` from 'paxcheck/model'. */
export type Possibility = model.Possibility;
/** @deprecated Import `PrepareContext` from 'paxcheck/model'. */
export type PrepareContext<S> = model.PrepareContext<S>;
/** @deprecated Import `PromiseContext` from 'paxcheck/model'. */
export type PromiseContext = model.PromiseContext;
/** @deprecated Import `PromiseMessage` from 'paxcheck/model'. */
export type PromiseMessage = model.PromiseMessage;
/** @deprecated Import `Property` from 'paxcheck/model'. */
export type Property = model.Property;
/** @deprecated Import `ProposalContext` from 'paxcheck/model'. */
export type ProposalContext = model.ProposalContext;
/** @deprecated Import `Quorums` from 'paxcheck/model'. */
export type Quorums = model.Quorums;
/** @deprecated Import `Reply` from 'paxcheck/model'. */
export type Reply = model.Reply;
/** @deprecated Import `Request` from 'paxcheck/model'. */
export type Request = model.Request;
/** @deprecated Import `RestartContext` from 'paxcheck/model'. */
export type RestartContext = model.RestartContext;
/** @deprecated Import `Rule` from 'paxcheck/model'. */
export type Rule = model.Rule;
/** @deprecated Import `MessageHistory` from 'paxcheck/model'. */
export type Said = model.MessageHistory;
/** @deprecated Import `Severity` from 'paxcheck/model'. */
export type Severity = model.Severity;
/** @deprecated Import `StateInvariant` from 'paxcheck/model'. */
export type StateInvariant = model.StateInvariant;
/** @deprecated Import `Step` from 'paxcheck/model'. */
export type Step<S> = model.Step<S>;
/** @deprecated Import `StepInvariant` from 'paxcheck/model'. */
export type StepInvariant = model.StepInvariant;
/** @deprecated Import `Tally` from 'paxcheck/model'. */
export type Tally = model.Tally;
/** @deprecated Import `Transition` from 'paxcheck/model'. */
export type Transition = model.Transition;
/** @deprecated Import `Value` from 'paxcheck/model'. */
export type Value = model.Value;
/** @deprecated Import `Vote` from 'paxcheck/model'. */
export type Vote = model.Vote;
/** @deprecated Import `VoteContext` from 'paxcheck/model'. */
export type VoteContext = model.VoteContext;
/** @deprecated Import `Voting` from 'paxcheck/model'. */
export type Voting = model.Voting;
/** @deprecated Import `VotingAction` from 'paxcheck/model'. */
export type VotingAction = model.VotingAction;
/** @deprecated Import `VotingState` from 'paxcheck/model'. */
export type VotingState = model.VotingState;
/** @deprecated Import `BallotToken` from 'paxcheck/drive'. */
export type BallotToken = wire.BallotToken;
/** @deprecated Import `DeliverCommand` from 'paxcheck/drive'. */
export type DeliverCommand = wire.DeliverCommand;
/** @deprecated Import `DriveAnnouncement` from 'paxcheck/drive'. */
export type DriveAnnouncement = wire.DriveAnnouncement;
/** @deprecated Import `DriveAnswer` from 'paxcheck/drive'. */
export type DriveAnswer = wire.DriveAnswer;
/** @deprecated Import `DriveCaps` from 'paxcheck/drive'. */
export type DriveCaps = wire.DriveCaps;
/** @deprecated Import `DriveCommand` from 'paxcheck/drive'. */
export type DriveCommand = wire.DriveCommand;
/** @deprecated Import `DriveKnowledge` from 'paxcheck/drive'. */
export type DriveKnowledge = wire.DriveKnowledge;
/** @deprecated Import `DriveReply` from 'paxcheck/drive'. */
export type DriveReply = wire.DriveReply;
/** @deprecated Import `DriveRequest` from 'paxcheck/drive'. */
export type DriveRequest = wire.DriveRequest;
/** @deprecated Import `DriveVote` from 'paxcheck/drive'. */
export type DriveVote = wire.DriveVote;
/** @deprecated Import `HelloAnswer` from 'paxcheck/drive'. */
export type HelloAnswer = wire.HelloAnswer;
/** @deprecated Import `InitCommand` from 'paxcheck/drive'. */
export type InitCommand = wire.InitCommand;
/** @deprecated Import `MachineFile` from 'paxcheck/drive'. */
export type MachineFile = wire.MachineFile;
/** @deprecated Import `NodeAnswer` from 'paxcheck/drive'. */
export type NodeAnswer = wire.NodeAnswer;
/** @deprecated Import `NodeEvent` from 'paxcheck/drive'. */
export type NodeEvent = wire.NodeEvent;
/** @deprecated Import `NodeTimer` from 'paxcheck/drive'. */
export type NodeTimer = wire.NodeTimer;
/** @deprecated Import `PromisedBallot` from 'paxcheck/drive'. */
export type PromisedBallot = wire.PromisedBallot;
/** @deprecated Import `SentMessage` from 'paxcheck/drive'. */
export type SentMessage = wire.SentMessage;
/** @deprecated Import `StoredInput` from 'paxcheck/drive'. */
export type StoredInput = wire.StoredInput;
/** @deprecated Import `StoredMove` from 'paxcheck/drive'. */
export type StoredMove = wire.StoredMove;
/** @deprecated Import `StoredReply` from 'paxcheck/drive'. */
export type StoredReply = wire.StoredReply;
/** @deprecated This helper is internal and has no public replacement. */
export const TempFolderError: typeof temp.TempFolderError = temp.TempFolderError;
/** @deprecated This helper is internal and has no public replacement. */
export const count: typeof numbers.count = numbers.count;
/** @deprecated This helper is internal and has no public replacement. */
export const describeStep: typeof text.describeStep = text.describeStep;
/** @deprecated This helper is internal and has no public replacement. */
export const plural: typeof numbers.plural = numbers.plural;
/** @deprecated This helper is internal and has no public replacement. */
export const writingBelow: typeof temp.writingBelow = temp.writingBelow;
/** @deprecated This helper is internal and has no public replacement. */
export type TempFolderError = temp.TempFolderError;
