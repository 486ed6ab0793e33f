// What a program sees of real files. `play` in cluster.ts explains the steps, which all go to n1.
//
// A path is relative to the project. With `$` in front, the probe joins it to the project's absolute
// path, and with `%`, it makes it absolute from its working folder. The operations are:
//
//   write PATH TEXT     creates or truncates       append PATH TEXT   also creates
//   update PATH TEXT    overwrites the start       create PATH        fails if the file exists
//   replace PATH TEXT   through a temporary file   truncate PATH      to one byte
//   read PATH           stat PATH                  list PATH          glob PATTERN
//   mkdir PATH          remove PATH                rmdir PATH         remove_all PATH
//   rename FROM TO      link FROM TO               chdir PATH         mkfifo PATH
//   chmod PATH MODE     fchmod PATH MODE           mode PATH          sleep MS
//   age PATH            whole seconds, rounded     backdate PATH      by an hour
//   newest FOLDER       by modification time       lock PATH          exclusively, and keeps it
//   in FOLDER OPERATION ...   does write, read, mkdir, remove or rename from the opened folder

type Steps = Record<string, string[]>;

/** The files from before the test, by their path from the project. An empty text is a folder. */
export const FIXTURE: Record<string, string> = {
  'config.txt': 'config',
  'data/old.txt': 'old',
  'data/deep/older.txt': 'older',
  empty: '',
  '../outside.txt': 'outside',
};

const RESTART = ['kill', 'start'];

export const FILES: Steps = {
  'a file has one content, however its path is spelled': [
    'write data/a x',
    'append $data/../data/a y',
    ...RESTART,
    'update %data/a z',
    'read ./data//a -> zy',
    'stat $data/a -> file of 2',
  ],
  "the project's files are found, and those beside it": [
    'read $config.txt -> config',
    'read %data/deep/older.txt -> older',
    'read ../outside.txt -> outside',
    'read %../outside.txt -> outside',
    'write %../new x',
    'read $../new -> x',
  ],
  'a folder lists old and new files, also after a restart': [
    'write data/a.txt x',
    ...RESTART,
    'list data -> a.txt deep old.txt',
    'list $data -> a.txt deep old.txt',
    'glob data/*.txt -> a.txt old.txt',
    'glob $data/*.txt -> a.txt old.txt',
    'glob $data/*/*.txt -> older.txt',
  ],
  'a temporary file replaces another': [
    'replace data/a x',
    'replace $data/a y',
    ...RESTART,
    'read data/a -> y',
    'list data -> a deep old.txt',
  ],
  'a removed file stays away': [
    'remove data/old.txt',
    ...RESTART,
    'read data/old.txt -> missing',
    'remove data/old.txt -> missing',
    'list data -> deep',
    'create data/old.txt',
    'stat data/old.txt -> file of 0',
  ],
  'only an empty folder can be removed': [
    'rmdir data -> not empty',
    'rmdir empty',
    'stat empty -> missing',
    'write empty/a x -> missing',
    'remove_all data',
    'mkdir data',
    'list data -> nothing',
  ],
  'a renamed folder keeps its contents': [
    'write data/a x',
    'rename data moved',
    ...RESTART,
    'list moved -> a deep old.txt',
    'read moved/deep/older.txt -> older',
    'list data -> missing',
  ],
  'a failed call changes nothing': [
    'rename data/old.txt nowhere/a -> missing',
    'rename nowhere config.txt -> missing',
    'create config.txt -> exists',
    'mkdir data -> exists',
    'mkdir config.txt -> exists',
    'write data x -> is a folder',
    'write config.txt/a x -> not a folder',
    'rmdir config.txt -> not a folder',
    'update nowhere x -> missing',
    'read data/old.txt -> old',
    'read config.txt -> config',
  ],
  'a link shares its content': ['write a x', 'link a $data/b', 'append data/b y', 'read a -> xy'],
  'the working folder can change': [
    'chdir data',
    'write a x',
    'read old.txt -> old',
    'read %../config.txt -> config',
    'chdir ../..',
    'read outside.txt -> outside',
    'read $data/a -> x',
  ],
  'an opened folder serves as a start': [
    'in $data read old.txt -> old',
    'in $data mkdir sub',
    'in $data write sub/a x',
    'in data rename sub/a b',
    'in data remove deep/older.txt',
    'list data -> b deep old.txt sub',
    'list data/deep -> nothing',
    'read data/b -> x',
  ],
  'files and folders have modes': [
    'write a x',
    'chmod a 600',
    'mode a -> 600',
    'fchmod a 640',
    'mode a -> 640',
    'chmod $data 700',
    'mode data -> 700',
    'list data -> deep old.txt',
    'fchmod config.txt 600',
    'mode config.txt -> 600',
    'read config.txt -> config',
  ],
  'a file is as old as its latest write': [
    'write empty/b x',
    'age empty/b -> 0',
    'sleep 30',
    'write empty/a x',
    'newest empty -> a',
    'sleep 30',
    'append empty/b y',
    'age empty/b -> 0',
    ...RESTART,
    'newest empty -> b',
    'backdate empty/b',
    'newest empty -> a',
  ],
  'a crash releases a lock': ['lock a', 'lock a -> would block', ...RESTART, 'lock a'],
  'a file can be cut': ['write a xyz', 'truncate $a', 'read a -> x'],
  'a named pipe has a file': ['mkfifo $data/pipe', 'list data -> deep old.txt pipe'],
  'a Unix socket has a file': [
    'chdir empty',
    'listen_unix',
    'list . -> 1.sock',
    'chmod 1.sock 600',
    'remove 1.sock',
  ],
};
