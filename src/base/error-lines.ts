/** How loggers and runtimes begin to tell of an error. */
const ERROR = /\w(Exception|Error)\b|\b(ERROR|SEVERE|FATAL|Traceback|panic(ked)?)\b/;

/** Returns the index of the first printed line that tells of an error, or -1. */
export const findErrorLine = (lines: readonly string[]): number =>
  lines.findIndex((line) => ERROR.test(line));
