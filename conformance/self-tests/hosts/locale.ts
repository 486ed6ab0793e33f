/**
 * The environment of a laptop with a Windows code page, Arabic digits and Turkish case rules. It
 * needs no installed locale.
 */
export const OTHER_LOCALE_ENV: NodeJS.ProcessEnv = {
  ...process.env,
  PYTHONIOENCODING: 'cp1252',
  JAVA_TOOL_OPTIONS:
    '-Dfile.encoding=cp1252 -Dstderr.encoding=cp1252 -Duser.language=tr ' +
    '-Duser.language.format=ar -Duser.country.format=EG',
};
