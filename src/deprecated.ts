/**
 * Names that `paxcheck` exported before it had its entries: they go on working, and editors strike them through. Each is a declaration of its own, for what is only
 * exported again is shown as what it was, among the names that are meant for everybody.
 */
import * as model from './model.js';
import * as numbers from './base/base.js';
import * as temp from './base/temp-error.js';
import * as text from './report/text/run.js';
import type * as wire from './trace/wire/wire.js';

/** @deprecated Import it from 'paxcheck/model'. */ export const CONSENSUS: typeof model.CONSENSUS =
  model.CONSENSUS;
/** @deprecated Import it from 'paxcheck/model'. */ export const CONSENSUS_INVARIANTS: typeof model.CONSENSUS_INVARIANTS =
  model.CONSENSUS_INVARIANTS;
/** @deprecated Import it from 'paxcheck/model'. */ export const EMPTY_HISTORY: typeof model.EMPTY_HISTORY =
  model.EMPTY_HISTORY;
/** @deprecated Import it from 'paxcheck/model'. */ export const LEGITIMATE_VARIANTS: typeof model.LEGITIMATE_VARIANTS =
  model.LEGITIMATE_VARIANTS;
/** @deprecated Import it from 'paxcheck/model'. */ export const MUTANTS: typeof model.MUTANTS =
  model.MUTANTS;
/** @deprecated Import it from 'paxcheck/model'. */ export const NO_BALLOT: typeof model.NO_BALLOT =
  model.NO_BALLOT;
/** @deprecated Import it from 'paxcheck/model'. */ export const PLAIN_NAMES: typeof model.PLAIN_NAMES =
  model.PLAIN_NAMES;
/** @deprecated Import it from 'paxcheck/model'. */ export const PROPERTIES: typeof model.PROPERTIES =
  model.PROPERTIES;
/** @deprecated Import it from 'paxcheck/model'. */ export const RULES: typeof model.RULES =
  model.RULES;
/** @deprecated Import it from 'paxcheck/model'. */ export const VOTING_INVARIANTS: typeof model.VOTING_INVARIANTS =
  model.VOTING_INVARIANTS;
/** @deprecated Import it from 'paxcheck/model'. */ export const acceptGuard: typeof model.acceptGuard =
  model.acceptGuard;
/** @deprecated Import it from 'paxcheck/model'. */ export const acceptorMachine: typeof model.acceptorMachine =
  model.acceptorMachine;
/** @deprecated Import it from 'paxcheck/model'. */ export const acceptorWith: typeof model.acceptorWith =
  model.acceptorWith;
/** @deprecated Import it from 'paxcheck/model'. */ export const actionsOf: typeof model.actionsOf =
  model.actionsOf;
/** @deprecated Import it from 'paxcheck/model'. */ export const adoptsHighest: typeof model.adoptsHighest =
  model.adoptsHighest;
/** @deprecated Import it from 'paxcheck/model'. */ export const afterStep: typeof model.afterStep =
  model.afterStep;
/** @deprecated Import it from 'paxcheck/model'. */ export const agreement: typeof model.agreement =
  model.agreement;
/** @deprecated Import it from 'paxcheck/model'. */ export const allows: typeof model.allows =
  model.allows;
/** @deprecated Import it from 'paxcheck/model'. */ export const anyPromisesAdopt: typeof model.anyPromisesAdopt =
  model.anyPromisesAdopt;
/** @deprecated Import it from 'paxcheck/model'. */ export const asConsensus: typeof model.asConsensus =
  model.asConsensus;
/** @deprecated Import it from 'paxcheck/model'. */ export const asVoting: typeof model.asVoting =
  model.asVoting;
/** @deprecated Import it from 'paxcheck/model'. */ export const ballotOwned: typeof model.ballotOwned =
  model.ballotOwned;
/** @deprecated Import it from 'paxcheck/model'. */ export const blockedBy: typeof model.blockedBy =
  model.blockedBy;
/** @deprecated Import it from 'paxcheck/model'. */ export const blockers: typeof model.blockers =
  model.blockers;
/** @deprecated Import it from 'paxcheck/model'. */ export const cannotVoteAt: typeof model.cannotVoteAt =
  model.cannotVoteAt;
/** @deprecated Import it from 'paxcheck/model'. */ export const choose: typeof model.choose =
  model.choose;
