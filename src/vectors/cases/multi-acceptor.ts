import type { CaseGroup, ClusterShape } from '../table/steps.js';

export const multiAcceptorGroups = (_shape: ClusterShape): CaseGroup[] => [];
