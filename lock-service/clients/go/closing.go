package holdfast

import (
	"context"
	"time"
)

// This file closes a session. That frees kept locks and records runs as lost, so whatever must end
// differently is settled first: a release that keeps its lock or ends a run, and every
// period that the application has not received.

// runUntilClose is run, but Close withdraws the acquire of a period and waits for that.
func (a *acquisition) runUntilClose(ctx context.Context) ([]*Lease, error) {
	if a.period == nil {
		return a.run(ctx)
	}
	s := a.session
	s.mu.Lock()
	if s.closing.Err() != nil {
		s.mu.Unlock()
		return nil, ErrClosed
	}
	s.periodRequests.Add(1)
	s.mu.Unlock()
	defer func() { go func() { a.withdrawal.Wait(); s.periodRequests.Done() }() }()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(s.closing, cancel)()
	leases, err := a.run(ctx)
	if leases == nil && s.closing.Err() != nil {
		return nil, ErrClosed
	}
	return leases, err
}

func (s *session) close() error {
	timeout := s.link.config.Timeout
	s.beginClose()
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
		s.awaitKeepsLocked(end) // These give back what the withdrawals have found.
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

func (s *session) closeAtService(ctx context.Context) error {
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
