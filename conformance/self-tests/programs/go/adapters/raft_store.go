//go:build paxcheck

package main

import (
	"errors"
	"io"
	"net/http"
	"paxcheck"
	"strings"
	"time"
)

func paxcheckMain() {
	paxcheck.ServeProgram(paxcheck.Program{
		Options: paxcheck.Options{Name: "raft-store"},
		Args: func(node *paxcheck.Process) []string {
			if node.Index == 0 {
				return []string{"-host", node.ID}
			}
			return []string{"-host", node.ID, "-join", node.Nodes[0]}
		},
		Put: func(node *paxcheck.Process, value string) error {
			_, err := callStore(node, http.MethodPost, value)
			return err
		},
		Get: func(node *paxcheck.Process) (string, error) { return callStore(node, http.MethodGet, "") },
	})
}

func callStore(node *paxcheck.Process, method, value string) (string, error) {
	request, _ := http.NewRequest(method, "http://"+node.ID+":8000/keys/k", strings.NewReader(value))
	response, err := (&http.Client{Timeout: 10 * time.Second}).Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	switch response.StatusCode {
	case http.StatusOK:
		return string(body), err
	case http.StatusServiceUnavailable:
		return "", paxcheck.ErrFailed
	}
	return "", errors.New(string(body))
}
