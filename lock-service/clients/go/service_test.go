package holdfast

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// realClient returns a client of the peers in HOLDFAST_ENDPOINTS, and the name of an unused lock.
func realClient(t *testing.T) (*Client, string) { return realClientWith(t, 0) }

func realClientWith(t *testing.T, detection Detection) (*Client, string) {
	endpoints := os.Getenv("HOLDFAST_ENDPOINTS")
	if endpoints == "" {
		t.Skip("HOLDFAST_ENDPOINTS (start a cluster with ./holdfast dev)")
	}
	client, err := New(Config{Endpoints: strings.Split(endpoints, ","), TTL: testTimeout, Timeout: testTimeout, DetectDeadlocks: detection})
	must(t, err)
	t.Cleanup(func() { must(t, client.Close()) })
	return client, fmt.Sprintf("test/%s/%d/é", t.Name(), time.Now().UnixNano())
}

func concurrently(t *testing.T, count int, work func(int) error) {
	done := make(chan error, count)
	for i := range count {
		go func() { done <- work(i) }()
	}
	for range count {
		must(t, await(t, done))
	}
}

func TestGoroutinesExcludeEachOther(t *testing.T) {
	client, name := realClient(t)
	var holder atomic.Int64
	concurrently(t, 40, func(int) error {
		lease, err := client.Acquire(background, name)
		if err != nil {
			return err
		}
		before := holder.Swap(lease.Token())
		time.Sleep(time.Millisecond)
		if after := holder.Load(); before >= lease.Token() || after != lease.Token() {
			return fmt.Errorf("token %d came between %d and %d", lease.Token(), before, after)
		}
		return lease.Release(background)
	})
}

func TestMoreCallsThanAPeerAllowsInFlight(t *testing.T) {
	client, name := realClient(t)
	concurrently(t, 1200, func(i int) error {
		lease, err := client.Acquire(background, fmt.Sprint(name, i))
		if err != nil {
			return err
		}
		return lease.Release(background)
	})
}

func TestSharedHoldersExcludeOnlyAWriter(t *testing.T) {
	client, name := realClient(t)
	for range 2 {
		_, err := client.Acquire(background, name, Shared(), Wait(0), Owner("reader"))
		must(t, err)
	}
	_, err := client.Acquire(background, name, Wait(50*time.Millisecond))
	is(t, err, ErrBusy)
	info, err := client.Read(background, name)
	must(t, err)
	equal(t, len(info.Holders), 2)
	equal(t, info.Holders[1].Owner, "reader")
}

func TestASemaphoreKeepsItsLimit(t *testing.T) {
	client, name := realClient(t)
	_, err := client.Acquire(background, name, Semaphore(3, 2))
	must(t, err)
	_, err = client.Acquire(background, name, Semaphore(3, 2), Wait(0))
	is(t, err, ErrBusy)
	_, err = client.Acquire(background, name, Semaphore(4, 1))
	assertRefused(t, err, "limit-mismatch")
}

func TestADeadlineEndsAWaitButNoLease(t *testing.T) {
	client, name := realClient(t)
	ctx, cancel := context.WithCancel(background)
	lease, err := client.Acquire(ctx, name)
	must(t, err)
	cancel()
	ctx, cancel = context.WithTimeout(background, 100*time.Millisecond)
	defer cancel()
	_, err = client.Acquire(ctx, name)
	is(t, err, context.DeadlineExceeded)
	must(t, lease.Context().Err())
	must(t, lease.Release(background))
	_, err = client.Acquire(background, name, Wait(testTimeout))
	must(t, err)
}

func TestObservationsEndTheirWatches(t *testing.T) {
	client, name := realClient(t)
	for i := range 300 {
		ctx, cancel := context.WithCancel(background)
		equal(t, client.Observe(ctx, fmt.Sprint(name, i), func(Leader) { cancel() }), context.Canceled)
		cancel()
	}
}

func TestSeveralLocksInOppositeOrdersDoNotDeadlock(t *testing.T) {
	client, name := realClient(t)
	names := []string{name + "a", name + "b", name + "a"}
	var inside atomic.Int64
	concurrently(t, 20, func(i int) error {
		return client.RunAll(background, names[i%2:][:2], func(_ context.Context, all *Leases) error {
			defer inside.Add(-1)
			if inside.Add(1) != 1 {
				return fmt.Errorf("token %d overlaps with another", all.Lease(names[0]).Token())
			}
			return all.Lease(names[1]).Publish(background, "held")
		}, MaxHold(testTimeout))
	})
}

func TestAMaximumHoldHandsTheLockOn(t *testing.T) {
	client, name := realClient(t)
	hung, err := client.Acquire(background, name, MaxHold(50*time.Millisecond))
	must(t, err)
	_, err = client.Acquire(background, name, Wait(testTimeout))
	must(t, err)
	mentions(t, hung.Release(background), string(HoldExpired))
}

func TestAnObserverSeesEachLeader(t *testing.T) {
	client, name := realClient(t)
	ctx, cancel := context.WithCancel(background)
	leaders, ended := make(chan Leader, 10), make(chan error)
	go func() { ended <- client.Observe(ctx, name, func(leader Leader) { leaders <- leader }) }()
	equal(t, await(t, leaders), Leader{})
	lease, err := client.Campaign(background, name, "host-1")
	must(t, err)
	for await(t, leaders) != (Leader{lease.Token(), "host-1"}) {
	}
	must(t, lease.Release(background))
	equal(t, await(t, leaders), Leader{})
	cancel()
	is(t, await(t, ended), context.Canceled)
}

func TestARepeatedNameCountsOnce(t *testing.T) {
	client, name := realClient(t)
	a, b := name+"a", name+"b"
	for _, names := range [][]string{{a, a}, {b, a, b}, strings.Fields(strings.Repeat(a+" ", locksMax+1))} {
		given := fmt.Sprint(names)
		must(t, client.RunAll(background, names, func(ctx context.Context, all *Leases) error {
			return all.Lease(a).Publish(ctx, "held")
		}, Wait(0)))
		equal(t, fmt.Sprint(names), given)
	}
}
