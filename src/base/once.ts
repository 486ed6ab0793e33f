/** The function, asked only once for each thing. */
export function once<T, R>(ask: (thing: T) => R): (thing: T) => R {
  const known = new Map<T, R>();
  return (thing) => {
    let answer = known.get(thing);
    if (answer === undefined) known.set(thing, (answer = ask(thing)));
    return answer;
  };
}
