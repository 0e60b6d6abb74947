package holdfast

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// This file makes a session's leases and the service's holds converge. Every hold that the client
// learns of belongs to a lease, to a pending acquire or to a release. dropLocked is the only way
// from the first two to the third, and a release ends only with its hold or its session.

// A hold is the session's side of a [Lease]. It does not refer to the Lease, which the garbage
// collector can therefore report as dropped.
type hold struct {
	grant
	session *session
	// With a maximum hold time: how long, from when, and the timer that ends it.
	maxHold time.Duration
	since   time.Time
	timer   *time.Timer

	// Guarded by session.mu.
	cancels []context.CancelCauseFunc // of the contexts that end with the lease
	lost    error
	release *release // set when the lease ends, unless its session has ended
}

// A release is repeated until its hold is gone.
type release struct {
	task
	loss LossReason // why the hold ended otherwise, if that is known; guarded by session.mu
}

// remainingLocked is the time for which the lease is certain. It acts on the time that has passed.
func (h *hold) remainingLocked() time.Duration {
	s := h.session
	left := s.remainingLocked()
	if s.leases[h.grant] != h {
		return 0
	}
	if h.maxHold > 0 {
		if left = min(left, h.maxHold-age(h.since)); left <= 0 {
			s.dropLocked(h.grant, HoldExpired)
		}
	}
	return max(left, 0)
}

func (h *hold) remaining() time.Duration {
	h.session.mu.Lock()
	defer h.session.mu.Unlock()
	return h.remainingLocked()
}

// endLocked ends the lease. The reason is empty for a release by the application.
func (h *hold) endLocked(reason LossReason) {
	delete(h.session.leases, h.grant)
	if reason != "" {
		h.lost = &LostError{h.Lock, reason}
	}
	if h.timer != nil {
		h.timer.Stop()
	}
	for _, cancel := range h.cancels {
		cancel(h.lost)
	}
	h.cancels = nil
}

// dropLocked ends the lease of a hold, prevents a new one, and releases the hold. It does so even
// if the service has reported the loss, because keep-alives list a loss until it is released.
func (s *session) dropLocked(g grant, reason LossReason) {
	if s.loss != "" {
		return
	}
	r := s.releases[g]
	if r == nil {
		r = &release{task: task{done: make(chan struct{})}}
		s.releases[g] = r
		go s.finishRelease(g, r)
	}
	if reason != "" {
		r.loss = reason
	}
	if h := s.leases[g]; h != nil {
		if reason != "" {
			s.link.log.warn("lease lost", "lock", g.Lock, "token", g.Token, "reason", reason)
		}
		h.release = r
		h.endLocked(reason)
		return
	}
	for _, a := range s.pending {
		if slices.Contains(a.locks, g.Lock) {
			a.dropped = append(a.dropped, g)
		}
	}
}

func (s *session) finishRelease(g grant, r *release) {
	err := s.repeatRelease(g)
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.err = err; err != nil && r.loss != "" {
		r.err = &LostError{g.Lock, r.loss}
	}
	delete(s.releases, g)
	close(r.done)
}

// repeatRelease tries until the hold or the session is gone. The token makes a new request id safe.
func (s *session) repeatRelease(g grant) error {
	for uncertain, logged := false, false; ; sleep(s.retryAfter(), s.ended, nil) {
		request := fields{"op": "release", "lock": g.Lock, "token": g.Token}
		reply, unanswered, err := s.doNumbered(context.Background(), request)
		switch {
		case err == errSessionEnded && s.loss == SessionEnded && !uncertain && !unanswered:
			return &LostError{g.Lock, SessionEnded}
		case err == errSessionEnded:
			return fmt.Errorf("%w: the session ended during the release", ErrOutcomeUnknown)
		case err != nil:
		case reply.OK:
			return nil
		case reply.Error == "not-holder" && uncertain:
			return failure(reply, true)
		case reply.Error == "not-holder":
			return &LostError{g.Lock, Revoked}
		default:
			err = failure(reply, false)
			s.link.noteTrouble("release of "+g.Lock, err)
		}
		if !logged {
			s.link.log.warn("release failed; retrying", "lock", g.Lock, "token", g.Token, "error", err)
		}
		uncertain, logged = uncertain || unanswered, true
	}
}

// foundLocked accounts for a hold that the service has reported. The service does not say which
// request got it, so each pending acquire of that lock claims it until its own outcome is known.
func (s *session) foundLocked(g grant) {
	if s.leases[g] != nil || s.releases[g] != nil {
		return
	}
	for _, a := range s.pending {
		if slices.Contains(a.locks, g.Lock) {
			a.claims = append(a.claims, g)
			signal(a.recheck)
		}
	}
	s.dropIfUnclaimedLocked(g)
}

// disclaimLocked gives up the oldest claims of an acquire.
func (s *session) disclaimLocked(a *acquisition, count int) {
	given := a.claims[:count]
	a.claims = a.claims[count:]
	for _, g := range given {
		s.dropIfUnclaimedLocked(g)
	}
}

func (s *session) dropIfUnclaimedLocked(g grant) {
	for _, a := range s.pending {
		if slices.Contains(a.claims, g) {
			return
		}
	}
	if s.leases[g] == nil {
		s.dropLocked(g, "")
	}
}

// compareSoonLocked makes the next request or keep-alive attach the session again.
func (s *session) compareSoonLocked(lossesUnreported bool) {
	s.attached = nil
	s.lossesUnreported = s.lossesUnreported || lossesUnreported
}

// attachLocked directs events to c, and compares the leases with the service's holds.
func (s *session) attachLocked(c *conn) {
	believed := make(map[grant]bool, len(s.leases))
	for g := range s.leases {
		believed[g] = true
	}
	unreported := s.lossesUnreported
	s.attached, s.lossesUnreported = c, false
	answer := c.send(fields{"op": "attach", "session": s.id}, false)
	go func() {
		reply := <-answer
		s.mu.Lock()
		defer s.mu.Unlock()
		switch {
		case !s.acceptsLocked(reply):
			if s.attached == c || unreported {
				s.compareSoonLocked(unreported)
			}
		case reply.Holds != nil:
			for _, g := range reply.Holds {
				delete(believed, g)
				s.foundLocked(g)
			}
			for g := range believed {
				s.revokeLeaseLocked(g)
			}
		case unreported: // Otherwise keep-alives list every loss.
			go s.checkEach(believed)
		}
	}()
}

// checkEach is for a session with too many holds for attach and too many losses for keepAlive. Some
// of its leases are certainly lost, so it keeps only those that the service confirms.
func (s *session) checkEach(believed map[grant]bool) {
	for g := range believed {
		check := &call{build: fixed(fields{"op": "check", "lock": g.Lock, "token": g.Token})}
		if reply, err := s.do(context.Background(), check); err != nil || !reply.Current {
			s.mu.Lock()
			s.revokeLeaseLocked(g)
			s.mu.Unlock()
		}
	}
}

// revokeLeaseLocked is for a hold that is missing, which the client's own release would explain.
func (s *session) revokeLeaseLocked(g grant) {
	if s.leases[g] != nil {
		s.dropLocked(g, Revoked)
	}
}
