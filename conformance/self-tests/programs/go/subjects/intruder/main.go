// The intruder reads a route, an action and its target from each line of its input, and prints the
// action's error. With a command as its arguments, it runs that where Landlock can add no more rules.
package main

import (
	"bufio"
	"fmt"
	"os"
	"strconv"
	"strings"
)

type actions map[string]func(target string) error

func main() {
	if len(os.Args) > 1 {
		panic(runWithLandlockFull(os.Args[1:]))
	}
	routes := map[string]actions{"raw": rawActions, "library": libraryActions}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.SplitN(lines.Text(), " ", 3)
		if err := routes[words[0]][words[1]](words[2]); err != nil {
			fmt.Println(err)
		} else {
			fmt.Println("ok")
		}
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func number(text string) int { return must(strconv.Atoi(text)) }
