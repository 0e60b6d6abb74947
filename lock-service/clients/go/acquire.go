package holdfast

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"runtime"
	"time"
)

// Limits of the service.
const (
	waitMax = 24 * time.Hour // of a bounded wait
	holdMax = 365 * 24 * time.Hour
	keepMax = 24 * time.Hour
)

// An Option changes what [Client.Acquire] asks for.
type Option func(*terms)

type terms struct {
	locks                  []string
	owner, mode            string
	limit, permits         int
	shared, bounded, timed bool
	period                 *JobPeriod // or nil
	limitsAttempts         bool
	maxAttempts            int
	standsBy, hasLateAfter bool
	retryDelay, lateAfter  time.Duration
	keepsAfterFailure      bool
	wait, maxHold, keep    time.Duration
	waitEnd                time.Time
	deadline               time.Time // of the caller's context; zero without one
	scoped                 bool      // the client runs the work, and releases when it ends
	waiter                 *waiter
	patience               time.Duration // the wait's whole time limit; math.MaxInt64 without one
	cycles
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

// MaxHold ends the lease after this time with [HoldExpired] and releases the lock, so that a hung
// worker cannot keep it. The service enforces the limit too, one TTL later.
//
// That moment is the deadline of the lease's context. As after any loss, its Err is then
// [context.Canceled] and its cause a [*LostError].
func MaxHold(limit time.Duration) Option {
	return func(t *terms) { t.timed, t.maxHold = true, limit }
}

// KeepFor keeps the lock taken for this time, at most a day, after the function of [Client.Run],
// [Client.RunAll] or [Client.Lead] has returned nil, even if the process exits. After an error or a
// panic the lock is released immediately. For a job that must run once per period, use [Client.OncePer].
//
// [Client.Acquire] cannot know the outcome and refuses this option; see [Lease.ReleaseAndKeep].
func KeepFor(keep time.Duration) Option { return func(t *terms) { t.keep = keep } }

// KeepAfterFailure makes [KeepFor] apply after an error or a panic too.
func KeepAfterFailure() Option { return func(t *terms) { t.keepsAfterFailure = true } }

func checkKeep(keep time.Duration) error {
	if keep < 0 || keep > keepMax {
		return invalid("the time to keep the lock must be from 0 to 24h; it is %v", keep)
	}
	return nil
}

// millis rounds up, so that a short time does not become 0, which means none.
func millis(duration time.Duration) int64 { return (duration + time.Millisecond - 1).Milliseconds() }

func newTerms(locks []string, options []Option) *terms {
	t := &terms{locks: locks, mode: "exclusive"}
	for _, option := range options {
		option(t)
	}
	return t
}

func (t *terms) isExclusive() bool { return !t.shared && t.mode == "exclusive" }

func (t *terms) check() error {
	if t.timed && (t.maxHold < time.Millisecond || t.maxHold > holdMax) {
		return invalid("the maximum hold time must be from 1ms to 365 days; it is %v", t.maxHold)
	}
	if t.wait < 0 {
		return invalid("the wait must not be negative; it is %v", t.wait)
	}
	if t.shared && t.mode == "semaphore" {
		return invalid("Shared and Semaphore are mutually exclusive")
	}
	if t.mode == "semaphore" && (t.permits < 1 || t.permits > t.limit || t.limit > math.MaxInt32) {
		return invalid("a semaphore needs 1 <= permits <= limit < 2^31; permits is %d, limit %d", t.permits, t.limit)
	}
	if t.keep != 0 && !t.scoped {
		return invalid("KeepFor needs the outcome of the work; use Run or RunAll, or release with ReleaseAndKeep")
	}
	if err := cmp.Or(checkKeep(t.keep), t.checkPeriod()); err != nil {
		return err
	}
	for _, lock := range t.locks {
		if err := checkName(lock); err != nil {
			return err
		}
	}
	return checkText("the owner", t.owner, 0, ownerBytesMax)
}

// endsByContext reports whether the context's deadline is the time limit of the wait. The service is
// told that limit too, so that it knows which cycles will end.
func (t *terms) endsByContext() bool {
	return !t.deadline.IsZero() && (!t.bounded || t.wait > 0 && t.deadline.Before(t.waitEnd))
}

func (t *terms) timeLeft() time.Duration {
	switch {
	case !t.nameAgainAt.IsZero():
		return time.Until(t.nameAgainAt)
	case t.endsByContext():
		return time.Until(t.deadline)
	case t.bounded:
		return time.Until(t.waitEnd)
	}
	return math.MaxInt64
}

func (t *terms) request() fields {
	request := fields{"op": "acquire", "lock": t.locks[0], "mode": t.mode}
	if len(t.locks) > 1 {
		request = fields{"op": "acquireAll", "locks": t.locks}
	}
	if t.timed {
		request["holdMillis"] = millis(t.maxHold)
	}
	if t.shared {
		request["mode"] = "shared"
	}
	if left := t.timeLeft(); left > waitMax {
		request["waitMillis"] = -1
	} else if !t.bounded || t.wait > 0 {
		request["waitMillis"] = max(1, millis(left))
	}
	if t.owner != "" {
		request["owner"] = t.owner
	}
	if t.mode == "semaphore" {
		request["limit"], request["permits"] = t.limit, t.permits
	}
	if t.period != nil {
		t.addJobTo(request)
	}
	return request
}

// quoted names the locks in a message.
func (t *terms) quoted() string {
	if len(t.locks) == 1 {
		return fmt.Sprintf("%q", t.locks[0])
	}
	return fmt.Sprintf("%q", t.locks)
}

// Acquire waits for a lock until it is granted or ctx ends. The lock is exclusive unless an option
// says otherwise. Each call competes for itself, also within one client.
//
// If ctx ends first, the error wraps ctx.Err(), the wait is withdrawn and a late grant is given
// back. After the grant, ctx has no effect on the lease.
func (c *Client) Acquire(ctx context.Context, name string, options ...Option) (*Lease, error) {
	return c.acquireOne(ctx, newTerms([]string{name}, options))
}

func (c *Client) acquireOne(ctx context.Context, t *terms) (*Lease, error) {
	leases, err := c.acquire(ctx, t)
	if err != nil {
		return nil, err
	}
	return leases[0], nil
}

// acquire returns one lease for each lock, in their order.
func (c *Client) acquire(ctx context.Context, t *terms) ([]*Lease, error) {
	defer runtime.KeepAlive(c)
	if err := t.check(); err != nil {
		return nil, err
	}
	t.deadline, _ = ctx.Deadline()
	t.cycles = cycles{}
	if t.bounded {
		t.wait = min(t.wait, math.MaxInt64/2)
		t.waitEnd = time.Now().Add(t.wait)
		// The service gets time to answer after the wait; a try gives it time to elect a leader.
		var cancel context.CancelFunc
		ctx, cancel = withTimeout(ctx, max(t.wait+c.config.Timeout/10, c.config.tryTimeout()))
		defer cancel()
	}
	t.patience = t.timeLeft()
	retries := standby{terms: t, link: c.link}
	for again := false; ; {
		wasUnnamed := t.withoutWaiter
		var leases []*Lease
		s, err := c.liveSession(ctx, t.standsBy)
		if err == nil {
			leases, err = (&acquisition{terms: t, client: c, session: s}).runUntilClose(ctx)
		}
		if err != nil && retries.pauseAfter(ctx, err) {
			again = again || errors.Is(err, ErrOutcomeUnknown)
			continue
		}
		if again && errors.Is(err, ErrUnavailable) { // An earlier session may have had the lock.
			err = c.link.interrupted(ctx, true)
		}
		if leases != nil || err != nil && err != errSessionEnded {
			return leases, t.explained(err)
		}
		again = again || t.withoutWaiter == wasUnnamed // A request that loses its waiter was refused.
	}
}
