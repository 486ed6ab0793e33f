// Applies the rules of eslint.config.mjs. Oxlint runs those that need type information, because its
// native type checker is several times faster. ESLint runs the others.
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ESLint } from 'eslint';
import tseslint from 'typescript-eslint';
import config from '../eslint.config.mjs';

process.chdir(fileURLToPath(new URL('..', import.meta.url)));
const paths = process.argv.length > 2 ? process.argv.slice(2) : ['.'];

// Read the configuration once, because its getter captures a stack trace on each access.
const rulesWithTypes = tseslint.configs.disableTypeChecked.rules;
const needsTypes = (rule) => rule in rulesWithTypes;

/** Translates the blocks that set such rules. Oxlint fails if it does not know one of the rules. */
const oxlintOverrides = config.flatMap(({ files, rules = {} }) => {
  const typedRules = Object.entries(rules).filter(([rule]) => needsTypes(rule));
  if (typedRules.length === 0) return [];
  // Oxlint resolves patterns against its configuration file, which is not in the root folder.
  return { files: files.map((pattern) => `**/${pattern}`), rules: Object.fromEntries(typedRules) };
});

function passesOxlint(files) {
  const configFile = 'node_modules/.cache/oxlint.json';
  mkdirSync(dirname(configFile), { recursive: true });
  writeFileSync(
    configFile,
    JSON.stringify({
      plugins: ['typescript'],
      categories: { correctness: 'off' },
      overrides: oxlintOverrides,
    }),
  );
  const oxlint = ['node_modules/oxlint/bin/oxlint', '--type-aware', '--config', configFile];
  return spawnSync(process.execPath, [...oxlint, ...files], { stdio: 'inherit' }).status === 0;
}

const eslint = new ESLint({
  overrideConfigFile: 'eslint.config.mjs',
  overrideConfig: { languageOptions: { parserOptions: { projectService: false } } },
  ruleFilter: ({ ruleId }) => !needsTypes(ruleId),
});
const results = await eslint.lintFiles(paths);
const formatter = await eslint.loadFormatter();
process.stdout.write(await formatter.format(results));
const passesEslint = results.every(({ messages }) => messages.length === 0);

const lintedFiles = results.map(({ filePath }) => relative('.', filePath));
process.exitCode = passesOxlint(lintedFiles) && passesEslint ? 0 : 1;