/** @deprecated Import it from 'paxcheck/model'. */ export const chosenByVotes: typeof model.chosenByVotes =
  model.chosenByVotes;
/** @deprecated Import it from 'paxcheck/model'. */ export const chosenValues: typeof model.chosenValues =
  model.chosenValues;
/** @deprecated Import it from 'paxcheck/model'. */ export const chosenVotes: typeof model.chosenVotes =
  model.chosenVotes;
/** @deprecated Import it from 'paxcheck/model'. */ export const consensusStep: typeof model.consensusStep =
  model.consensusStep;
/** @deprecated Import it from 'paxcheck/model'. */ export const consensusSuccessors: typeof model.consensusSuccessors =
  model.consensusSuccessors;
/** @deprecated Import it from 'paxcheck/model'. */ export const countedIsQuorum: typeof model.countedIsQuorum =
  model.countedIsQuorum;
/** @deprecated Import it from 'paxcheck/model'. */ export const decisionHasQuorum: typeof model.decisionHasQuorum =
  model.decisionHasQuorum;
/** @deprecated Import it from 'paxcheck/model'. */ export const decisionStable: typeof model.decisionStable =
  model.decisionStable;
/** @deprecated Import it from 'paxcheck/model'. */ export const decisionWasPossible: typeof model.decisionWasPossible =
  model.decisionWasPossible;
/** @deprecated Import it from 'paxcheck/model'. */ export const didNotVoteAt: typeof model.didNotVoteAt =
  model.didNotVoteAt;
/** @deprecated Import it from 'paxcheck/model'. */ export const disjointQuorums: typeof model.disjointQuorums =
  model.disjointQuorums;
/** @deprecated Import it from 'paxcheck/model'. */ export const distinct: typeof model.distinct =
  model.distinct;
/** @deprecated Import it from 'paxcheck/model'. */ export const downIsSilent: typeof model.downIsSilent =
  model.downIsSilent;
/** @deprecated Import it from 'paxcheck/model'. */ export const flexible: typeof model.flexible =
  model.flexible;
/** @deprecated Import it from 'paxcheck/model'. */ export const gravityOf: typeof model.severityRankOf =
  model.severityRankOf;
/** @deprecated Import it from 'paxcheck/model'. */ export const grid: typeof model.grid =
  model.grid;
/** @deprecated Import it from 'paxcheck/model'. */ export const guardedVoting: typeof model.guardedVoting =
  model.guardedVoting;
/** @deprecated Import it from 'paxcheck/model'. */ export const hasVote: typeof model.hasVote =
  model.hasVote;
/** @deprecated Import it from 'paxcheck/model'. */ export const hearsOwnBallot: typeof model.promisesForBallot =
  model.promisesForBallot;
/** @deprecated Import it from 'paxcheck/model'. */ export const hiddenVoteWasPossible: typeof model.hiddenVoteWasPossible =
  model.hiddenVoteWasPossible;
/** @deprecated Import it from 'paxcheck/model'. */ export const highestPromise: typeof model.highestPromise =
  model.highestPromise;
/** @deprecated Import it from 'paxcheck/model'. */ export const highestVote: typeof model.highestVote =
  model.highestVote;
/** @deprecated Import it from 'paxcheck/model'. */ export const highestVoteBelow: typeof model.highestVoteBelow =
  model.highestVoteBelow;
/** @deprecated Import it from 'paxcheck/model'. */ export const inOrder: typeof model.sortHistory =
  model.sortHistory;
/** @deprecated Import it from 'paxcheck/model'. */ export const includesQuorum: typeof model.includesQuorum =
  model.includesQuorum;
/** @deprecated Import it from 'paxcheck/model'. */ export const initialCluster: typeof model.initialCluster =
  model.initialCluster;
/** @deprecated Import it from 'paxcheck/model'. */ export const initialConsensus: typeof model.initialConsensus =
  model.initialConsensus;
/** @deprecated Import it from 'paxcheck/model'. */ export const initialVoting: typeof model.initialVoting =
  model.initialVoting;
/** @deprecated Import it from 'paxcheck/model'. */ export const isEnabled: typeof model.isEnabled =
  model.isEnabled;
/** @deprecated Import it from 'paxcheck/model'. */ export const isOfSafety: typeof model.isSafetySeverity =
  model.isSafetySeverity;
