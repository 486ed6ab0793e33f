import type { CaseGroup, ClusterShape } from '../table/steps.js';

export const leaderGroups = (_shape: ClusterShape): CaseGroup[] => [];
