format: paxcheck-map
version: 1
name: cassandra-text
about: >
  Lightweight transactions of Apache Cassandra 2.1 to 4.0, as cqlsh prints them after TRACING ON.
  Save the output of every session that uses the key. For exported rows, use the map "cassandra".
blind:
  - Transactions that ran without tracing are not checked.
  - Promises do not log the votes that they report.
header:
  profile: register
  finishes: true # a leader first re-proposes any update that was accepted but not committed
  order: total
  complete: [promise, accepted, decided]
prefix: '\| %{time:moment} \| +%{ip:at} \|'
sort: moment
ballots: timeuuid
trace: '{table} {key}'
lines:
  - match: "^ *Parsing (?:UPDATE|INSERT INTO|DELETE .*?FROM) (?<table>[^ (]+).*? (?:WHERE \\w+ = |VALUES *\\()(?<key>'.*?'|[^ ,;)]+)"
    sample: " Parsing UPDATE shop.stock SET left = 6 WHERE id = 'shoe-42' IF left = 7; [Native-Transport-Requests-1] | 2020-04-07 11:48:00.001000 | 192.0.2.1 | 210 | 192.0.2.99"
  - match: 'Promising ballot %{uuid:ballot}'
    sample: ' Promising ballot 77090000-5d3c-11ea-8abd-29471f5a41a1 [MutationStage-2] | 2020-04-07 11:48:00.002000 | 192.0.2.1 | 1210 | 192.0.2.99'
    events: [{ kind: promise, ballot: '{ballot}' }]
  - match: 'Accepting proposal Commit\(%{uuid:ballot}.*: EMPTY \| \[(?<value>.*) ts='
    sample: " Accepting proposal Commit(77090000-5d3c-11ea-8abd-29471f5a41a1, [shop.stock] key=shoe-42 columns=[[] | [left]]\\n    Row[info=[ts=1] ]: EMPTY | [left=6 ts=1]) [MutationStage-2] | 2020-04-07 11:48:00.003000 | 192.0.2.1 | 2210 | 192.0.2.99"
    events: [{ kind: accepted, ballot: '{ballot}', value: '{value}' }]
  - match: 'Committing proposal Commit\(%{uuid:ballot}'
    sample: ' Committing proposal Commit(77090000-5d3c-11ea-8abd-29471f5a41a1, [shop.stock] key=shoe-42 columns=[[] | [left]]) [MutationStage-2] | 2020-04-07 11:48:00.004000 | 192.0.2.1 | 3210 | 192.0.2.99'
    events: [{ kind: decided, ballot: '{ballot}' }]
