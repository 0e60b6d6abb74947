package holdfast

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"
)

// An acquisition is one acquire request in one session. However it ends, it leaves no unknown hold.
type acquisition struct {
	*terms
	client     *Client
	session    *session
	withdrawal sync.WaitGroup
	number     int64
	call       call
	named      *waiter // of this request; nil if it names none
	queued     bool
	notGranted time.Time // the latest moment at which it was certainly not granted
	// Events may overtake the answers that they belong to.
	outcome chan *message
	recheck chan struct{} // asks a queued request to repeat itself

	// Guarded by session.mu.
	dropped []grant // holds of its locks that must not become leases
	inCycle bool    // another request has closed a cycle through this one
}

// run returns no leases, and errSessionEnded or no error, if the acquire must be repeated.
func (a *acquisition) run(ctx context.Context) ([]*Lease, error) {
	s := a.session
	if !a.withoutWaiter {
		a.named = a.waiter.settled(ctx, min(a.timeLeft()/10, s.link.config.tryTimeout()))
	}
	number, err := s.openNumber(ctx)
	if err != nil {
		return nil, err
	}
	a.number, a.notGranted = number, time.Now()
	a.call.onReply = func() { s.slide(number) } // Neither a wait nor a retry holds the window.
	a.outcome, a.recheck = make(chan *message, 1), make(chan struct{}, 1)
	a.call.build = func() fields {
		request := s.numbered(a.number, a.request())
		if a.named != nil {
			request["waiter"] = a.named.name
		}
		return request
	}
	s.mu.Lock()
	s.pending[a.number] = a
	omitted := s.lostOmitted
	s.mu.Unlock()

	granted, err := a.ask(ctx)
	if a.call.uncertain {
		withdrawn := make(chan struct{})
		a.named.addLeftover(withdrawn)
		a.withdrawal.Add(1)
		go a.withdraw(withdrawn)
	} else {
		s.closeNumber(a.number)
	}
	if granted != nil && granted.Unconfirmed && granted.stands() {
		granted, err = a.confirmStart(ctx, granted)
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.pending, a.number)
	a.noteCycleLocked()
	if granted == nil || s.remainingLocked() == 0 {
		return nil, err
	}
	if s.lostOmitted != omitted { // The comparison that followed did not cover this grant.
		s.compareSoonLocked(true)
	}
	return a.takeLocked(context.WithoutCancel(ctx), granted), nil
}

// stands reports whether the hold of a grant still existed when the message was sent.
func (m *message) stands() bool {
	if m.Held != nil {
		return *m.Held
	}
	return !m.Repeated
}