/** @deprecated Import it from 'paxcheck/model'. */ export const isOwnBallot: typeof model.isOwnBallot =
  model.isOwnBallot;
/** @deprecated Import it from 'paxcheck/model'. */ export const isSafeAt: typeof model.isSafeAt =
  model.isSafeAt;
/** @deprecated Import it from 'paxcheck/model'. */ export const lenientLeader: typeof model.lenientLeader =
  model.lenientLeader;
/** @deprecated Import it from 'paxcheck/model'. */ export const localStep: typeof model.localStep =
  model.localStep;
/** @deprecated Import it from 'paxcheck/model'. */ export const majorities: typeof model.majorities =
  model.majorities;
/** @deprecated Import it from 'paxcheck/model'. */ export const maxBal: typeof model.maxBal =
  model.maxBal;
/** @deprecated Import it from 'paxcheck/model'. */ export const mayChoose: typeof model.mayChoose =
  model.mayChoose;
/** @deprecated Import it from 'paxcheck/model'. */ export const mayIncreaseMaxBal: typeof model.mayIncreaseMaxBal =
  model.mayIncreaseMaxBal;
/** @deprecated Import it from 'paxcheck/model'. */ export const mayPromise: typeof model.mayPromise =
  model.mayPromise;
/** @deprecated Import it from 'paxcheck/model'. */ export const mayVote: typeof model.mayVote =
  model.mayVote;
/** @deprecated Import it from 'paxcheck/model'. */ export const mayVoteFor: typeof model.mayVoteFor =
  model.mayVoteFor;
/** @deprecated Import it from 'paxcheck/model'. */ export const membersOf: typeof model.membersOf =
  model.membersOf;
/** @deprecated Import it from 'paxcheck/model'. */ export const messagesIn: typeof model.messagesIn =
  model.messagesIn;
/** @deprecated Import it from 'paxcheck/model'. */ export const mutantNamed: typeof model.mutantNamed =
  model.mutantNamed;
/** @deprecated Import it from 'paxcheck/model'. */ export const noneOtherChoosableAt: typeof model.noneOtherChoosableAt =
  model.noneOtherChoosableAt;
/** @deprecated Import it from 'paxcheck/model'. */ export const oneQuorumAdopts: typeof model.oneQuorumAdopts =
  model.oneQuorumAdopts;
/** @deprecated Import it from 'paxcheck/model'. */ export const oneVotePerBallot: typeof model.oneVotePerBallot =
  model.oneVotePerBallot;
/** @deprecated Import it from 'paxcheck/model'. */ export const promiseHasPrepare: typeof model.promiseHasPrepare =
  model.promiseHasPrepare;
/** @deprecated Import it from 'paxcheck/model'. */ export const promiseKept: typeof model.promiseKept =
  model.promiseKept;
/** @deprecated Import it from 'paxcheck/model'. */ export const promiseMonotone: typeof model.promiseMonotone =
  model.promiseMonotone;
/** @deprecated Import it from 'paxcheck/model'. */ export const promiseReportsHighestVote: typeof model.promiseReportsHighestVote =
  model.promiseReportsHighestVote;
/** @deprecated Import it from 'paxcheck/model'. */ export const propertyNamed: typeof model.propertyNamed =
  model.propertyNamed;
/** @deprecated Import it from 'paxcheck/model'. */ export const proposable: typeof model.proposable =
  model.proposable;
/** @deprecated Import it from 'paxcheck/model'. */ export const proposalContext: typeof model.proposalContext =
  model.proposalContext;
/** @deprecated Import it from 'paxcheck/model'. */ export const quorumOfPhase1: typeof model.quorumOfPhase1 =
  model.quorumOfPhase1;
/** @deprecated Import it from 'paxcheck/model'. */ export const quorumsIntersect: typeof model.quorumsIntersect =
  model.quorumsIntersect;
/** @deprecated Import it from 'paxcheck/model'. */ export const referenceAcceptor: typeof model.referenceAcceptor =
  model.referenceAcceptor;
/** @deprecated Import it from 'paxcheck/model'. */ export const referenceLeader: typeof model.referenceLeader =
  model.referenceLeader;
/** @deprecated Import it from 'paxcheck/model'. */ export const referenceLearner: typeof model.referenceLearner =
  model.referenceLearner;
