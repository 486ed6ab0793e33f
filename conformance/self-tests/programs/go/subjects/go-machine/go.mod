module machine

go 1.27
