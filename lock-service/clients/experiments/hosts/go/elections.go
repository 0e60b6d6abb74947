package main

import (
	"context"
	"fmt"
	"log"
	"os/signal"
	"syscall"

	holdfast "github.com/holdfast/holdfast/lock-service/clients/go"
)

// How each task ends.
var answers = make(chan string)

// elections runs the recipe of the Go page, for elections/contest.py.
func elections(arguments []string) {
	client := connect(holdfast.Config{})
	defer client.Close()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	end := func([]string) error {
		stop()
		return nil
	}
	finish := func(words []string) error {
		answers <- words[0]
		return nil
	}
	go serve(verbs{"finish": finish, "resign": end, "close": end})
	log.Print(lead(ctx, client))
	if name := arguments[0]; name == "resigns" || name == "returns" {
		select {} // The handover must not depend on Close.
	}
}

func lead(ctx context.Context, client *holdfast.Client) error {
	return client.Lead(ctx, "go", "host-1:8080", func(ctx context.Context, lease *holdfast.Lease) error {
		scheduleJobs(ctx, lease.Token()) // Must return when ctx ends.
		return nil
	})
}

func scheduleJobs(ctx context.Context, token any) {
	for ctx.Err() == nil && task(token) {
	}
}

func task(token any) bool {
	fmt.Println("task", token)
	answer := <-answers
	if answer == "throw" {
		panic("the task has failed")
	}
	return answer == "continue"
}
