/**
 * Gives the log files of different nodes distinct names. Many programs use the same file name on
 * every machine.
 */

/**
 * Returns each file's base name, prefixed with as many folders as are needed to distinguish it from
 * the others.
 */
export function distinguishingNames(files: readonly string[]): string[] {
  const pathSegments = files.map((file) => file.split(/[\\/]+/));
  // Rotated files must get as many folders as the current file, or they would name another node.
  const unrotatedPaths = pathSegments.map((path) => [
    ...path.slice(0, -1),
    path.at(-1)!.replace(/(?<=\.log)[.-].*$/, ''),
  ]);
  const pathSuffix = (path: readonly string[], segmentCount: number): string =>
    path.slice(-segmentCount).join('/');
  return unrotatedPaths.map((logPath, index) => {
    const sameNamedPaths = unrotatedPaths.filter(
      (otherPath) =>
        otherPath.at(-1) === logPath.at(-1) && otherPath.join('/') !== logPath.join('/'),
    );
    let segmentCount = 1;
    while (
      segmentCount < logPath.length &&
      sameNamedPaths.some(
        (otherPath) => pathSuffix(otherPath, segmentCount) === pathSuffix(logPath, segmentCount),
      )
    )
      segmentCount++;
    return pathSuffix(pathSegments[index]!, segmentCount);
  });
}
