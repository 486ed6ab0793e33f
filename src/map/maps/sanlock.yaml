format: paxcheck-map
version: 1
name: sanlock
about: >
  Disk Paxos leases of sanlock 3.6 and later (oVirt, lvmlockd, libvirt). Set "logfile_priority = 7" in /etc/sanlock/sanlock.conf,
  or save the output of "sanlock client log_dump". Supply one log file per host. Each lease is checked as a separate trace.
blind:
  - Disk reads are not checked, so adopting the wrong value is detected only if hosts decide on different owners.
  - A host's log names a lease only on first use. Without that line, the host's events for the lease are not checked.
header:
  profile: multi
  complete: [prepare, accept]
file: '^(?<at>.+?)(?:\.log.*)?$'
prefix: '\]: (?:s%{int}:)?r%{int:lease} '
scope: [lease]
trace: '{resource}'
lines:
  - match: ' resource (?<resource>[^:]*:[^:]*):'
    sample: '2024-01-10 09:00:00 100 [812]: s1:r2 resource vms:disk-1:/dev/vg/leases:1048576'
  - match: 'ballot %{int:slot} phase1 write mbal %{int:ballot}'
    sample: '2024-01-10 09:00:00 100 [812]: s1:r2 ballot 5 phase1 write mbal 2001'
    events: [{ kind: prepare, ballot: '{ballot}', slot: '{slot}' }]
  - match: 'ballot %{int:slot} phase2 write bal %{int:ballot} inp %{int:host} %{int:generation} '
    sample: '2024-01-10 09:00:00 100 [812]: s1:r2 ballot 5 phase2 write bal 2001 inp 1 1 100 q_max -1'
    events: [{ kind: accept, ballot: '{ballot}', slot: '{slot}', value: 'host {host}, generation {generation}' }]
  - match: '(?:ballot|paxos_acquire) %{int:slot} (?:commit (?:self|other) owner|owner is(?: our inp)?) %{int:host} %{int:generation} '
    sample: '2024-01-10 09:00:00 100 [812]: s1:r2 ballot 5 commit self owner 1 1 100'
    events: [{ kind: decided, slot: '{slot}', value: 'host {host}, generation {generation}' }]
