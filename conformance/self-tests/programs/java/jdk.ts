import { findJdk } from '../../../../src/cli/drive/program/jdk.js';

function isInstalled(): boolean {
  try {
    findJdk();
    return true;
  } catch {
    return false;
  }
}

export const canRunJava: boolean = process.platform !== 'win32' && isInstalled();
