/** Selects the release of each language that a CI job uses, and says how the job gets it. */

import { JDK_RELEASE } from '../terminal/jdk-release.js';
import {
  declaredGo,
  declaredJava,
  declaredNode,
  declaredPython,
  declaredRust,
  type DeclaredVersions,
} from './declared-versions.js';
import type { TemplateKind } from './languages.js';
import { newerOf, olderOf } from './releases.js';
import { oldestReleaseOf } from './requirements.js';

export interface Tool {
  readonly name: ToolName;
  readonly release: string;
  /** The project's file that selects this release. CI reads it, and so follows its changes. */
  readonly file?: string | undefined;
}

interface Releases {
  readonly oldest: string;
  readonly newest?: string;
}

interface ToolDefinition {
  /** The release for a project that declares none. */
  readonly current: string;
  readonly readDeclared: (folder: string, current: string) => DeclaredVersions;
  /** The templates that patch the language's library, with the releases that they know. */
  readonly patchedBy?: Partial<Record<TemplateKind, Releases>>;
  /** GitHub's setup action, and its inputs other than the version. */
  readonly action?: { readonly uses: string; readonly with?: object };
  /** Returns the container image in which GitLab runs these commands. */
  readonly image: (release: string, commands: string) => string;
}

/** ci-tools.test.ts compares these with the releases that the Go overlay is tested with. */
const PATCHED_GO = { oldest: '1.26', newest: '1.27' };

type ToolName = 'python' | 'go' | 'rust' | 'java' | 'node';

const TOOLS: Readonly<Record<ToolName, ToolDefinition>> = {
  python: {
    current: '3.15',
    readDeclared: declaredPython,
    action: { uses: 'actions/setup-python@v7' },
    image: (release) => `python:${release}`,
  },
  go: {
    current: '1.27',
    readDeclared: declaredGo,
    patchedBy: { cluster: PATCHED_GO, program: PATCHED_GO },
    action: { uses: 'actions/setup-go@v7' },
    image: (release) => `golang:${release}`,
  },
  // On both services, rustup installs the release.
  rust: { current: '1.100', readDeclared: declaredRust, image: () => 'rust:1' },
  java: {
    current: '25',
    readDeclared: declaredJava,
    patchedBy: { program: { oldest: JDK_RELEASE, newest: JDK_RELEASE } },
    action: { uses: 'actions/setup-java@v6', with: { distribution: 'temurin' } },
    // These tags have the latest Maven 3 or Gradle that was published for that JDK.
    image: (release, commands) =>
      /^(?:\.\/)?gradlew? /m.test(commands)
        ? `gradle:jdk${release}`
        : `maven:3-eclipse-temurin-${release}`,
  },
  node: {
    current: '26',
    readDeclared: declaredNode,
    // The cache would look for a lock file at the root of the repository, and fail without one.
    action: { uses: 'actions/setup-node@v7', with: { 'package-manager-cache': false } },
    image: (release) => `node:${release}-trixie`,
  },
};

/**
 * Takes the project's own release, or else the current one, and moves it into the range that the
 * template supports. It never goes below the project's oldest, where nothing would build.
 */
export function selectTool(name: ToolName, kind: TemplateKind, folder: string): Tool {
  const { current, readDeclared, patchedBy } = TOOLS[name];
  const { pinned, oldest, newest = current } = readDeclared(folder, current);
  const supported = patchedBy?.[kind] ?? { oldest: oldestReleaseOf(name, kind) };
  const wanted = pinned?.release ?? olderOf(current, newest);
  const release = [olderOf(wanted, supported.newest ?? wanted), supported.oldest, oldest]
    .filter((bound) => bound !== undefined)
    .reduce(newerOf);
  return { name, release, file: release === pinned?.release ? pinned.file : undefined };
}

/** C needs no tool of its own: GitHub's runners and Node's image have a compiler. */
export const toolNameOf = (language: string): ToolName =>
  Object.hasOwn(TOOLS, language) ? (language as ToolName) : 'node';

/** Returns the step of a GitHub workflow that installs the tool, if it needs one. */
export function githubSetupSteps({ name, release, file }: Tool): object[] {
  const { action } = TOOLS[name];
  if (action === undefined) return [];
  const version =
    file === undefined ? { [`${name}-version`]: release } : { [`${name}-version-file`]: file };
  return [{ uses: action.uses, with: { ...version, ...action.with } }];
}

export const gitlabImage = ({ name, release }: Tool, commands: readonly string[]): string =>
  TOOLS[name].image(release, commands.join('\n'));

/** Returns the commands that add Node to the image of another language. Debian's is too old. */
export const addNodeToImage = (image: Tool, node: Tool): string[] => [
  // The other languages' images have all of these.
  ...(image.name === 'java'
    ? ['apt-get update', 'apt-get install --yes --no-install-recommends curl git libatomic1']
    : []),
  `node_url=https://nodejs.org/dist/latest-v${node.release}.x`,
  `node_cpu=$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/')`,
  'node_file=$(curl -fsSL "$node_url/SHASUMS256.txt" | grep -o "node-.*-linux-$node_cpu.tar.gz")',
  'curl -fsSL "$node_url/$node_file" | tar -xz -C /usr/local --strip-components=1 --no-same-owner',
];

/** Returns the commands that install the selected Rust, in the project's folder. */
export const installRust = ({ release, file }: Tool): string[] => [
  ...(file === undefined ? [`export RUSTUP_TOOLCHAIN=${release}`] : []),
  'rustup toolchain install --profile minimal --no-self-update',
];
