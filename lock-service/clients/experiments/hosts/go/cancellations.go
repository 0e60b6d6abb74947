package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"time"

	holdfast "github.com/holdfast/holdfast/lock-service/clients/go"
)

const workTime = 5 * time.Millisecond

func nest(ctx context.Context, client *holdfast.Client, chain string, options ...holdfast.Option) error {
	step, rest, _ := strings.Cut(chain, ",")
	inside := func(ctx context.Context) error {
		if rest != "" {
			return nest(ctx, client, rest, options...)
		}
		select {
		case <-time.After(workTime):
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	if names := strings.Split(step, "+"); len(names) > 1 {
		return client.RunAll(ctx, names, func(ctx context.Context, _ *holdfast.Leases) error { return inside(ctx) }, options...)
	}
	return client.Run(ctx, step, func(ctx context.Context, _ *holdfast.Lease) error { return inside(ctx) }, options...)
}

func outcome(err error, expected ...error) string {
	if err == nil {
		return "done"
	} else if errors.Is(err, holdfast.ErrDeadlock) {
		return "deadlock"
	}
	for _, it := range expected {
		if errors.Is(err, it) {
			return "gave-up"
		}
	}
	return err.Error()
}

func giveUp(ctx context.Context, client *holdfast.Client, way string, after time.Duration, chain string) string {
	switch way {
	case "cancel":
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		time.AfterFunc(after, cancel)
		return outcome(nest(ctx, client, chain), context.Canceled)
	case "limit":
		ctx, cancel := context.WithTimeout(ctx, after)
		defer cancel()
		return outcome(nest(ctx, client, chain), context.DeadlineExceeded)
	}
	return outcome(nest(ctx, client, chain, holdfast.MaxHold(max(after, time.Millisecond))), holdfast.ErrLeaseLost, context.Canceled)
}

func write(path string) error {
	file, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()
	for ; ; time.Sleep(workTime) {
		if _, err := os.Stat(path + ".end"); err == nil {
			return nil
		}
		fmt.Fprintln(file, "old")
	}
}

func call(client *holdfast.Client, words []string) error {
	after := time.Duration(number(words[3])) * time.Microsecond
	var first, second string
	err := client.Run(context.Background(), words[1], func(ctx context.Context, _ *holdfast.Lease) error {
		first = giveUp(ctx, client, words[2], after, words[4])
		second = outcome(nest(ctx, client, words[5]))
		return nil
	})
	if err == nil {
		fmt.Println("answer", words[0], first, second)
	}
	return err
}

// cancellations serves the requests of cancellations/row.py.
func cancellations([]string) {
	var client atomic.Pointer[holdfast.Client]
	serve(verbs{
		"connect": func(words []string) error {
			if former := client.Load(); former != nil {
				former.Close()
			}
			client.Store(connect(holdfast.Config{TTL: time.Hour, Timeout: time.Minute}))
			fmt.Println("answer", words[0])
			return nil
		},
		"call": func(words []string) error { return call(client.Load(), words) },
		"write": func(words []string) error {
			work := func(context.Context, *holdfast.Lease) error { return write(words[2]) }
			fmt.Println("answer", words[0], client.Load().Run(context.Background(), words[1], work))
			return nil
		},
	})
}
