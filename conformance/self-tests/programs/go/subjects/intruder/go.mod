module intruder

go 1.27
