/** The advice for an implementation that behaves like a register without declaring one. */
export const DECLARE_REGISTER_ADVICE =
  'If the implementation is a register, add "profiles": ["register"] to the ' +
  'answer to hello (in a module: export const profiles = ["register"]). ' +
  'Otherwise, changing a chosen value violates agreement.';
