module paxosstore

go 1.23
