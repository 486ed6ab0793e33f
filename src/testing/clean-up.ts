/** Vitest runs this before each test file, so the hook runs after the file's own. */

import { afterAll } from 'vitest';
import { removeTemporaryFolders } from './temporary-folder.js';

afterAll(removeTemporaryFolders);
