package main

import (
	"fmt"
	"os"
	"strconv"
)

func main() {
	me, _ := strconv.Atoi(os.Args[1])
	store := Start(os.Args[2:], me)
	for {
		var command, key, value string
		if n, _ := fmt.Scanln(&command, &key, &value); n == 0 {
			return
		} else if command == "put" {
			fmt.Println(store.Put(key, value))
		} else {
			fmt.Println(store.Get(key))
		}
	}
}