/** @deprecated Import it from 'paxcheck/model'. */ export const referenceParts: typeof model.referenceParts =
  model.referenceParts;
/** @deprecated Import it from 'paxcheck/model'. */ export const reportedVotes: typeof model.reportedVotes =
  model.reportedVotes;
/** @deprecated Import it from 'paxcheck/model'. */ export const restartRemembers: typeof model.restartRemembers =
  model.restartRemembers;
/** @deprecated Import it from 'paxcheck/model'. */ export const ruleNamed: typeof model.ruleNamed =
  model.ruleNamed;
/** @deprecated Import it from 'paxcheck/model'. */ export const safeAt: typeof model.safeAt =
  model.safeAt;
/** @deprecated Import it from 'paxcheck/model'. */ export const saidIn: typeof model.messageHistoryOf =
  model.messageHistoryOf;
/** @deprecated Import it from 'paxcheck/model'. */ export const sameVote: typeof model.sameVote =
  model.sameVote;
/** @deprecated Import it from 'paxcheck/model'. */ export const say: typeof model.addReply = model.addReply;
/** @deprecated Import it from 'paxcheck/model'. */ export const sayGrowing: typeof model.addReplyWith =
  model.addReplyWith;
/** @deprecated Import it from 'paxcheck/model'. */ export const setOf: typeof model.setOf =
  model.setOf;
/** @deprecated Import it from 'paxcheck/model'. */ export const setsOfSize: typeof model.setsOfSize =
  model.setsOfSize;
/** @deprecated Import it from 'paxcheck/model'. */ export const showVote: typeof model.showVote =
  model.showVote;
/** @deprecated Import it from 'paxcheck/model'. */ export const showsSafeAt: typeof model.showsSafeAt =
  model.showsSafeAt;
/** @deprecated Import it from 'paxcheck/model'. */ export const sizeOf: typeof model.sizeOf =
  model.sizeOf;
/** @deprecated Import it from 'paxcheck/model'. */ export const someQuorumAdopts: typeof model.someQuorumAdopts =
  model.someQuorumAdopts;
/** @deprecated Import it from 'paxcheck/model'. */ export const successors: typeof model.successors =
  model.successors;
/** @deprecated Import it from 'paxcheck/model'. */ export const synod: typeof model.synod =
  model.synod;
/** @deprecated Import it from 'paxcheck/model'. */ export const synodStep: typeof model.synodStep =
  model.synodStep;
/** @deprecated Import it from 'paxcheck/model'. */ export const synodWith: typeof model.synodWith =
  model.synodWith;
/** @deprecated Import it from 'paxcheck/model'. */ export const take: typeof model.take =
  model.take;
/** @deprecated Import it from 'paxcheck/model'. */ export const takeVoting: typeof model.takeVoting =
  model.takeVoting;
/** @deprecated Import it from 'paxcheck/model'. */ export const tally: typeof model.tally =
  model.tally;
/** @deprecated Import it from 'paxcheck/model'. */ export const validity: typeof model.validity =
  model.validity;
/** @deprecated Import it from 'paxcheck/model'. */ export const voteHasProposal: typeof model.voteHasProposal =
  model.voteHasProposal;
/** @deprecated Import it from 'paxcheck/model'. */ export const voteMonotone: typeof model.voteMonotone =
  model.voteMonotone;
/** @deprecated Import it from 'paxcheck/model'. */ export const votedFor: typeof model.votedFor =
  model.votedFor;
/** @deprecated Import it from 'paxcheck/model'. */ export const votersOf: typeof model.votersOf =
  model.votersOf;
/** @deprecated Import it from 'paxcheck/model'. */ export const votesCast: typeof model.votesCast =
  model.votesCast;
/** @deprecated Import it from 'paxcheck/model'. */ export const votingOf: typeof model.votingOf =
  model.votingOf;
/** @deprecated Import it from 'paxcheck/model'. */ export const votingStep: typeof model.votingStep =
  model.votingStep;
/** @deprecated Import it from 'paxcheck/model'. */ export const votingSuccessors: typeof model.votingSuccessors =
  model.votingSuccessors;
/** @deprecated Import it from 'paxcheck/model'. */ export const waysToAdopt: typeof model.adoptionCases =
  model.adoptionCases;
/** @deprecated Import it from 'paxcheck/model'. */ export const without: typeof model.without =
  model.without;
