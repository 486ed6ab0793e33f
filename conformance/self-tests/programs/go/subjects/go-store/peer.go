package main

import (
	"errors"
	"net"
	"net/rpc"
	"sync"
	"time"
)

// A peer keeps its connection until a call on it fails.
type peer struct {
	mu      sync.Mutex
	address string
	client  *rpc.Client
}

func (p *peer) connect() (*rpc.Client, error) {
	p.mu.Lock()
	client := p.client
	p.mu.Unlock()
	if client != nil {
		return client, nil
	}
	connection, err := net.DialTimeout("tcp", p.address, timeout)
	if err != nil {
		return nil, err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.client == nil {
		p.client = rpc.NewClient(connection)
	} else {
		connection.Close()
	}
	return p.client, nil
}

func call[R any](p *peer, method string, request any) (none R, err error) {
	client, err := p.connect()
	if err != nil {
		return none, err
	}
	var reply R
	select {
	case done := <-client.Go(method, request, &reply, nil).Done:
		err = done.Error
		if err == nil || errors.As(err, new(rpc.ServerError)) {
			return reply, err
		}
	case <-time.After(2 * timeout):
		err = errors.New("no reply in time")
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.client == client {
		p.client = nil
		client.Close()
	}
	return none, err
}
