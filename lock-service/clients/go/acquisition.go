package holdfast

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"
)

// An acquisition is one acquire request in one session. However it ends, it leaves no unknown hold.
type acquisition struct {
	*terms
	client     *Client
	session    *session
	number     int64
	call       call
	queued     bool
	notGranted time.Time // the latest moment at which it was certainly not granted
	// Events may overtake the answers that they belong to.
	outcome chan *message
	recheck chan struct{} // asks a queued request to repeat itself

	// Guarded by session.mu.
	dropped []grant // holds of its locks that must not become leases
	claims  []grant // holds of its locks that may be its grant
}

// run returns nil and no error if the acquire must be repeated, because its grant or session has ended.
func (a *acquisition) run(ctx context.Context) ([]*Lease, error) {
	s := a.session
	a.number, a.notGranted = s.openNumber(), time.Now()
	a.outcome, a.recheck = make(chan *message, 1), make(chan struct{}, 1)
	a.call.build = func() fields { return s.numbered(a.number, a.request()) }
	s.mu.Lock()
	s.pending[a.number] = a
	omitted := s.lostOmitted
	s.mu.Unlock()

	granted, err := a.ask(ctx)
	if a.call.uncertain {
		go a.withdraw()
	} else {
		s.closeNumber(a.number)
	}
	if err == errSessionEnded {
		err = nil
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.pending, a.number)
	defer s.disclaimLocked(a, len(a.claims))
	if granted == nil || s.remainingLocked() == 0 {
		return nil, err
	}
	if s.lostOmitted != omitted { // The comparison that followed did not cover this grant.
		s.compareSoonLocked(true)
	}
	return a.takeLocked(context.WithoutCancel(ctx), granted), nil
}

// takeLocked makes leases of a grant, or releases all of it if any part has ended.
func (a *acquisition) takeLocked(base context.Context, granted *message) []*Lease {
	s, grants := a.session, granted.grants(a.locks[0])
	stands := !granted.Repeated
	if granted.Held != nil {
		stands = *granted.Held
	}
	spent := a.spentLocked(granted.Index)
	isDropped := func(g grant) bool { return slices.Contains(a.dropped, g) }
	if !stands || a.timed && spent >= a.maxHold || slices.ContainsFunc(grants, isDropped) {
		for _, g := range grants {
			s.dropLocked(g, "")
		}
		return nil
	}
	slices.SortFunc(grants, func(x, y grant) int { return slices.Index(a.locks, x.Lock) - slices.Index(a.locks, y.Lock) })
	leases, since := make([]*Lease, len(grants)), time.Now().Add(-spent)
	for i, g := range grants {
		leases[i] = newLeaseLocked(base, a.client, &hold{grant: g, session: s, maxHold: a.maxHold, since: since})
	}
	return leases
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
	isFinal := a.isGrant(reply) || reply.Event == "waitEnded" || reply.Result == "busy" || tooOld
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
	switch {
	case a.isGrant(reply):
		return reply, nil
	case tooOld:
		a.compareHolds()
		return nil, nil
	case reply.Error != "":
		return nil, failure(reply, false)
	}
	return nil, fmt.Errorf("%w: %s", ErrBusy, a.quoted())
}

func (a *acquisition) isGrant(reply *message) bool { return len(reply.grants(a.locks[0])) > 0 }

// await returns the last answer or event. It is "queued" if the time to wait ended first.
func (a *acquisition) await(ctx context.Context) (*message, error) {
	s := a.session
	var over <-chan time.Time
	if a.wait > 0 {
		timer := time.NewTimer(time.Until(a.waitEnd))
		defer timer.Stop()
		over = timer.C
	}
	for {
		s.mu.Lock()
		claimed := len(a.claims)
		s.mu.Unlock()
		reply, err := s.do(ctx, &a.call)
		if a.queued && errors.Is(err, ErrOutcomeUnknown) && ctx.Err() != nil {
			return nil, s.link.interruption(ctx, ErrOutcomeUnknown, "the wait for "+a.quoted()+" is being withdrawn")
		}
		if err != nil || reply.Result != "queued" {
			return reply, err
		}
		a.queued, a.call.uncertain, a.notGranted = true, true, a.call.lastSent
		s.mu.Lock()
		s.disclaimLocked(a, claimed) // It still waits, so no hold that is older than the attempt is its own.
		s.mu.Unlock()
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

// settle makes sure that no attempt waits or will run. It returns the grant if one has got it.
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
		return &message{Grants: reply.Grants, Index: reply.Index, Held: reply.Held, Repeated: true}, nil
	case !reply.OK: // It should be the stored answer to the acquire.
		a.compareHolds()
	}
	return nil, nil
}

// resolve sends a request of settle. It fails if the answer says nothing about the acquire.
func (a *acquisition) resolve(ctx context.Context, request fields) (*message, error) {
	reply, err := a.session.do(ctx, &call{build: fixed(request), uncertain: true})
	if err == nil && (reply.Error == "unauthorized" || reply.Error == "forbidden") {
		return nil, failure(reply, true)
	}
	return reply, err
}

// compareHolds finds a grant that the service did not report in its answer.
func (a *acquisition) compareHolds() {
	a.session.mu.Lock()
	defer a.session.mu.Unlock()
	a.session.compareSoonLocked(false)
}

// withdraw ends the wait of a caller that has gone, and gives back a grant.
func (a *acquisition) withdraw() {
	s := a.session
	defer s.closeNumber(a.number)
	for !isClosed(s.ended) {
		granted, err := a.settle(context.Background())
		if granted != nil {
			s.mu.Lock()
			for _, g := range granted.Grants {
				s.dropLocked(g, "")
			}
			s.mu.Unlock()
		}
		if err == nil {
			return
		}
		sleep(s.retryAfter(), s.ended, nil)
	}
}
