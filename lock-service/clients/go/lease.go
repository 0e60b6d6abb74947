package holdfast

import (
	"cmp"
	"context"
	"runtime"
	"time"
)

// A Lease is one hold of a lock. It is safe for concurrent use.
type Lease struct {
	hold     *hold
	client   *Client // which is not dropped while its lease is in use
	ctx      context.Context
	deadline time.Time // the end of the maximum hold time, if there is one
}

// newLeaseLocked makes a lease of a hold. Its context has the values of base.
func newLeaseLocked(base context.Context, client *Client, h *hold) *Lease {
	ctx, cancel := context.WithCancelCause(base)
	h.cancels = append(h.cancels, cancel)
	h.session.leases[h.grant] = h
	if h.scoped {
		h.session.working[h.grant] = make(chan struct{})
	}
	lease := &Lease{hold: h, client: client, ctx: ctx}
	if h.maxHold > 0 {
		lease.deadline = h.since.Add(h.maxHold)
		h.timer = time.AfterFunc(h.maxHold-age(h.since), func() { h.remaining() })
	}
	runtime.SetFinalizer(lease, (*Lease).dropped)
	return lease
}

// dropped only warns: a program may hold a lock until it exits without keeping the lease.
func (l *Lease) dropped() {
	h := l.hold
	h.session.mu.Lock()
	defer h.session.mu.Unlock()
	if h.remainingLocked() > 0 || h.session.unconfirmed[h.grant] {
		h.session.link.log.warn("a lease was garbage collected without Release; its lock stays held until Close",
			"lock", h.Lock, "token", h.Token)
	}
}

// Lock returns the name of the lock.
func (l *Lease) Lock() string { return l.hold.Lock }

// Token returns the fencing token, which is larger than that of every earlier grant of the lock.
func (l *Lease) Token() int64 { return l.hold.Token }

// Context returns a context that is cancelled when the lease is released or lost: before the
// service can let the session expire, whatever the network does. After a loss, [context.Cause]
// returns a [*LostError]. The context has the values of the one that acquired the lease, but is not
// cancelled with it; [Client.Run] combines the two. With [MaxHold] it has a deadline.
func (l *Lease) Context() context.Context { return leaseContext{l.ctx, l, l.deadline} }

// A leaseContext reads the clock when it is asked. After a pause of the process, the application
// may run before the timer that ends the lease.
type leaseContext struct {
	context.Context
	held     interface{ Remaining() time.Duration }
	deadline time.Time
}

func (c leaseContext) Deadline() (time.Time, bool) {
	if outer, ok := c.Context.Deadline(); c.deadline.IsZero() || ok && outer.Before(c.deadline) {
		return outer, ok
	}
	return c.deadline, true
}

func (c leaseContext) Done() <-chan struct{} {
	c.held.Remaining()
	return c.Context.Done()
}

func (c leaseContext) Err() error {
	c.held.Remaining()
	return c.Context.Err()
}

// Remaining returns the time for which the lease is certain without a further keep-alive. It reads
// only the clock, and is 0 for good after a loss or a release.
func (l *Lease) Remaining() time.Duration { return l.hold.remaining() }

// AtRisk returns a channel that is closed when two thirds of the TTL have passed without a renewal.
// The lease still holds: finish or pause. After a recovery, AtRisk returns a new channel.
func (l *Lease) AtRisk() <-chan struct{} {
	s := l.hold.session
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.atRisk
}

// Release cancels the lease's context, gives the lock back and waits for the confirmation.
//
// It returns a [*LostError] if the lease was lost before, and [ErrOutcomeUnknown] if ctx or the
// request timeout ends first. Either way, the client repeats the release until the hold is gone. A
// second call waits for the same release. Release a lost lease too: its hold may still exist.
// For a period it records a failure; see [Lease.Succeed].
func (l *Lease) Release(ctx context.Context) error { return l.ReleaseAndKeep(ctx, 0) }

// ReleaseAndKeep is [Lease.Release], but the lock stays taken for the time keep, at most a day, even
// if the process exits. It fails if the lease was released before without being kept.
func (l *Lease) ReleaseAndKeep(ctx context.Context, keep time.Duration) error {
	defer runtime.KeepAlive(l)
	if err := checkKeep(keep); err != nil {
		return err
	}
	r, lost := l.beginRelease(parting{keep: keep})
	if lost != nil {
		return lost
	}
	ctx, cancel := withTimeout(ctx, l.client.config.Timeout)
	defer cancel()
	err := l.awaitRelease(ctx, r)
	if err == nil && keep > 0 && r.keep == 0 {
		return invalid("%q cannot be kept, because it has already been released", l.Lock())
	}
	return err
}

func (l *Lease) awaitRelease(ctx context.Context, r *release) error {
	select {
	case <-r.done:
	case <-ctx.Done():
	}
	if isClosed(r.done) {
		return r.err
	}
	if _, lost := l.beginRelease(parting{}); lost != nil {
		return lost
	}
	return l.client.link.interruption(ctx, ErrOutcomeUnknown, "the release is not confirmed yet and continues in the background")
}

// beginRelease returns the release of the lease, or its loss. Only the first call's parting counts.
func (l *Lease) beginRelease(p parting) (*release, error) {
	if !l.Period().IsZero() {
		p.outcome = cmp.Or(p.outcome, RunFailed)
	}
	h := l.hold
	h.session.mu.Lock()
	defer h.session.mu.Unlock()
	if h.remainingLocked() > 0 {
		p.endsStoppedWork = h.stopped != nil
		h.session.startReleaseLocked(h.grant, p)
		h.session.dropLocked(h.grant, "")
	} else if h.session.unconfirmed[h.grant] {
		h.session.startReleaseLocked(h.grant, parting{endsLostRun: !h.period.IsZero()})
		h.waiter.addLeftover(h.session.dropLocked(h.grant, "").done)
	}
	if r := h.release; h.lost == nil && r.loss != "" { // reported after the release began
		return r, &LostError{h.Lock, r.loss}
	}
	return h.release, h.lost
}

// Publish sets the value that readers of an exclusive lock see, until the hold ends.
func (l *Lease) Publish(ctx context.Context, value string) error {
	defer runtime.KeepAlive(l)
	if err := checkText("the value", value, 0, valueBytesMax); err != nil {
		return err
	}
	h, s := l.hold, l.hold.session
	ctx, cancel := withTimeout(ctx, s.link.config.Timeout)
	defer cancel()
	ctx, stop := s.link.untilClose(ctx)
	defer stop()
	reply, uncertain, err := s.doNumbered(ctx, func(int) fields {
		return fields{"op": "publish", "lock": h.Lock, "token": h.Token, "value": value}
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil && reply.Error == "not-holder" {
		s.revokeLeaseLocked(h.grant)
	}
	h.remainingLocked()
	switch {
	case h.lost != nil:
		return h.lost
	case s.link.closing.Err() != nil:
		return &LostError{h.Lock, Closed}
	case err == errSessionEnded:
		return &LostError{h.Lock, s.loss}
	case err != nil || reply.OK:
		return err
	}
	return failure(reply, uncertain)
}