/** @deprecated Import it from 'paxcheck/model'. */ export type AcceptContext<S> =
  model.AcceptContext<S>;
/** @deprecated Import it from 'paxcheck/model'. */ export type AcceptedMessage =
  model.AcceptedMessage;
/** @deprecated Import it from 'paxcheck/model'. */ export type Acceptor = model.Acceptor;
/** @deprecated Import it from 'paxcheck/model'. */ export type AcceptorIndex = model.AcceptorIndex;
/** @deprecated Import it from 'paxcheck/model'. */ export type AcceptorMachine<S = unknown> =
  model.AcceptorMachine<S>;
/** @deprecated Import it from 'paxcheck/model'. */ export type AcceptorParts<S> =
  model.AcceptorParts<S>;
/** @deprecated Import it from 'paxcheck/model'. */ export type AcceptorSet = model.AcceptorSet;
/** @deprecated Import it from 'paxcheck/model'. */ export type AcceptorState = model.AcceptorState;
/** @deprecated Import it from 'paxcheck/model'. */ export type Action = model.Action;
/** @deprecated Import it from 'paxcheck/model'. */ export type Adopts = model.Adopts;
/** @deprecated Import it from 'paxcheck/model'. */ export type Ballot = model.Ballot;
/** @deprecated Import it from 'paxcheck/model'. */ export type Blocked = model.FailedConjunct;
/** @deprecated Import it from 'paxcheck/model'. */ export type Cluster = model.Cluster;
/** @deprecated Import it from 'paxcheck/model'. */ export type Conjunct<C> = model.Conjunct<C>;
/** @deprecated Import it from 'paxcheck/model'. */ export type Consensus = model.Consensus;
/** @deprecated Import it from 'paxcheck/model'. */ export type ConsensusAction =
  model.ConsensusAction;
/** @deprecated Import it from 'paxcheck/model'. */ export type Described = model.PropertyDescription;
/** @deprecated Import it from 'paxcheck/model'. */ export type Gravity = model.SeverityRank;
/** @deprecated Import it from 'paxcheck/model'. */ export type Grow = model.Appender;
/** @deprecated Import it from 'paxcheck/model'. */ export type Guard<C> = model.Guard<C>;
/** @deprecated Import it from 'paxcheck/model'. */ export type HiddenVoteContext =
  model.HiddenVoteContext;
/** @deprecated Import it from 'paxcheck/model'. */ export type History = model.History;
/** @deprecated Import it from 'paxcheck/model'. */ export type IsQuorum = model.IsQuorum;
/** @deprecated Import it from 'paxcheck/model'. */ export type Leader = model.Leader;
/** @deprecated Import it from 'paxcheck/model'. */ export type Learner = model.Learner;
/** @deprecated Import it from 'paxcheck/model'. */ export type Mapped<A> = model.MappedStep<A>;
/** @deprecated Import it from 'paxcheck/model'. */ export type Mutant = model.Mutant;
/** @deprecated Import it from 'paxcheck/model'. */ export type NackMessage = model.NackMessage;
/** @deprecated Import it from 'paxcheck/model'. */ export type Names = model.Names;
/** @deprecated Import it from 'paxcheck/model'. */ export type Possibility = model.Possibility;
/** @deprecated Import it from 'paxcheck/model'. */ export type PrepareContext<S> =
  model.PrepareContext<S>;
/** @deprecated Import it from 'paxcheck/model'. */ export type PromiseContext =
  model.PromiseContext;
/** @deprecated Import it from 'paxcheck/model'. */ export type PromiseMessage =
  model.PromiseMessage;
/** @deprecated Import it from 'paxcheck/model'. */ export type Property = model.Property;
/** @deprecated Import it from 'paxcheck/model'. */ export type ProposalContext =
  model.ProposalContext;
/** @deprecated Import it from 'paxcheck/model'. */ export type Quorums = model.Quorums;
/** @deprecated Import it from 'paxcheck/model'. */ export type Reply = model.Reply;
/** @deprecated Import it from 'paxcheck/model'. */ export type Request = model.Request;
/** @deprecated Import it from 'paxcheck/model'. */ export type RestartContext =
  model.RestartContext;
