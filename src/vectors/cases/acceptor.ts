import type { CaseGroup, ClusterShape } from '../table/steps.js';

export const acceptorGroups = (_shape: ClusterShape): CaseGroup[] => [];
