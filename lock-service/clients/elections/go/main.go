// Runs the recipe of the Go page; contest.py has the protocol.
package main

import (
	"bufio"
	"context"
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"syscall"

	holdfast "github.com/holdfast/holdfast/lock-service/clients/go"
)

func main() {
	client, err := holdfast.FromEnvironment(holdfast.Config{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	commands := bufio.NewScanner(os.Stdin)
	go func() {
		commands.Scan()
		stop()
	}()
	log.Print(lead(ctx, client))
	if name := os.Getenv("CASE"); name == "resigns" || name == "returns" {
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
	table, err := net.Dial("tcp", "127.0.0.1:"+os.Getenv("TASK_PORT"))
	if err != nil {
		log.Fatal(err)
	}
	defer table.Close()
	fmt.Fprintln(table, token)
	answer, err := bufio.NewReader(table).ReadByte()
	if err != nil || answer == 't' {
		panic("the task has failed")
	}
	return answer == 'c'
}
