// A host that uses the Go client. experiment.py describes its protocol.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	holdfast "github.com/holdfast/holdfast/lock-service/clients/go"
)

var errDied = errors.New("the job died")

func main() {
	wait := time.Duration(number(os.Args[1])) * time.Second
	timeout := time.Duration(number(os.Args[2])) * time.Second
	client, err := holdfast.FromEnvironment(holdfast.Config{Timeout: timeout, TTL: timeout})
	if err != nil {
		log.Fatal(err)
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	var jobs sync.WaitGroup
	fmt.Println("ready")
	go func() {
		defer stop()
		for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
			jobs.Add(1)
			go func(words []string) {
				defer jobs.Done()
				if words[0] == "keep" {
					keep(client)
				} else {
					start(ctx, client, wait, words[1], time.Unix(number(words[2]), 0), words[3])
				}
			}(strings.Fields(lines.Text()))
		}
	}()
	<-ctx.Done()
	jobs.Wait()
	if err := client.Close(); err != nil {
		log.Print(err)
	}
}

func start(ctx context.Context, client *holdfast.Client, wait time.Duration, period string, now time.Time, mode string) {
	hour := holdfast.Every("1h", "")
	if now.Unix()%2 == 1 {
		hour = holdfast.Cron("0 * * * *", "")
	}
	result, err := client.OncePer("go", hour.At(now)).Run(ctx, func(ctx context.Context, lease *holdfast.Lease) error {
		fmt.Println("run", lease.Period().Unix(), lease.Attempt())
		time.Sleep(100 * time.Millisecond)
		if lease.Attempt() == 1 && mode == "hang" {
			<-ctx.Done()
			return ctx.Err()
		}
		if lease.Attempt() == 1 && mode == "die" {
			return errDied
		}
		fmt.Println("end", lease.Period().Unix(), lease.Attempt())
		return lease.Succeed(ctx) // It has finished, even during a shutdown.
	}, holdfast.StandBy(), holdfast.Wait(wait))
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
