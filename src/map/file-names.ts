/**
 * Gives the log files of different nodes distinct names. Many programs use the same file name on
 * every machine.
 */

/**
 * Returns each file's base name, prefixed with as many parent folders as are needed to distinguish
 * it from the other files.
 */
export function distinguishingNames(files: readonly string[]): string[] {
  const pathSegments = files.map((file) => file.split(/[\\/]+/));
  // Compare paths without their rotation suffix, so that a rotated log file gets the same folder
  // prefix as the current log file. Otherwise it would appear to belong to another node.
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
