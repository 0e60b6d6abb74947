package holdfast

import (
	"context"
	"fmt"
	"slices"
	"time"
)

// This file makes a session's leases and the service's holds converge. The client releases a hold
// only if the service named it in the answer to one of the client's requests, or reported it as
// lost. Any other hold of the session belongs to someone who shares the session. dropLocked is the
// way from a lease or a grant to a release, which ends only with its hold or its session.

// A hold is the session's side of a [Lease]. It does not refer to the Lease, which the garbage
// collector can therefore report as dropped.
type hold struct {
	grant
	session *session
	waiter  *waiter   // or nil
	period  time.Time // zero without one
	attempt int
	scoped  bool // the client runs the work
	// With a maximum hold time: how long, from when, and the timer that ends it.
	maxHold time.Duration
	since   time.Time
	timer   *time.Timer

	// Guarded by session.mu.
	cancels []context.CancelCauseFunc // of the contexts that end with the lease
	lost    error
	stopped error    // Close has ended the lease for its work, and holds the lock until that returns
	release *release // set when the lease ends, unless its session has ended or it is unconfirmed
}

// A parting is what a release says beyond the end of its hold.
type parting struct {
	keep    time.Duration // for which the lock stays taken
	outcome RunOutcome    // of a period; empty without one
	// The hold has a period, but its lease was lost. The release records a failure all the same.
	endsLostRun bool
	// Close has waited for the work, and now waits for its release.
	endsStoppedWork bool
	// The lease was lost at its maximum hold time.
	atMaxHold bool
}

// A peer below this feature level refuses maxHold.
const maxHoldLevel = 11

// request is for a peer of this feature level, with what is left of the time to keep the lock.
func (p parting) request(g grant, keep time.Duration, level int) fields {
	request := fields{"op": "release", "lock": g.Lock, "token": g.Token}
	if keep > 0 {
		request["keepMillis"] = millis(keep)
	}
	if p.outcome != "" {
		request["outcome"] = p.outcome
	}
	if p.atMaxHold && level >= maxHoldLevel {
		request["maxHold"] = true
	}
	return request
}

// A release is repeated until its hold is gone.
type release struct {
	task
	parting
	loss LossReason // why the hold ended otherwise, if that is known; guarded by session.mu
}

// remainingLocked is the time for which the lock is certainly held. It acts on the time that has passed.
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
	if left := h.remainingLocked(); h.stopped == nil {
		return left
	}
	return 0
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
	h.cancelLocked(h.lost)
}

func (h *hold) cancelLocked(cause error) {
	for _, cancel := range h.cancels {
		cancel(cause)
	}
	h.cancels = nil
}

// dropLocked ends the lease of a hold, prevents a new one, and releases the hold. It does so even
// if the service has reported the loss, because keep-alives list a loss until it is released.
// It returns the release, or nil if the session has ended.
func (s *session) dropLocked(g grant, reason LossReason) *release {
	if s.loss != "" {
		return nil
	}
	h := s.leases[g]
	r := s.startReleaseLocked(g, parting{endsLostRun: h != nil && !h.period.IsZero(), atMaxHold: h != nil && reason == HoldExpired})
	delete(s.unconfirmed, g)
	if done := s.working[g]; done != nil {
		close(done)
		delete(s.working, g)
	}
	if reason != "" {
		r.loss = reason
	}
	if h != nil {
		if reason != "" {
			s.link.log.warn("lease lost", "lock", g.Lock, "token", g.Token, "reason", reason)
		}
		h.release = r
		h.waiter.addLeftover(r.done)
		h.endLocked(reason)
		return r
	}
	for _, a := range s.pending {
		if slices.Contains(a.locks, g.Lock) {
			a.dropped = append(a.dropped, g)
		}
	}
	return r
}

// startReleaseLocked returns the release of a hold, which it starts if there is none.
func (s *session) startReleaseLocked(g grant, p parting) *release {
	r := s.releases[g]
	if r == nil {
		r = &release{task: task{done: make(chan struct{})}, parting: p}
		s.releases[g] = r
		go s.finishRelease(g, r)
	}
	return r
}

func (s *session) nextKeepLocked() (grant, *release) {
	for g, r := range s.releases {
		if r.parting != (parting{atMaxHold: r.atMaxHold}) { // A cause alone is no reason to stay.
			return g, r
		}
	}
	return grant{}, nil
}

func (s *session) finishRelease(g grant, r *release) {
	err := s.repeatRelease(g, r.parting)
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.err = err; err != nil && r.loss != "" {
		r.err = &LostError{g.Lock, r.loss}
	}
	delete(s.releases, g)
	close(r.done)
}

// repeatRelease tries until the hold or the session is gone. The token makes a new request id safe.
// The time spent on refusals counts towards keep, so a refusal to keep the lock ends in a plain release.
func (s *session) repeatRelease(g grant, p parting) error {
	keep, keepEnd := p.keep, time.Now().Add(p.keep)
	for uncertain, logged := false, false; ; keep = time.Until(keepEnd) {
		request := func(level int) fields { return p.request(g, keep, level) }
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
		sleep(s.retryAfter(), s.ended, nil)
	}
}

// foundLocked handles a hold that attach has listed. If it has no lease, it may be the grant of a
// pending acquire whose event was lost, so those ask again.
func (s *session) foundLocked(g grant) {
	if s.leases[g] != nil || s.releases[g] != nil {
		return
	}
	for _, a := range s.pending {
		if slices.Contains(a.locks, g.Lock) {
			signal(a.recheck)
		}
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
		reply, err := s.do(context.Background(), check)
		s.mu.Lock()
		if err != nil || !reply.OK {
			s.doubtLocked(g)
		} else if !reply.Current {
			s.revokeLeaseLocked(g)
		}
		s.mu.Unlock()
	}
}

// doubtLocked ends a lease that may be lost. If its hold still exists, it goes on protecting the
// work until the application releases the lease.
func (s *session) doubtLocked(g grant) {
	if h := s.leases[g]; h != nil {
		s.link.log.warn("lease lost: the service does not confirm it", "lock", g.Lock, "token", g.Token, "reason", Revoked)
		s.unconfirmed[g] = true
		h.endLocked(Revoked)
	}
}

// revokeLeaseLocked is for a hold that is missing, which the client's own release would explain.
func (s *session) revokeLeaseLocked(g grant) {
	if s.leases[g] != nil {
		s.dropLocked(g, Revoked)
	}
}
