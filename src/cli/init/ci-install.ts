/** Determines where the generated CI job gets paxcheck, which is in no registry. */

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { isAbsolute, relative, resolve } from 'node:path';
import { quoteArgument, quoteForSh } from '../../base/shell.js';
import { packagePath } from '../terminal/shipped.js';
import { VERSION } from '../terminal/version.js';
import { packageManagerOf } from './package-manager.js';
import { dependenciesOf, repositoryOf } from './project.js';

export interface CiInstall {
  /** The job's install command. */
  readonly command: string;
  /** An archive that the user must commit, and the command that creates it in the project folder. */
  readonly archive?: { readonly file: string; readonly create: string };
}

/**
 * Prefers the project's own dependency, then the URL of this clone, then an archive in the project.
 * A dependency on a path outside the repository does not count, because CI cannot read that path.
 */
export function ciInstallFor(folder: string, url = packageUrl()): CiInstall {
  const { name, install, add } = packageManagerOf(folder);
  const dependency = dependenciesOf(folder).get('paxcheck');
  const localPath = /^(?:file:|link:|git\+file:\/\/|(?=\.{0,2}\/))([^#]*)/.exec(
    dependency ?? '',
  )?.[1];
  const source = localPath === undefined ? undefined : resolve(folder, localPath);
  if (dependency !== undefined && (source === undefined || isInRepository(source, folder)))
    return { command: install };

  const file = `paxcheck-${VERSION}.tgz`;
  // The other managers may refuse to build a package from git, so npm packs it for them.
  const packed = url === undefined ? file : `$(npm pack --silent ${quoteForSh(url)} | tail -n 1)`;
  return {
    command:
      name === 'npm'
        ? `npm install --no-save ${quoteForSh(url ?? `./${file}`)}`
        : `${add} paxcheck@file:./${packed}`,
    ...(url === undefined && { archive: { file, create: packCommand(source) } }),
  };
}

function isInRepository(path: string, folder: string): boolean {
  const relativePath = relative(repositoryOf(folder).root, path);
  return !isAbsolute(relativePath) && !/^\.\.(?:[/\\]|$)/.test(relativePath);
}

/** `npm pack` builds a clone, and copies an archive. An installed package has no build scripts. */
function packCommand(source: string | undefined): string {
  if (source !== undefined && existsSync(source)) return `npm pack ${quoteArgument(source)}`;
  const options = existsSync(packagePath('.ci')) ? '' : '--ignore-scripts ';
  return `npm pack ${options}${quoteArgument(resolve(packagePath('.')))}`;
}

/**
 * Returns the URL from which npm can install paxcheck, which is the git remote `origin` of this
 * checkout. Returns undefined if that remote is missing or is not a network URL.
 */
function packageUrl(): string | undefined {
  if (!existsSync(packagePath('.git'))) return undefined;
  const { status, stdout } = spawnSync(
    'git',
    ['-C', packagePath('.'), 'remote', 'get-url', 'origin'],
    { encoding: 'utf8' },
  );
  return status === 0 ? publicUrl(stdout.trim()) : undefined;
}

/**
 * Converts a git remote to an npm URL without user name or password, because the URL is written
 * into shared files. An SSH remote becomes HTTPS, so its port no longer applies.
 */
export function publicUrl(remote: string): string | undefined {
  const [, scheme, host, port = '', path] =
    /^(?:(https?):\/\/|ssh:\/\/)?(?:[^@/]*@)?(\w[\w.-]*\.\w+)(:\d+)?[:/]([\w./~-]+)$/i.exec(
      remote,
    ) ?? [];
  if (host === undefined) return undefined;
  return `git+${scheme === undefined ? `https://${host}` : `${scheme}://${host}${port}`}/${path!}`;
}
