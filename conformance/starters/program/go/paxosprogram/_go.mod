module paxosprogram

go 1.25
