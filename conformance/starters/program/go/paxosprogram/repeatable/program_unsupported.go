//go:build !linux && !darwin

package main

import (
	"fmt"
	"runtime"
)

func init() {
	verbs["program"] = func([]string) error {
		return fmt.Errorf("Programs with sockets can be tested on Linux and macOS, but this is %s. On Windows, use WSL.", runtime.GOOS)
	}
}
