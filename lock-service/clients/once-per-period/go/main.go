// A host that uses the Go client. experiment.py describes its protocol.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	holdfast "github.com/holdfast/holdfast/lock-service/clients/go"
)

var errDied = errors.New("the job died")

func main() {
	timeout := time.Duration(number(os.Args[1])) * time.Second
	client, err := holdfast.FromEnvironment(holdfast.Config{Timeout: timeout, TTL: timeout})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("ready")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		if words := strings.Fields(lines.Text()); words[0] == "keep" {
			go keep(client)
		} else {
			go start(client, timeout, words[1], time.Unix(number(words[2]), 0), words[3])
		}
	}
}

func start(client *holdfast.Client, wait time.Duration, period string, now time.Time, mode string) {
	job := client.OncePer("go", holdfast.Every("1h", "").At(now))
	result, err := job.Run(context.Background(), func(_ context.Context, lease *holdfast.Lease) error {
		fmt.Println("run", lease.Period().Unix(), lease.Attempt())
		time.Sleep(100 * time.Millisecond)
		if lease.Attempt() == 1 && mode == "hang" {
			time.Sleep(time.Hour)
		}
		if lease.Attempt() == 1 && mode == "die" {
			return errDied
		}
		return nil
	}, holdfast.Wait(wait))
	switch {
	case errors.Is(err, errDied):
		fmt.Println("failed", period)
	case err != nil:
		fmt.Println("error", period, err)
	case result.Granted():
		fmt.Println("succeeded", period)
	default:
		fmt.Println(result.Status, period)
	}
}

func keep(client *holdfast.Client) {
	nothing := func(context.Context, *holdfast.Lease) error { return nil }
	ran, err := client.RunIfFree(context.Background(), "go-kept", nothing, holdfast.KeepFor(time.Hour))
	switch {
	case err != nil:
		fmt.Println("error", err)
	case ran:
		fmt.Println("kept")
	default:
		fmt.Println("busy")
	}
}

func number(text string) int64 {
	value, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		log.Fatal(err)
	}
	return value
}
