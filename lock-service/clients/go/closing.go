package holdfast

import (
	"cmp"
	"context"
	"fmt"
	"time"
)

// This file closes a client and its session. That frees the locks and records runs as lost, so it
// comes after the work that runs under them, after the releases that keep a lock or end a run, and
// after the return of every period that the application has not received.

// Close ends all leases and pending calls, and then the session at the service. The locks of
// [Client.Acquire] and the like are freed at once. Those of [Client.Run] and the like stay held until
// their functions have returned. A period whose work has not begun is given back.
//
// Close waits for at most one Timeout, and not at all in the goroutine of such a function. The client
// then finishes closing in the background. An error means that the session may not have ended yet; it
// expires if the process exits.
func (c *Client) Close() error {
	closing, isFirst := c.beginClose()
	if c.isInBlock() {
		return nil
	}
	defer c.link.log.flush()
	if sleep(c.config.Timeout, closing.done, nil); !isClosed(closing.done) {
		const cause = "work is still running, or a release is not confirmed and its work may run again"
		c.link.log.warn("the client goes on closing in the background: " + cause)
		return fmt.Errorf("%w: the client is not closed yet: %s", ErrOutcomeUnknown, cause)
	}
	if !isFirst {
		return nil
	}
	return closing.err
}

func (c *core) beginClose() (closing *task, isFirst bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closing != nil {
		return c.closing, false
	}
	c.link.beginClose()
	s := c.session
	if s != nil {
		s.endLeases()
	}
	c.closing = c.closing.start(func() error {
		defer c.link.stop()
		if s == nil {
			return nil
		}
		return s.close()
	})
	return c.closing, true
}

// untilClose returns a context that also ends with Close.
func (l *link) untilClose(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	if l.closing.Err() != nil {
		cancel()
	}
	stop := context.AfterFunc(l.closing, cancel)
	return ctx, func() { stop(); cancel() }
}

// runUntilClose is run, but Close withdraws the acquire, and waits for that if it has a period.
func (a *acquisition) runUntilClose(ctx context.Context) ([]*Lease, error) {
	s := a.session
	s.mu.Lock()
	if s.link.closing.Err() != nil {
		s.mu.Unlock()
		return nil, ErrClosed
	}
	if a.period != nil {
		s.periodRequests.Add(1)
		defer func() { go func() { a.withdrawal.Wait(); s.periodRequests.Done() }() }()
	}
	s.mu.Unlock()
	ctx, cancel := s.link.untilClose(ctx)
	defer cancel()
	leases, err := a.run(ctx)
	if leases == nil && s.link.closing.Err() != nil {
		return nil, ErrClosed
	}
	return leases, err
}

// endLeases ends every lease for its user. A lock stays held only for as long as work runs under it.
func (s *session) endLeases() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for g, h := range s.leases {
		switch {
		case h.remainingLocked() == 0:
		case h.scoped:
			h.stopped = &LostError{h.Lock, Closed}
			h.cancelLocked(h.stopped)
		default:
			s.unconfirmed[g] = true
			h.endLocked(Closed)
		}
	}
	for g := range s.unconfirmed {
		if len(s.working) > 0 && s.working[g] == nil { // Without work, the session ends now.
			s.dropLocked(g, "")
		}
	}
}

// nextWork returns a channel of working, or nil.
func (s *session) nextWork() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, done := range s.working {
		return done
	}
	return nil
}

func (s *session) close() error {
	for done := s.nextWork(); done != nil && !isClosed(s.ended); done = s.nextWork() {
		select {
		case <-done:
		case <-s.ended:
		}
	}
	timeout := s.link.config.Timeout
	s.mu.Lock()
	g, r := s.awaitKeepsLocked(time.Now().Add(timeout))
	if r != nil && s.remainingLocked() > 0 {
		s.link.log.warn("closing although a keep or an outcome is not confirmed; its work may run again", "lock", g.Lock)
	}
	ctx, cancel := withTimeout(context.Background(), timeout/3)
	defer cancel()
	if end, _ := ctx.Deadline(); r == nil {
		settled := (*task)(nil).start(func() error { s.periodRequests.Wait(); return nil })
		s.awaitLocked(end, settled.done)
		s.awaitKeepsLocked(end)                     // These give back what the withdrawals have found.
		soon := time.Now().Add(time.Until(end) / 4) // Freeing the other locks matters more.
		for _, r := range s.releases {
			if r.atMaxHold { // The end of the session would give the hold another cause.
				s.awaitLocked(soon, r.done)
			}
		}
	}
	alive := s.remainingLocked() > 0
	s.endLocked(Closed)
	s.mu.Unlock()
	if !alive {
		return nil
	}
	return s.closeAtService(ctx)
}

// awaitLocked is false if the session is lost or the time is over.
func (s *session) awaitLocked(end time.Time, done <-chan struct{}) bool {
	s.mu.Unlock()
	sleep(time.Until(end), done, s.ended)
	s.mu.Lock()
	return s.remainingLocked() > 0 && time.Until(end) > 0
}

// awaitKeepsLocked returns an unconfirmed release that keeps its lock or ends a run, or nil.
func (s *session) awaitKeepsLocked(end time.Time) (grant, *release) {
	for {
		if g, r := s.nextKeepLocked(); r == nil || !s.awaitLocked(end, r.done) {
			return g, r
		}
	}
}

// closeAtService retries every failure, because refused credentials may be in the middle of a renewal.
func (s *session) closeAtService(ctx context.Context) (first error) {
	for {
		err := s.requestClose(ctx)
		if err == nil || s.link.ctx.Err() != nil {
			return err
		}
		first = cmp.Or(first, err)
		if sleep(min(s.retryAfter(), s.link.config.Timeout/30), ctx.Done(), nil); ctx.Err() != nil {
			return first
		}
	}
}

func (s *session) requestClose(ctx context.Context) error {
	otherCluster := make(chan struct{})
	reply, err := s.link.do(ctx, &call{
		build: fixed(fields{"op": "closeSession", "session": s.id}),
		ended: otherCluster,
		enter: func(conn *conn) {
			if conn.welcome.Cluster != s.cluster {
				close(otherCluster)
			}
		},
	})
	switch {
	case err == errSessionEnded:
		return nil
	case err != nil || reply.OK || reply.Error == "session-expired":
		return err
	}
	return failure(reply, false)
}
