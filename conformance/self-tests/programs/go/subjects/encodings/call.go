// Package encodings makes and answers one gRPC call, with only the standard library.
package encodings

import (
	"io"
	"net/http"
	"strings"
)

const message = "\x00\x00\x00\x00\x04\x08\x03\x10\x01"

func plainHTTP2() *http.Protocols {
	var protocols http.Protocols
	protocols.SetUnencryptedHTTP2(true)
	return &protocols
}

func serve(address string) {
	answer := func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/grpc")
		io.WriteString(w, message)
	}
	server := http.Server{Addr: address, Handler: http.HandlerFunc(answer), Protocols: plainHTTP2()}
	server.ListenAndServe()
}

func call(address string) error {
	client := http.Client{Transport: &http.Transport{Protocols: plainHTTP2()}}
	url := "http://" + address + "/paxos.Acceptor/Prepare"
	_, err := client.Post(url, "application/grpc", strings.NewReader(message))
	return err
}
