import type { Terms } from './terms.js';

/** The advice for an implementation that behaves like a register without declaring one. */
export const adviseDeclaringRegister = (terms: Terms): string =>
  `If the implementation is a register, ${terms.declare('profiles', '["register"]')}. ` +
  'Otherwise, changing a chosen value violates agreement.';
