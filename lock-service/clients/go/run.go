package holdfast

import (
	"cmp"
	"context"
	"errors"
	"time"
)

// Run acquires a lock as [Client.Acquire] does, calls work, and releases the lock when work returns
// or panics. The context of work is cancelled when ctx ends, the lease is lost or the client is
// closed. Neither the end of ctx nor [Client.Close] releases the lock.
//
// Run returns the error of work, joined with a [*LostError] if the lease was lost or the client
// closed, even if work returned nil. A release that is not confirmed within a third of the timeout, or all of it with
// [KeepFor], is only logged: the lease was valid to the end of the work, and the release continues
// in the background.
//
// Calls of Run, RunAll and Lead that are nested in one goroutine may wait for themselves, or in a cycle
// with those of other goroutines or processes. The call whose time limit ends first then fails, with an
// error that also matches [ErrDeadlock]. If none has a limit, the last one fails at once.
func (c *Client) Run(ctx context.Context, name string, work func(context.Context, *Lease) error, options ...Option) error {
	if work == nil {
		return errNoWork
	}
	t := newTerms([]string{name}, options)
	defer c.enterBlock(t)()
	lease, err := c.acquireOne(ctx, t)
	if err != nil {
		return err
	}
	return c.runOne(ctx, t, lease, work)
}

// RunIfFree is [Client.Run] with Wait(0), and reports whether work was called. A busy lock is no
// error, so [ErrBusy] can only be that of the work.
func (c *Client) RunIfFree(ctx context.Context, name string, work func(context.Context, *Lease) error, options ...Option) (ran bool, err error) {
	if work == nil {
		return false, errNoWork
	}
	t, err := newTry(name, options)
	if err != nil {
		return false, err
	}
	defer c.enterBlock(t)()
	lease, err := c.acquireOne(ctx, t)
	if isRefusedAsBusy(err) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	return true, c.runOne(ctx, t, lease, work)
}

func newTry(name string, options []Option) (*terms, error) {
	t := newTerms([]string{name}, options)
	if t.wait != 0 {
		return nil, invalid("RunIfFree does not wait; remove Wait, or use Run")
	}
	t.bounded = true
	return t, nil
}

func isRefusedAsBusy(err error) bool { return errors.Is(err, ErrBusy) && !errors.Is(err, ErrDeadlock) }

func (c *Client) runOne(ctx context.Context, t *terms, lease *Lease, work func(context.Context, *Lease) error) error {
	return joinLoss(c.runUnder(ctx, t, []*Lease{lease}, func(ctx context.Context) error { return work(ctx, lease) }))
}

// RunAll is [Client.Run] for the locks of [Client.AcquireAll].
func (c *Client) RunAll(ctx context.Context, names []string, work func(context.Context, *Leases) error, options ...Option) error {
	if work == nil {
		return errNoWork
	}
	t := newTerms(distinct(names), options)
	defer c.enterBlock(t)()
	all, err := c.acquireAll(ctx, t)
	if err != nil {
		return err
	}
	return joinLoss(c.runUnder(ctx, t, all.leases, func(ctx context.Context) error { return work(ctx, all) }))
}

var errNoWork = invalid("the function must not be nil")

// runUnder calls work under ctx and the leases, and releases them. It returns a loss or an
// unrecorded success separately, because the error of work may be the loss of another lease.
func (c *Client) runUnder(ctx context.Context, t *terms, leases []*Lease, work func(context.Context) error) (err, lost error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	held := newLeases(ctx, leases...)
	succeeded := false // also after a panic or runtime.Goexit
	defer func() {
		stopped := held.stopped()
		if succeeded && stopped == nil {
			stopped = leases[0].stoppedJob(ctx)
		}
		succeeded = succeeded && stopped == nil
		if succeeded && leases[0].beginSuccess() {
			lost = leases[0].Succeed(context.Background())
		} else if succeeded || t.keepsAfterFailure {
			lost = c.releaseAfterWork(held, t.keep)
		} else {
			lost = c.releaseAfterWork(held, 0)
		}
		lost = cmp.Or(lost, stopped)
	}()
	err = work(held.Context())
	succeeded = err == nil
	return err, nil
}

// releaseAfterWork returns a loss, and logs any other failure.
func (c *Client) releaseAfterWork(held *Leases, keep time.Duration) error {
	timeout, failed := c.config.Timeout/3, "its release is not confirmed"
	if keep > 0 {
		timeout, failed = c.config.Timeout, "may run again: keeping its lock is not confirmed"
	}
	ctx, cancel := withTimeout(context.Background(), timeout)
	defer cancel()
	var loss *LostError
	if err := held.ReleaseAndKeep(ctx, keep); errors.As(err, &loss) {
		return loss
	} else if err != nil {
		c.link.log.warn("the work has ended, but "+failed, "lock", held.leases[0].Lock(), "error", err)
	}
	return nil
}

func joinLoss(err, lost error) error {
	if lost == nil || errors.Is(err, lost) {
		return err
	}
	return errors.Join(err, lost)
}

// Lead campaigns as [Client.Campaign] does, and calls lead while this client is the leader. The
// context of lead is cancelled when ctx ends or the leadership is lost. After a loss, Lead waits for
// lead to return and campaigns again. It also outlasts outages and the replacement of a token.
//
// Lead resigns and returns when lead returns as the leader, with its result, or when ctx ends, with
// ctx.Err() unless lead failed otherwise. It also returns when the client is closed or the campaign
// is refused for good.
func (c *Client) Lead(ctx context.Context, name, value string, lead func(context.Context, *Lease) error, options ...Option) error {
	if lead == nil {
		return errNoWork
	}
	t := newTerms([]string{name}, options)
	defer c.enterBlock(t)()
	if !t.isExclusive() {
		return invalid("a leader's lock must be exclusive; remove Shared or Semaphore")
	}
	for ; ctx.Err() == nil; sleep(jitter(c.link.step), ctx.Done(), c.link.closing.Done()) {
		lease, err := c.campaign(ctx, t, value)
		switch {
		case err == nil:
			err, lost := c.runUnder(ctx, t, []*Lease{lease}, func(ctx context.Context) error { return lead(ctx, lease) })
			if lost == nil && (err != nil || ctx.Err() == nil) {
				return err
			} else if lost != nil {
				c.link.log.warn("leadership lost", "election", name, "error", joinLoss(err, lost))
			}
		case ctx.Err() != nil:
		case c.isTransient(err):
			c.link.log.warn("campaign failed; retrying", "election", name, "error", err)
		default:
			return err
		}
	}
	return ctx.Err()
}

// isTransient reports whether a later campaign may succeed.
func (c *Client) isTransient(err error) bool {
	var refusal *RefusedError
	if !errors.As(err, &refusal) {
		return !errors.Is(err, ErrClosed)
	}
	// Credentials that have worked before are probably being rotated.
	return refusal == ErrUnavailable || refusal.Code == "limit-exceeded" ||
		refusal.Code == "unauthorized" && c.link.hasConnected()
}
