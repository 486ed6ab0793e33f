module paxosprogram

go 1.26
