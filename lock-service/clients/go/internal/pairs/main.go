// Pairs is the Go client's load in 'holdfast compare': pairs HOST:PORT CALLERS WARM_UP SECONDS.
// Its goroutines share one client, and each has a lock of its own. It prints pairs per second,
// microseconds of CPU time per pair, and the version of Go.
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	holdfast "github.com/holdfast/holdfast/lock-service/clients/go"
)

func main() {
	if len(os.Args) != 5 {
		log.Fatal("usage: pairs HOST:PORT CALLERS WARM_UP SECONDS")
	}
	client, err := holdfast.New(holdfast.Config{Endpoints: os.Args[1:2]})
	check(err)
	defer client.Close()
	var pairs atomic.Int64
	var stopped atomic.Bool
	var callers sync.WaitGroup
	for caller := range argument(2) {
		callers.Add(1)
		go func() {
			defer callers.Done()
			for name := fmt.Sprint("pairs/go/", caller); !stopped.Load(); pairs.Add(1) {
				lease, err := client.Acquire(context.Background(), name)
				check(err)
				check(lease.Release(context.Background()))
			}
		}()
	}
	time.Sleep(time.Duration(argument(3)) * time.Second)
	pairs.Store(0)
	start, used := time.Now(), cpuMicros()
	time.Sleep(time.Duration(argument(4)) * time.Second)
	count := float64(pairs.Load())
	fmt.Println(count/time.Since(start).Seconds(), (cpuMicros()-used)/count, runtime.Version())
	stopped.Store(true)
	callers.Wait()
}

func cpuMicros() float64 {
	var usage syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / 1e3
}

func argument(position int) int {
	number, err := strconv.Atoi(os.Args[position])
	check(err)
	return number
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
