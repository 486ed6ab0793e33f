/** The commands with which a CI job installs pytest and the dependencies of a Python project. */

import { findProjectFiles, hasAnyFile, readProjectFile } from './project.js';

/** Each manager installs into the active environment, where `python3` then finds the packages. */
const withManager = (manager: string, install: string): string[] => [
  `pip install ${manager}`,
  'python3 -m venv /tmp/venv',
  '. /tmp/venv/bin/activate',
  install,
  'pip install pytest',
];

const withUv = (): string[] =>
  withManager('uv', 'uv sync --active --inexact --python /tmp/venv/bin/python');

export function installPythonPackages(folder: string): string[] {
  const pyproject = readProjectFile(folder, 'pyproject.toml') ?? '';
  const isProject = /^\[project\]/m.test(pyproject);
  // The members of a workspace share the lock file of an enclosing folder.
  if (isProject && findProjectFiles(folder, ['uv.lock']).length > 0) return withUv();
  if (hasAnyFile(folder, ['poetry.lock']) || /^\[tool\.poetry[.\]]/m.test(pyproject))
    return withManager('poetry', 'poetry install');
  if (hasAnyFile(folder, ['Pipfile'])) return withManager('pipenv', 'pipenv install --dev');

  const isPackage = hasAnyFile(folder, ['setup.py']) || /^\[build-system\]/m.test(pyproject);
  const sources = [
    ...['requirements.txt', 'requirements-dev.txt']
      .filter((file) => hasAnyFile(folder, [file]))
      .map((file) => `-r ${file}`),
    ...(isPackage ? ['-e .'] : []),
  ];
  // pip installs the dependencies in pyproject.toml only with a package.
  if (sources.length === 0 && isProject && /^dependencies *=/m.test(pyproject)) return withUv();
  return [['pip install pytest', ...sources].join(' ')];
}
