// The Go host, whose protocol rig/host.py describes. Each experiment has a file.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"sync"

	holdfast "github.com/holdfast/holdfast/lock-service/clients/go"
)

// A verb handles the words of a request. An error is an unexpected failure.
type verbs map[string]func(words []string) error

// The requests that have not ended.
var requests sync.WaitGroup

func main() {
	experiments := map[string]func(arguments []string){
		"cancellations": cancellations,
		"elections":     elections,
		"periods":       periods,
		"updates":       updates,
	}
	experiments[os.Args[1]](os.Args[3:])
}

// serve returns at the end of the input.
func serve(known verbs) {
	fmt.Println("ready")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		request := strings.Fields(lines.Text())
		requests.Add(1)
		go func() {
			defer requests.Done()
			if err := known[request[0]](request[1:]); err != nil {
				fmt.Println("error", strings.Join(request[1:], " "), err)
			}
		}()
	}
}

func connect(config holdfast.Config) *holdfast.Client {
	client, err := holdfast.FromEnvironment(config)
	if err != nil {
		log.Fatal(err)
	}
	return client
}

func number(text string) int64 {
	value, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		log.Fatal(err)
	}
	return value
}