/** @deprecated Import it from 'paxcheck/model'. */ export type Rule = model.Rule;
/** @deprecated Import it from 'paxcheck/model'. */ export type Said = model.MessageHistory;
/** @deprecated Import it from 'paxcheck/model'. */ export type Severity = model.Severity;
/** @deprecated Import it from 'paxcheck/model'. */ export type StateInvariant =
  model.StateInvariant;
/** @deprecated Import it from 'paxcheck/model'. */ export type Step<S> = model.Step<S>;
/** @deprecated Import it from 'paxcheck/model'. */ export type StepInvariant = model.StepInvariant;
/** @deprecated Import it from 'paxcheck/model'. */ export type Tally = model.Tally;
/** @deprecated Import it from 'paxcheck/model'. */ export type Transition = model.Transition;
/** @deprecated Import it from 'paxcheck/model'. */ export type Value = model.Value;
/** @deprecated Import it from 'paxcheck/model'. */ export type Vote = model.Vote;
/** @deprecated Import it from 'paxcheck/model'. */ export type VoteContext = model.VoteContext;
/** @deprecated Import it from 'paxcheck/model'. */ export type Voting = model.Voting;
/** @deprecated Import it from 'paxcheck/model'. */ export type VotingAction = model.VotingAction;
/** @deprecated Import it from 'paxcheck/model'. */ export type VotingState = model.VotingState;
/** @deprecated Import it from 'paxcheck/drive'. */ export type BallotToken = wire.BallotToken;
/** @deprecated Import it from 'paxcheck/drive'. */ export type DeliverCommand =
  wire.DeliverCommand;
/** @deprecated Import it from 'paxcheck/drive'. */ export type DriveAnnouncement =
  wire.DriveAnnouncement;
/** @deprecated Import it from 'paxcheck/drive'. */ export type DriveAnswer = wire.DriveAnswer;
/** @deprecated Import it from 'paxcheck/drive'. */ export type DriveCaps = wire.DriveCaps;
/** @deprecated Import it from 'paxcheck/drive'. */ export type DriveCommand = wire.DriveCommand;
/** @deprecated Import it from 'paxcheck/drive'. */ export type DriveKnowledge =
  wire.DriveKnowledge;
/** @deprecated Import it from 'paxcheck/drive'. */ export type DriveReply = wire.DriveReply;
/** @deprecated Import it from 'paxcheck/drive'. */ export type DriveRequest = wire.DriveRequest;
/** @deprecated Import it from 'paxcheck/drive'. */ export type DriveVote = wire.DriveVote;
/** @deprecated Import it from 'paxcheck/drive'. */ export type HelloAnswer = wire.HelloAnswer;
/** @deprecated Import it from 'paxcheck/drive'. */ export type InitCommand = wire.InitCommand;
/** @deprecated Import it from 'paxcheck/drive'. */ export type MachineFile = wire.MachineFile;
/** @deprecated Import it from 'paxcheck/drive'. */ export type NodeAnswer = wire.NodeAnswer;
/** @deprecated Import it from 'paxcheck/drive'. */ export type NodeEvent = wire.NodeEvent;
/** @deprecated Import it from 'paxcheck/drive'. */ export type NodeTimer = wire.NodeTimer;
/** @deprecated Import it from 'paxcheck/drive'. */ export type PromisedBallot =
  wire.PromisedBallot;
/** @deprecated Import it from 'paxcheck/drive'. */ export type SentMessage = wire.SentMessage;
/** @deprecated Import it from 'paxcheck/drive'. */ export type StoredInput = wire.StoredInput;
/** @deprecated Import it from 'paxcheck/drive'. */ export type StoredMove = wire.StoredMove;
/** @deprecated Import it from 'paxcheck/drive'. */ export type StoredReply = wire.StoredReply;
/** @deprecated For paxcheck itself. */ export const TempFolderError: typeof temp.TempFolderError =
  temp.TempFolderError;
/** @deprecated For paxcheck itself. */ export const count: typeof numbers.count = numbers.count;
/** @deprecated For paxcheck itself. */ export const describeStep: typeof text.describeStep =
  text.describeStep;
/** @deprecated For paxcheck itself. */ export const plural: typeof numbers.plural = numbers.plural;
/** @deprecated For paxcheck itself. */ export const writingBelow: typeof temp.writingBelow =
  temp.writingBelow;
/** @deprecated For paxcheck itself. */ export type TempFolderError = temp.TempFolderError;
