/** The values of the variable BUG that plant a bug in each subject, by its adapter's name. */
export const PLANTED_BUGS = {
  py_udp: ['adopt', 'stale'],
  py_http: ['adopt', 'forget'],
  py_asyncio: ['last', 'promise'],
  py_store: ['local', 'deposed', 'early', 'twice', 'forget'],
  go_rpc: ['anyvote', 'raise'],
  go_store: ['local', 'deposed', 'early', 'twice', 'forget'],
  raft_store: ['local'],
  java_objects: ['unsaved', 'stale'],
  java_rmi: ['promise', 'anyvote'],
} as const;
