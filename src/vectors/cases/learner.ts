import type { CaseGroup, ClusterShape } from '../table/steps.js';

export const learnerGroups = (_shape: ClusterShape): CaseGroup[] => [];
