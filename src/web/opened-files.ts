/** Opens the user's files, and keeps them for Back, Forward and a reload of the tab. */

import { hashText } from '../base/hash-text.js';
import { playbackOfModelRun } from './models/model-playback.js';
import { isScheduleFile, loadSchedules } from './models/schedule-files.js';
import { isExploreJson, loadModelRuns } from './playback/model-file.js';
import { type LogFile, loadLogs } from './playback/trace-file.js';
import type { PageCommand } from './views/page-state.js';

/** The id of the element in which `paxcheck web` embeds files, and the prefix of their file id. */
export const EMBEDDED_ID = 'given';
const STORAGE_PREFIX = 'paxcheck-file-';
/** Browsers store about 5 MB for a tab, and base64 adds a third. */
const MAX_STORED_BYTES = 3 * 2 ** 20;

type EncodedFile = Omit<LogFile, 'bytes'> & { readonly base64: string };

/** The commands that show the files which were checked last. */
export const commandByFileId = new Map<string, PageCommand>();
/** A checked trace can take hundreds of megabytes. */
const MAX_REMEMBERED_FILES = 4;

export function rememberCommand(fileId: string, command: PageCommand): void {
  if (commandByFileId.size === MAX_REMEMBERED_FILES)
    commandByFileId.delete(commandByFileId.keys().next().value!);
  commandByFileId.set(fileId, command);
}

/** Returns the embedded files' id, if there are any. It hashes them, as a page may be regenerated. */
export function embeddedFileId(): string | null {
  const text = document.getElementById(EMBEDDED_ID)?.textContent;
  return text ? `${EMBEDDED_ID}-${hashText(text).toString(36)}` : null;
}

/** Returns the embedded or stored files with this id, or null if there are none. */
export function findFiles(fileId: string): LogFile[] | null {
  try {
    const text =
      fileId === embeddedFileId()
        ? document.getElementById(EMBEDDED_ID)?.textContent
        : sessionStorage.getItem(STORAGE_PREFIX + fileId);
    if (!text) return null;
    return (JSON.parse(text) as EncodedFile[]).map(({ base64, ...file }) => ({
      ...file,
      bytes: Uint8Array.fromBase64(base64),
    }));
  } catch {
    // A sandboxed frame has no storage.
    return null;
  }
}

/** Stores files for a reload if they fit, and drops the oldest ones to make room. */
export function storeFiles(fileId: string, files: readonly LogFile[]): void {
  let total = files.reduce((sum, { bytes }) => sum + bytes.length, 0);
  if (total > MAX_STORED_BYTES) return;
  const encoded = files.map(({ bytes, ...file }): EncodedFile => ({
    ...file,
    base64: bytes.toBase64(),
  }));
  try {
    const keys = Object.keys(sessionStorage).filter((key) => key.startsWith(STORAGE_PREFIX));
    for (const key of keys.toSorted().toReversed()) {
      total += sessionStorage.getItem(key)!.length;
      if (total > MAX_STORED_BYTES) sessionStorage.removeItem(key);
    }
    sessionStorage.setItem(STORAGE_PREFIX + fileId, JSON.stringify(encoded));
  } catch {
    // After a reload, the page says that the files are missing.
  }
}

/** Returns the command that shows the files, which are traces, schedules or saved runs of a model. */
export async function commandToShow(
  files: readonly LogFile[],
  fileId: string,
): Promise<PageCommand> {
  if (files.some(({ bytes }) => isExploreJson(bytes))) {
    const result = loadModelRuns(files);
    return result.kind === 'model'
      ? {
          kind: 'loadModel',
          model: { runs: result.model.runs.map(playbackOfModelRun), selectedIndex: 0 },
          fileId,
        }
      : { kind: 'warn', notice: `${result.message} ${result.hint}` };
  }
  if (files.some(isScheduleFile)) {
    const runs = await loadSchedules(files);
    return typeof runs === 'string'
      ? { kind: 'warn', notice: runs }
      : { kind: 'loadModel', model: { runs, selectedIndex: 0 }, fileId };
  }
  const result = await loadLogs(files);
  return result.kind === 'loaded'
    ? { kind: 'load', trace: result.trace, fileId }
    : { kind: 'warn', notice: result.message };
}
