module encodings

go 1.27
