package holdfast

import (
	"context"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

// A waiter names the nested blocks of one goroutine for the service's deadlock detection. The name
// promises that no hold under it is released while a request under it waits.
//
// Only the goroutine proves that. A context does not: whoever inherits it may run beside the block
// or after it. Nor does Acquire have a waiter, because any goroutine may release its lease.
type waiter struct {
	name string

	mu        sync.Mutex
	leftovers []<-chan struct{} // of releases and withdrawals, which break the promise until they end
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

// isInBlock reports whether this goroutine is between enterBlock and leave.
func (c *core) isInBlock() bool {
	id, known := goroutineID()
	_, inside := c.waiters.Load(id)
	return known && inside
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
