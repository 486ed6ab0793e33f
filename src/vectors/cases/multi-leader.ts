import type { CaseGroup, ClusterShape } from '../table/steps.js';

export const multiLeaderGroups = (_shape: ClusterShape): CaseGroup[] => [];
export const MULTI_LEADER_SLOTS = 5;
