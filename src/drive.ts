/**
 * The `paxcheck/drive` entry point: tests an in-process acceptor, leader, learner or complete node
 * message by message (see `driveAcceptor`), and exports the module types for `paxcheck drive
 * --module`. Requires Node.
 */
export { ArgumentError } from './library/arguments.js';
export {
  describeDrive,
  driveAcceptor,
  driveCluster,
  driveLeader,
  driveLearner,
  learnAcceptor,
} from './library/drive.js';
export type {
  AcceptorOptions,
  LeaderModule,
  LearnerModule,
  NodeOptions,
  RoleOptions,
} from './library/drive.js';
export { DriverError } from './drive/drive.js';
export type {
  AcceptorModule,
  AcceptorReport,
  Announced,
  AnyReport,
  ClusterModule as NodeModule,
  ClusterReport,
  Effects,
  Learned,
  LearnReport,
  LocalAcceptor,
  LocalLeader,
  LocalLearner,
  LocalNode,
  Released,
  RoleReport,
  Schedule,
} from './drive/drive.js';
export { TempFolderError } from './base/temp-error.js';
export type {
  BallotToken,
  DeliverCommand,
  DriveAnnouncement,
  DriveAnswer,
  DriveCaps,
  DriveCommand,
  DriveDecision,
  DriveKnowledge,
  DriveReply,
  DriveRequest,
  DriveVote,
  HelloAnswer,
  InitCommand,
  MachineFile,
  NodeAnswer,
  NodeEvent,
  NodeTimer,
  PromisedBallot,
  SentMessage,
  StoredInput,
  StoredMove,
  StoredReply,
} from './trace/wire/wire.js';
