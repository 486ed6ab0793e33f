// The probe is an ordinary program. It runs the action that each line of its input names, and prints
// the result. With the name of a conversation as its argument, it plays both sides on loopback.
package main

import (
	"bufio"
	"fmt"
	"os"
	"strings"
)

// actions take the rest of their line.
var actions = map[string]func(argument string) any{}

func main() {
	if len(os.Args) == 2 {
		playBothSides(os.Args[1])
		return
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		name, argument, _ := strings.Cut(lines.Text(), " ")
		go func() {
			if result := actions[name](argument); result != nil {
				fmt.Println(result)
			}
		}()
	}
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
