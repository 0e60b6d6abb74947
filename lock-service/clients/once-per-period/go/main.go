// A host that uses the Go client. experiment.py describes its protocol.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"time"

	holdfast "github.com/holdfast/holdfast/lock-service/clients/go"
)

func main() {
	keepFor, timeout := millis(os.Args[1]), millis(os.Args[2])
	client, err := holdfast.FromEnvironment(holdfast.Config{Timeout: timeout})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("ready")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		period, mode, _ := strings.Cut(lines.Text(), " ")
		options := []holdfast.Option{holdfast.Wait(0)}
		if mode == "keep" {
			options = append(options, holdfast.KeepFor(keepFor))
		}
		go start(client, period, options)
	}
}

func start(client *holdfast.Client, period string, options []holdfast.Option) {
	err := client.Run(context.Background(), "go", func(context.Context, *holdfast.Lease) error {
		fmt.Println("run", period)
		time.Sleep(100 * time.Millisecond)
		return nil
	}, options...)
	switch {
	case err == nil:
		fmt.Println("done", period)
	case errors.Is(err, holdfast.ErrBusy):
		fmt.Println("skip", period)
	default:
		fmt.Println("error", period, err)
	}
}

func millis(text string) time.Duration {
	duration, err := time.ParseDuration(text + "ms")
	if err != nil {
		log.Fatal(err)
	}
	return duration
}
