module paxosstore

go 1.27
