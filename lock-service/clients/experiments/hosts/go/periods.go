package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os/signal"
	"syscall"
	"time"

	holdfast "github.com/holdfast/holdfast/lock-service/clients/go"
)

var errDied = errors.New("the job died")

// periods serves the requests of periods/table.py.
func periods(arguments []string) {
	wait := time.Duration(number(arguments[0])) * time.Second
	timeout := time.Duration(number(arguments[1])) * time.Second
	client := connect(holdfast.Config{Timeout: timeout, TTL: timeout})
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	go func() {
		defer stop()
		serve(verbs{
			"keep": func([]string) error { return keep(client) },
			"start": func(words []string) error {
				return start(ctx, client, wait, words[0], time.Unix(number(words[1]), 0), words[2])
			},
		})
	}()
	<-ctx.Done()
	requests.Wait()
	if err := client.Close(); err != nil {
		log.Print(err)
	}
}

func start(ctx context.Context, client *holdfast.Client, wait time.Duration, period string, now time.Time, mode string) error {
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
		return err
	case result.Granted():
		fmt.Println("succeeded", period)
	default:
		fmt.Println(result.Status, period)
	}
	return nil
}

func keep(client *holdfast.Client) error {
	nothing := func(context.Context, *holdfast.Lease) error { return nil }
	ran, err := client.RunIfFree(context.Background(), "go-kept", nothing, holdfast.KeepFor(time.Hour))
	switch {
	case err != nil:
		return err
	case ran:
		fmt.Println("kept")
	default:
		fmt.Println("busy")
	}
	return nil
}
