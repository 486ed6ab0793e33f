module etcd-raft-node

go 1.27

require (
	go.etcd.io/etcd v0.0.0-20191023171146-3cf2f69b5738
	google.golang.org/protobuf v1.33.0
)

require (
	github.com/gogo/protobuf v1.2.1 // indirect
	github.com/golang/protobuf v1.5.0 // indirect
)
