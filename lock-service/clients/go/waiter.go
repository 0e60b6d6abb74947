package holdfast

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Peers below this feature level also report a deadlock for ordered locks beside a multi-lock.
const overtakingLevel = 7

// A waiter names the nested blocks of one goroutine for the service's deadlock detection. The name
// promises that no hold under it is released while a request under it waits.
//
// Only the goroutine proves that. A context does not: whoever inherits it may run beside the block
// or after it. Nor does Acquire have a waiter, because any goroutine may release its lease.
//
// A cycle is no deadlock if a bounded wait will end it, which the service does not consider. So a
// nested block with a bounded wait names its waiter only in a try, and then waits without it.
type waiter struct {
	name   string
	blocks []block // the running ones; only the goroutine uses them

	mu        sync.Mutex
	leftovers []<-chan struct{} // of releases and withdrawals, which break the promise until they end
}

type block struct {
	exclusive bool
	leases    []*Lease
}

// hold records the leases of a block until the caller calls end. It does nothing without a waiter.
func (w *waiter) hold(t *terms, leases []*Lease) (end func()) {
	if w == nil {
		return func() {}
	}
	w.blocks = append(w.blocks, block{t.isExclusive(), leases})
	return func() { w.blocks = slices.Delete(w.blocks, len(w.blocks)-1, len(w.blocks)) }
}

// holdsOnlyOthers reports whether a request is nested, and would not be refused at once for
// waiting for its own exclusive hold, or exclusively for its own hold.
func (w *waiter) holdsOnlyOthers(t *terms) bool {
	for _, b := range w.blocks {
		for _, lease := range b.leases {
			if (b.exclusive || t.isExclusive()) && slices.Contains(t.locks, lease.Lock()) && lease.Remaining() > 0 {
				return false
			}
		}
	}
	return len(w.blocks) > 0
}

// mayEnd reports whether a reported cycle may end by itself. A request that can share its lock may
// be behind one that gives up, and then proceed.
func (a *acquisition) mayEnd(cycle []string) bool {
	if len(cycle) < 2 {
		return false
	}
	awaited := func(link string) string { return link[max(0, strings.LastIndex(link, " waits for ")):] }
	welcome := a.call.conn.welcome
	return cmp.Or(welcome.EnabledLevel, welcome.Level) < overtakingLevel ||
		!a.isExclusive() && awaited(cycle[0]) == awaited(cycle[1])
}

// enterBlock gives the terms the waiter of this goroutine, until the caller calls leave.
func (c *core) enterBlock(t *terms) (leave func()) {
	t.scoped = true
	id, known := goroutineID()
	if !known {
		return func() {}
	}
	if outer, nested := c.waiters.Load(id); nested {
		t.waiter = outer.(*waiter)
		return func() {}
	}
	t.waiter = &waiter{name: strconv.FormatInt(c.lastWaiter.Add(1), 10)}
	c.waiters.Store(id, t.waiter)
	return func() { c.waiters.Delete(id) }
}

// goroutineID reads the heading of a stack trace, "goroutine 7 [running]:". Go offers no other way.
func goroutineID() (id uint64, known bool) {
	var trace [64]byte
	heading, _ := strings.CutPrefix(string(trace[:runtime.Stack(trace[:], false)]), "goroutine ")
	number, _, _ := strings.Cut(heading, " ")
	id, err := strconv.ParseUint(number, 10, 64)
	return id, err == nil
}

// addLeftover does nothing without a waiter.
func (w *waiter) addLeftover(done <-chan struct{}) {
	if w != nil {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.leftovers = append(w.leftovers, done)
	}
}

// settled returns the waiter once its leftovers have ended, or nil if that takes too long. A request
// without a waiter misses a deadlock at worst, whereas a leftover could cause a false one.
func (w *waiter) settled(ctx context.Context, timeout time.Duration) *waiter {
	if w == nil {
		return nil
	}
	end := time.Now().Add(timeout)
	for next := w.nextLeftover(); next != nil; next = w.nextLeftover() {
		if sleep(time.Until(end), next, ctx.Done()); !isClosed(next) {
			return nil
		}
	}
	return w
}

func (w *waiter) nextLeftover() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.leftovers = slices.DeleteFunc(w.leftovers, isClosed); len(w.leftovers) == 0 {
		return nil
	}
	return w.leftovers[0]
}

// deadlock also matches the error of each bound that would have ended the wait, so that a program
// that backs off after a timeout does so here too.
func (t *terms) deadlock(cycle string) error {
	err := &interruptedError{fmt.Sprintf("holdfast: deadlock: cannot wait for %s: %s", t.quoted(), cycle), []error{ErrDeadlock}}
	if t.bounded {
		err.causes = append(err.causes, ErrBusy)
	}
	if t.hasDeadline {
		err.causes = append(err.causes, context.DeadlineExceeded)
	}
	return err
}
