package holdfast

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"
)

// Leases are the holds of one [Client.AcquireAll]. They are safe for concurrent use.
type Leases struct {
	leases []*Lease
	ctx    context.Context
}

// AcquireAll waits for several exclusive locks and gets all of them or none, so calls that name
// them in different orders cannot deadlock. A repeated name counts once, and the service allows 64
// by default.
// Otherwise as [Client.Acquire].
func (c *Client) AcquireAll(ctx context.Context, names []string, options ...Option) (*Leases, error) {
	return c.acquireAll(ctx, newTerms(distinct(names), options))
}

// distinct returns the names in the order of their first appearance.
func distinct(names []string) []string {
	seen := make(map[string]bool, len(names))
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		repeated := seen[name]
		seen[name] = true
		return repeated
	})
}

func (c *Client) acquireAll(ctx context.Context, t *terms) (*Leases, error) {
	if len(t.locks) < 1 || len(t.locks) > locksMax {
		return nil, invalid("there must be 1 to %d distinct names; there are %d", locksMax, len(t.locks))
	}
	if !t.isExclusive() {
		return nil, invalid("several locks at once must be exclusive; remove Shared or Semaphore")
	}
	leases, err := c.acquire(ctx, t)
	if err != nil {
		return nil, err
	}
	return newLeases(context.WithoutCancel(ctx), leases...), nil
}

// newLeases joins leases of one session. Their context is cancelled with parent or with any of them.
// That happens under the session's mutex and calls parent.Done, so parent must be no leaseContext.
func newLeases(parent context.Context, leases ...*Lease) *Leases {
	ctx, cancel := context.WithCancelCause(parent)
	cancelWithAny(leases, cancel)
	return &Leases{leases, ctx}
}

func cancelWithAny(leases []*Lease, cancel context.CancelCauseFunc) {
	s := leases[0].hold.session
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, lease := range leases {
		if h := lease.hold; h.remainingLocked() > 0 && h.stopped == nil {
			h.cancels = append(h.cancels, cancel)
		} else {
			cancel(cmp.Or(h.stopped, h.lost))
		}
	}
}

// Lease returns the lease of one lock, which has its fencing token, or nil for any other name.
func (l *Leases) Lease(name string) *Lease {
	for _, lease := range l.leases {
		if lease.Lock() == name {
			return lease
		}
	}
	return nil
}

// Context is as [Lease.Context], and is cancelled when any of the leases ends. The other locks stay
// held until they are released.
func (l *Leases) Context() context.Context { return leaseContext{l.ctx, l, l.leases[0].deadline} }

// Remaining returns the least [Lease.Remaining].
func (l *Leases) Remaining() time.Duration {
	least := l.leases[0].Remaining()
	for _, lease := range l.leases[1:] {
		least = min(least, lease.Remaining())
	}
	return least
}

// stopped returns a [*LostError] if Close has ended a lease that is not released yet.
func (l *Leases) stopped() error {
	s := l.leases[0].hold.session
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, lease := range l.leases {
		if h := lease.hold; h.stopped != nil && h.release == nil {
			return h.stopped
		}
	}
	return nil
}

// AtRisk is as [Lease.AtRisk].
func (l *Leases) AtRisk() <-chan struct{} { return l.leases[0].AtRisk() }

// Release releases all the locks as [Lease.Release] does, and joins the distinct errors.
func (l *Leases) Release(ctx context.Context) error { return l.ReleaseAndKeep(ctx, 0) }

// ReleaseAndKeep is [Lease.ReleaseAndKeep] for all the locks.
func (l *Leases) ReleaseAndKeep(ctx context.Context, keep time.Duration) error {
	if err := checkKeep(keep); err != nil {
		return err
	}
	for _, lease := range l.leases {
		_, _ = lease.beginRelease(parting{keep: keep})
	}
	ctx, cancel := withTimeout(ctx, l.leases[0].client.config.Timeout)
	defer cancel()
	var errs []error
	for _, lease := range l.leases {
		err := lease.ReleaseAndKeep(ctx, keep)
		if err != nil && !slices.ContainsFunc(errs, func(it error) bool { return it.Error() == err.Error() }) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}
