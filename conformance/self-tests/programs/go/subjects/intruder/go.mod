module intruder

go 1.25
