/** Tests for the profiles that have no module of their own here. */
import type { TraceHeader } from './wire.js';

/** True for a replicated log with one decision in each slot. */
export const isLog = ({ profile }: TraceHeader): boolean => profile === 'multi';

export const isRegister = ({ profile }: TraceHeader): boolean => profile === 'register';