// confirmStart makes the attempt count and returns its grant, or gives the period back.
func (a *acquisition) confirmStart(ctx context.Context, granted *message) (*message, error) {
	s, grants := a.session, granted.grants(a.locks[0])
	start := fields{"op": "start", "session": s.id, "lock": grants[0].Lock, "token": grants[0].Token}
	reply, err := s.do(ctx, &call{build: fixed(start), uncertain: true})
	if err == nil && reply.OK {
		return granted, nil
	} else if err == nil && reply.Error != "not-holder" {
		err = failure(reply, false)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	a.giveBackLocked(grants)
	return nil, err
}

// takeLocked makes leases of a grant, or releases all of it if any part has ended.
func (a *acquisition) takeLocked(base context.Context, granted *message) []*Lease {
	s, grants := a.session, granted.grants(a.locks[0])
	spent := a.spentLocked(granted.Index)
	isDropped := func(g grant) bool { return slices.Contains(a.dropped, g) }
	isTooLate := a.timed && spent >= a.maxHold || s.link.closing.Err() != nil
	if !granted.stands() || isTooLate || slices.ContainsFunc(grants, isDropped) {
		a.giveBackLocked(grants)
		return nil
	}
	slices.SortFunc(grants, func(x, y grant) int { return slices.Index(a.locks, x.Lock) - slices.Index(a.locks, y.Lock) })
	leases, since := make([]*Lease, len(grants)), time.Now().Add(-spent)
	for i, g := range grants {
		leases[i] = newLeaseLocked(base, a.client, &hold{grant: g, session: s, waiter: a.named, scoped: a.scoped, maxHold: a.maxHold, since: since,
			period: granted.Period, attempt: granted.Attempt})
	}
	return leases
}

// giveBackLocked releases holds of this request that have not become leases.
func (a *acquisition) giveBackLocked(grants []grant) {
	for _, g := range grants {
		if a.period != nil && a.session.loss == "" { // so that it uses up no attempt
			a.session.startReleaseLocked(g, parting{outcome: RunGivenBack})
		}
		if r := a.session.dropLocked(g, ""); r != nil {
			a.named.addLeftover(r.done)
		}
	}
}

// spentLocked is how much of the maximum hold time a late grant has used up. The service ends the
// hold one TTL late, and half of that is allowed for delivery (docs/http-api.md, "Maximum hold time").
func (a *acquisition) spentLocked(grantIndex int64) time.Duration {
	oldest := age(a.notGranted)
	for _, m := range a.session.marks {
		if m.index < grantIndex {
			oldest = min(oldest, age(m.sent))
		}
	}
	return max(0, oldest-a.session.ttl/2)
}

// ask returns the grant. Afterwards a.call.uncertain says whether there may be an unknown one.
func (a *acquisition) ask(ctx context.Context) (*message, error) {
	reply, err := a.await(ctx)
	if err != nil {
		return nil, err
	}
	tooOld := reply.Error == "request-too-old" // never the id of a request that waits or holds
	isFinal := a.isGrant(reply) || reply.Event == "waitEnded" || reply.Result == "busy" || reply.skip() != nil || tooOld
	if a.call.uncertain && !isFinal {
		granted, err := a.settle(ctx)
		if err != nil {
			return nil, err
		}
		if granted != nil {
			reply = granted
		}
	}
	a.call.uncertain = false
	skipped := reply.skip()
	switch {
	case a.isGrant(reply):
		return reply, nil
	case tooOld:
		return nil, nil
	case reply.Error == "deadlock" && a.named != nil:
		return nil, a.closeCycle(reply)
	case reply.Error != "":
		return nil, failure(reply, false)
	case skipped != nil && skipped.Reason != PeriodRunning:
		return nil, skipped
	case !a.nameAgainAt.IsZero():
		a.cycles = cycles{}
		return nil, nil
	case a.endsByContext() && (reply.Reason == "timeout" || a.timeLeft() < a.patience/100):
		// The service was ahead of the context, whose error the caller expects. An answer has no
		// reason, so only the time tells its timeout from a cancellation.
		return nil, nil
	case skipped != nil:
		return nil, skipped
	}
	return nil, fmt.Errorf("%w: %s", ErrBusy, a.quoted())
}

func (a *acquisition) isGrant(reply *message) bool { return len(reply.grants(a.locks[0])) > 0 }

// await returns the last answer or event. It is "queued" if the time to wait ended first.
func (a *acquisition) await(ctx context.Context) (*message, error) {
	s := a.session
	var over <-chan time.Time
	if a.wait > 0 {
		left := time.Until(a.waitEnd)
		if a.period != nil { // The service's own end of a standby's wait says who has the lock.
			left += s.link.config.Timeout / 20
		}
		timer := time.NewTimer(left)
		defer timer.Stop()
		over = timer.C
	}
	for {
		reply, err := s.do(ctx, &a.call)
		if a.queued && errors.Is(err, ErrOutcomeUnknown) && ctx.Err() != nil {
			return nil, s.link.interruption(ctx, ErrOutcomeUnknown, "the wait for "+a.quoted()+" is being withdrawn")
		}
		if err != nil || reply.Result != "queued" {
			return reply, err
		}
		a.queued, a.call.uncertain, a.notGranted = true, true, a.call.lastSent
		select {
		case event := <-a.outcome:
			return event, nil
		case <-over:
			return reply, nil
		case <-ctx.Done():
		case <-a.recheck:
		case <-a.call.conn.closed:
		case <-s.ended:
		}
	}
}

// settle makes sure that no attempt waits or will run. It returns a grant or skip that one got.
func (a *acquisition) settle(ctx context.Context) (*message, error) {
	s := a.session
	if !a.queued {
		// An attempt may still be on its way. A request that changes nothing uses up its id.
		useUp := s.numbered(a.number, fields{"op": "release", "lock": a.locks[0], "token": int64(math.MaxInt64)})
		if reply, err := a.resolve(ctx, useUp); err != nil || reply.Error == "not-holder" {
			return nil, err
		}
	}
	reply, err := a.resolve(ctx, fields{"op": "cancelWait", "session": s.id, "requestId": a.number})
	switch {
	case err != nil:
		return nil, err
	case reply.Outcome == "granted" && len(reply.Grants) > 0:
		return &message{Grants: reply.Grants, Index: reply.Index, Held: reply.Held, Repeated: true,
			Period: reply.Period, Attempt: reply.Attempt, Unconfirmed: reply.Unconfirmed}, nil
	case reply.skip() != nil:
		return reply, nil
	}
	return nil, nil // A refusal is the stored answer to the acquire.
}

// resolve sends a request of settle. It fails if the answer says nothing about the acquire.
func (a *acquisition) resolve(ctx context.Context, request fields) (*message, error) {
	reply, err := a.session.do(ctx, &call{build: fixed(request), uncertain: true})
	if err == nil && (reply.Error == "unauthorized" || reply.Error == "forbidden") {
		return nil, failure(reply, true)
	}
	return reply, err
}

// withdraw ends the wait of a caller that has gone, and gives back a grant. Until then the request
// id stays open, so the service keeps the answer, which is the only proof that a hold is this client's.
func (a *acquisition) withdraw(done chan<- struct{}) {
	s := a.session
	defer close(done)
	defer a.withdrawal.Done()
	defer s.closeNumber(a.number)
	for !isClosed(s.ended) {
		granted, err := a.settle(context.Background())
		if granted != nil {
			s.mu.Lock()
			a.giveBackLocked(granted.Grants)
			s.mu.Unlock()
		}
		if err == nil {
			return
		}
		s.slide(a.number)
		sleep(s.retryAfter(), s.ended, nil)
	}
}
