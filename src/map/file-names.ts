/** What to tell the logs of several nodes by: many programs call theirs the same on every machine. */

/** The names of the files without their folders, or with as many of them as it takes to tell these files apart. */
export function namesOf(files: readonly string[]): string[] {
  const parts = files.map((file) => file.split(/[\\/]+/));
  const last = (file: readonly string[], count: number): string => file.slice(-count).join('/');
  return parts.map((mine, index) => {
    const others = parts.filter(
      (other, place) =>
        place !== index && other.at(-1) === mine.at(-1) && files[place] !== files[index],
    );
    let count = 1;
    while (count < mine.length && others.some((other) => last(other, count) === last(mine, count)))
      count++;
    return last(mine, count);
  });
}
