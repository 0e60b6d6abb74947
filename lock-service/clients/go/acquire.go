package holdfast

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"
)

const waitMax = 24 * time.Hour // the longest bounded wait of the service

// An Option changes what [Client.Acquire] asks for.
type Option func(*terms)

type terms struct {
	lock, owner, mode string
	limit, permits    int
	shared, bounded   bool
	wait              time.Duration
	waitEnd           time.Time
}

// Wait bounds the wait at the service, after which the acquire fails with [ErrBusy]. 0 tries once.
func Wait(wait time.Duration) Option {
	return func(t *terms) { t.bounded, t.wait = true, wait }
}

// Shared asks for a hold that other shared holders may have at the same time.
func Shared() Option { return func(t *terms) { t.shared = true } }

// Semaphore asks for permits of a semaphore, whose first acquire sets the limit.
func Semaphore(limit, permits int) Option {
	return func(t *terms) { t.mode, t.limit, t.permits = "semaphore", limit, permits }
}

// Owner labels the hold for people. It has no effect on who gets the lock.
func Owner(label string) Option { return func(t *terms) { t.owner = label } }

func (t *terms) check() error {
	if t.wait < 0 {
		return invalid("the wait must not be negative; it is %v", t.wait)
	}
	if t.shared && t.mode == "semaphore" {
		return invalid("Shared and Semaphore are mutually exclusive")
	}
	if t.mode == "semaphore" && (t.permits < 1 || t.permits > t.limit || t.limit > math.MaxInt32) {
		return invalid("a semaphore needs 1 <= permits <= limit < 2^31; permits is %d, limit %d", t.permits, t.limit)
	}
	return errors.Join(checkName(t.lock), checkText("the owner", t.owner, 0, ownerBytesMax))
}

func (t *terms) request() fields {
	request := fields{"op": "acquire", "lock": t.lock, "mode": t.mode}
	if t.shared {
		request["mode"] = "shared"
	}
	if left := time.Until(t.waitEnd); !t.bounded || left > waitMax {
		request["waitMillis"] = -1
	} else if t.wait > 0 {
		request["waitMillis"] = max(1, (left + time.Millisecond - 1).Milliseconds())
	}
	if t.owner != "" {
		request["owner"] = t.owner
	}
	if t.mode == "semaphore" {
		request["limit"], request["permits"] = t.limit, t.permits
	}
	return request
}

// Acquire waits for a lock until it is granted or ctx ends. The lock is exclusive unless an option
// says otherwise. Each call competes for itself, also within one client.
//
// If ctx ends first, the error wraps ctx.Err(), the wait is withdrawn and a late grant is given
// back. After the grant, ctx has no effect on the lease.
func (c *Client) Acquire(ctx context.Context, name string, options ...Option) (*Lease, error) {
	t := &terms{lock: name, mode: "exclusive"}
	for _, option := range options {
		option(t)
	}
	if err := t.check(); err != nil {
		return nil, err
	}
	if t.bounded {
		t.wait = min(t.wait, math.MaxInt64/2)
		t.waitEnd = time.Now().Add(t.wait)
		// The service gets time to answer after the wait; a try gives it time to elect a leader.
		var cancel context.CancelFunc
		ctx, cancel = withTimeout(ctx, max(t.wait+c.config.Timeout/10, c.config.Timeout/3))
		defer cancel()
	}
	for again := false; ; again = true {
		var lease *Lease
		s, err := c.liveSession(ctx)
		if err == nil {
			lease, err = (&acquisition{terms: t, session: s, outcome: make(chan *message, 1)}).run(ctx)
		}
		if again && errors.Is(err, ErrUnavailable) { // An earlier session may have had the lock.
			return nil, c.link.interrupted(ctx, true)
		}
		if lease != nil || err != nil {
			return lease, err
		}
	}
}

// An acquisition is one acquire request in one session. However it ends, it leaves no unknown hold.
type acquisition struct {
	*terms
	session *session
	number  int64
	call    call
	queued  bool
	// Events may overtake the answers that they belong to.
	outcome chan *message
	revoked []int64 // guarded by session.mu
}

