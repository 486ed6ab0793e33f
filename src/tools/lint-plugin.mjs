// The project's own lint rule. .oxlintrc.json says which files it applies to.

const profileName = 'Literal[value=/^(synod|multi|register|fast|whole-log)$/]';

/** Selects nodes whose child `field` is a variable or property named like `profile`. */
const readsProfile = (field) =>
  `:matches(${['name', 'property.name', 'expression.property.name']
    .map((path) => `[${field}.${path}=/[pP]rofile$/]`)
    .join(', ')})`;

const profileComparisons = [
  `BinaryExpression${readsProfile('left')} > ${profileName}`,
  `BinaryExpression${readsProfile('right')} > ${profileName}`,
  `SwitchStatement${readsProfile('discriminant')}`,
  `CallExpression${readsProfile('arguments.0')} > MemberExpression > ArrayExpression > ${profileName}`,
];

const message = "Do not compare profile names. Add a capability to this layer's profiles.ts table.";

const noProfileComparison = {
  create(context) {
    const report = (node) => context.report({ node, message });
    return Object.fromEntries(profileComparisons.map((selector) => [selector, report]));
  },
};

export default {
  meta: { name: 'paxcheck' },
  rules: { 'no-profile-comparison': noProfileComparison },
};
