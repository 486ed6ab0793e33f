/** Presents an acceptor behind a `drive` adapter process as a module, so that vectors can run on it. */

import type { CommandBody } from '../../../src/drive/adapter/connection.js';
import { AdapterProcess } from '../../../src/drive/adapter/driver.js';
import type { AcceptorModule, Released } from '../../../src/drive/adapter/module/module.js';
import { createTemporaryDisks } from '../../../src/drive/adapter/temp-folder.js';

/** Starts the adapter, calls `use`, and stops the adapter. Only one acceptor exists at a time. */
export async function withAdapterProcess<T>(
  command: readonly string[],
  use: (module: AcceptorModule) => Promise<T>,
): Promise<T> {
  const connection = new AdapterProcess(command, { timeout: 20_000, startTimeout: 60_000 });
  const disks = createTemporaryDisks();
  const ask = async (body: CommandBody): Promise<Released> => {
    const answer = await connection.call(body);
    if ('skip' in answer) return [];
    if (!('out' in answer)) throw new Error(`the adapter does not support ${body.command}`);
    return answer.out;
  };
  let disk: { readonly name: string; readonly path: string } | undefined;
  try {
    const { caps, ballots, values } = await connection.start();
    return await use({
      ...(caps && { capabilities: caps }),
      ...(ballots && { ballots }),
      ...(values && { values }),
      async createAcceptor(init) {
        if (disk?.name === init.dir) await connection.call({ command: 'crash' });
        else disk = { name: init.dir, path: disks.next() };
        const { id: _id, ...body } = init;
        await connection.call({ ...body, dir: disk.path });
        return {
          deliver: (message) => ask({ command: 'deliver', message }),
          persist: () => ask({ command: 'persist' }),
        };
      },
    });
  } finally {
    await connection.close();
    disks.remove();
  }
}
