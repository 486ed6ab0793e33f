// The lint rules that need no type information. .oxlintrc.json has the others.
import js from '@eslint/js';
import { defineConfig } from 'eslint/config';
import tseslint from 'typescript-eslint';

const tests = ['**/*.test.ts'];
const scripts = ['*.{mjs,cjs}', '{src/tools,src/testing,conformance/self-tests}/**/*.mjs'];
const nodeOnly = ['**/worker*.ts', '**/*.nodejs.ts', ...tests];

const nodeGlobals = ['Buffer', 'global', 'process', 'setImmediate'].map((name) => ({
  name,
  message: 'This code also runs in a browser.',
}));

const typescriptRules = {
  '@typescript-eslint/consistent-type-imports': 'error',
  '@typescript-eslint/no-unused-vars': [
    'error',
    { argsIgnorePattern: '^_', varsIgnorePattern: '^_' },
  ],
  '@typescript-eslint/no-invalid-void-type': ['error', { allowAsThisParameter: true }],

  // Indexes into typed arrays are in range by construction, and `!` costs nothing at run time.
  '@typescript-eslint/no-non-null-assertion': 'off',
  // Both forms are acceptable.
  '@typescript-eslint/consistent-type-definitions': 'off',
  '@typescript-eslint/prefer-for-of': 'off',
};

/** The only files that may branch on the name of a protocol family (see CONTRIBUTING.md). */
const profileTables = [
  'model/profiles.ts',
  'src/{trace/wire,check/profiles,drive/adapter,report/text}/profiles.ts',
];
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
].map((selector) => ({
  selector,
  message: "Do not compare profile names. Add a capability to this layer's profiles.ts table.",
}));

export default defineConfig(
  {
    ignores: [
      'dist/',
      'dist-tests-*/',
      'coverage/',
      'src/trace/wire/wire.ts',
      'src/trace/wire/validators.js',
      'conformance/self-tests/package/consumer/',
      // These adapters and starters predate the linter.
      'conformance/{adapters,starters}/**/*.{js,mjs,cjs}',
      '!conformance/adapters/maelstrom/*.mjs',
      '!conformance/starters/cluster/**/*.mjs',
    ],
  },
  js.configs.recommended,
  { rules: { 'no-unused-vars': ['error', { argsIgnorePattern: '^_', varsIgnorePattern: '^_' }] } },
  {
    files: [
      '**/*.{ts,tsx}',
      'src/cli/loader/*.mjs',
      'conformance/adapters/maelstrom/*.mjs',
      'conformance/starters/cluster/**/*.mjs',
    ],
    extends: [tseslint.configs.strict, tseslint.configs.stylistic],
    rules: typescriptRules,
  },
  {
    files: ['{model,src,conformance}/**'],
    ignores: [
      'src/cli/terminal/print.ts',
      'src/cli/**/*.{mjs,test.ts}',
      'conformance/adapters/**',
      ...scripts,
    ],
    rules: { 'no-console': 'error' },
  },
  {
    files: ['model/**', 'src/{engine,check,web}/**'],
    ignores: nodeOnly,
    rules: { 'no-restricted-globals': ['error', ...nodeGlobals] },
  },
  {
    files: ['{model,src}/**'],
    ignores: [...profileTables, ...tests, '**/testing/**'],
    rules: { 'no-restricted-syntax': ['error', ...profileComparisons] },
  },
  // The type check finds undefined names.
  { files: ['conformance/starters/cluster/**/*.mjs'], rules: { 'no-undef': 'off' } },
  { files: tests, rules: { '@typescript-eslint/no-empty-function': 'off' } },
  {
    files: scripts,
    languageOptions: {
      globals: {
        console: 'readonly',
        module: 'writable',
        process: 'readonly',
        TextEncoder: 'readonly',
        URL: 'readonly',
      },
    },
  },
);
