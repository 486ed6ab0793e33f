module encodings

go 1.25
