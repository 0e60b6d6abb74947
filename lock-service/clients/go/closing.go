package holdfast

import (
	"context"
	"time"
)

// This file closes a session. That frees kept locks and records runs as lost, so whatever must end
// differently is settled first: a release that keeps its lock or reports an outcome, and every
// period that the application has not received.

// runUntilClose is run, but Close withdraws the acquire of a period and waits for that.
func (a *acquisition) runUntilClose(ctx context.Context) ([]*Lease, error) {
	if a.period == nil {
		return a.run(ctx)
	}
	s, settled := a.session, make(chan struct{})
	s.mu.Lock()
	if s.closing.Err() != nil {
		s.mu.Unlock()
		return nil, ErrClosed
	}
	s.periodRequests[settled] = true
	s.mu.Unlock()
	defer func() {
		go func() {
			if a.withdrawn != nil {
				<-a.withdrawn
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			delete(s.periodRequests, settled)
			close(settled)
		}()
	}()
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
	s.awaitLocked(time.Now().Add(timeout), s.nextKeepDoneLocked)
	if g, r := s.nextKeepLocked(); r != nil && s.remainingLocked() > 0 {
		s.link.log.warn("closing although a keep or an outcome is not confirmed; its work may run again", "lock", g.Lock)
	}
	ctx, cancel := withTimeout(context.Background(), timeout/3)
	defer cancel()
	if end, _ := ctx.Deadline(); s.nextKeepDoneLocked() == nil {
		s.awaitLocked(end, s.nextPeriodRequestLocked)
		s.awaitLocked(end, s.nextKeepDoneLocked) // These give back what the withdrawals have found.
	}
	alive := s.remainingLocked() > 0
	s.endLocked(Closed)
	s.mu.Unlock()
	if !alive {
		return nil
	}
	return s.closeAtService(ctx)
}

// awaitLocked waits until next has nothing to wait for, the session is lost, or the time is over.
func (s *session) awaitLocked(end time.Time, next func() <-chan struct{}) {
	for done := next(); done != nil && s.remainingLocked() > 0 && time.Until(end) > 0; done = next() {
		s.mu.Unlock()
		sleep(time.Until(end), done, s.ended)
		s.mu.Lock()
	}
}

func (s *session) nextKeepDoneLocked() <-chan struct{} {
	if _, r := s.nextKeepLocked(); r != nil {
		return r.done
	}
	return nil
}

func (s *session) nextPeriodRequestLocked() <-chan struct{} {
	for settled := range s.periodRequests {
		return settled
	}
	return nil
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
