module paxosvectors

go 1.21