// run returns nil and no error if the acquire must be repeated, because its grant or session has ended.
func (a *acquisition) run(ctx context.Context) (*Lease, error) {
	s := a.session
	a.number = s.openNumber()
	a.call.build = func() fields { return s.numbered(a.number, a.request()) }
	s.mu.Lock()
	s.pending[a.number] = a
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
	base := context.WithoutCancel(ctx)

	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.pending, a.number)
	if granted == nil || s.remainingLocked() == 0 {
		return nil, err
	}
	hold := grant{a.lock, granted.Token}
	stands := !granted.Repeated
	if granted.Held != nil {
		stands = *granted.Held
	}
	if !stands || slices.Contains(a.revoked, hold.Token) {
		s.giveBackLocked(hold)
		return nil, nil
	}
	lease := &Lease{session: s, grant: hold}
	lease.ctx, lease.cancel = context.WithCancelCause(base)
	s.leases[hold] = lease
	return lease, nil
}

// ask returns the grant. Afterwards a.call.uncertain says whether there may be an unknown one.
func (a *acquisition) ask(ctx context.Context) (*message, error) {
	reply, err := a.await(ctx)
	if err != nil {
		return nil, err
	}
	tooOld := reply.Error == "request-too-old" // never the id of a request that waits or holds
	isFinal := reply.Token != 0 || reply.Event == "waitEnded" || reply.Result == "busy" || tooOld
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
	case reply.Token != 0:
		return reply, nil
	case tooOld:
		return nil, nil
	case reply.Error != "":
		return nil, failure(reply, false)
	}
	return nil, fmt.Errorf("%w: %q", ErrBusy, a.lock)
}

// await returns the last answer or event. It is "queued" if the time to wait ended first.
func (a *acquisition) await(ctx context.Context) (*message, error) {
	var over <-chan time.Time
	if a.wait > 0 {
		timer := time.NewTimer(time.Until(a.waitEnd))
		defer timer.Stop()
		over = timer.C
	}
	for {
		reply, err := a.session.do(ctx, &a.call)
		if err != nil || reply.Result != "queued" {
			return reply, err
		}
		a.queued, a.call.uncertain = true, true
		select {
		case event := <-a.outcome:
			return event, nil
		case <-over:
			return reply, nil
		case <-a.call.conn.closed:
		case <-a.session.ended:
		case <-ctx.Done():
		}
	}
}

// settle makes sure that no attempt waits or will run. It returns the grant if one has got it.
func (a *acquisition) settle(ctx context.Context) (*message, error) {
	s := a.session
	if !a.queued {
		// An attempt may still be on its way. A request that changes nothing uses up its id.
		useUp := s.numbered(a.number, fields{"op": "release", "lock": a.lock, "token": int64(math.MaxInt64)})
		reply, err := s.do(ctx, &call{build: fixed(useUp), uncertain: true})
		if err != nil || reply.Error == "not-holder" {
			return nil, err
		}
	}
	cancel := fields{"op": "cancelWait", "session": s.id, "requestId": a.number}
	reply, err := s.do(ctx, &call{build: fixed(cancel), uncertain: true})
	switch {
	case err != nil:
		return nil, err
	case reply.Outcome == "granted" && len(reply.Grants) > 0:
		return &message{Token: reply.Grants[0].Token, Held: reply.Held, Repeated: true}, nil
	case !reply.OK && (reply.Error == "unauthorized" || !reply.Definite):
		return nil, failure(reply, true)
	}
	return nil, nil // Any other refusal is the stored answer to the acquire.
}

// withdraw ends the wait of a caller that has gone, and gives back a grant.
func (a *acquisition) withdraw() {
	s := a.session
	defer s.closeNumber(a.number)
	for !isClosed(s.ended) {
		granted, err := a.settle(context.Background())
		if granted != nil {
			s.mu.Lock()
			s.giveBackLocked(grant{a.lock, granted.Token})
			s.mu.Unlock()
		}
		if err == nil {
			return
		}
		sleep(s.retryAfter(), s.ended, nil)
	}
}
