/** What to tell the logs of several nodes by: many programs call theirs the same on every machine. */

/** The names of the files without their folders, or with as many of them as it takes to tell these files apart. */
export function namesOf(files: readonly string[]): string[] {
  const parts = files.map((file) => file.split(/[\\/]+/));
  // Rotated files must get as many folders as the current file, or they would name another node.
  const logs = parts.map((path) => [
    ...path.slice(0, -1),
    path.at(-1)!.replace(/(?<=\.log)[.-].*$/, ''),
  ]);
  const last = (path: readonly string[], count: number): string => path.slice(-count).join('/');
  return logs.map((mine, index) => {
    const others = logs.filter(
      (other) => other.at(-1) === mine.at(-1) && other.join('/') !== mine.join('/'),
    );
    let count = 1;
    while (count < mine.length && others.some((other) => last(other, count) === last(mine, count)))
      count++;
    return last(parts[index]!, count);
  });
}
