package holdfast

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"time"
)

// A PeriodLock runs a job so that at most one success is recorded for each period, on whichever host.
// It is safe for concurrent use.
type PeriodLock struct {
	client *Client
	name   string
	period JobPeriod
}

// OncePer returns the exclusive lock of a job that runs once per period.
func (c *Client) OncePer(name string, period JobPeriod) PeriodLock {
	return PeriodLock{c, name, period}
}

// MaxAttempts makes a period of a [PeriodLock] count as done after so many attempts; 1 means at most once.
func MaxAttempts(limit int) Option {
	return func(t *terms) { t.limitsAttempts, t.maxAttempts = true, limit }
}

// RetryDelay makes the service grant a period to no host for this time, at most a day, after an attempt
// of this call has failed.
func RetryDelay(delay time.Duration) Option { return func(t *terms) { t.retryDelay = delay } }

// LateAfter makes the service report the job as late if it has not started, or is being retried, this
// long after it was due. The default is 5 minutes.
func LateAfter(grace time.Duration) Option {
	return func(t *terms) { t.hasLateAfter, t.lateAfter = true, grace }
}

// Run calls work as [Client.Run] does if the period is granted. Until then it stands by, for as long as
// [Wait] and ctx allow. A skip is a result and no error.
//
// Run records a success if work returns nil before its context ends, and otherwise a failure. Work may
// call [Lease.Succeed] or [Lease.GiveBack] instead. The error of a granted period is that of work, of
// its context, or of [Lease.Succeed].
func (p PeriodLock) Run(ctx context.Context, work func(context.Context, *Lease) error, options ...Option) (PeriodResult, error) {
	return p.run(ctx, work, newTerms([]string{p.name}, options))
}

// RunIfFree is [PeriodLock.Run] without standing by.
func (p PeriodLock) RunIfFree(ctx context.Context, work func(context.Context, *Lease) error, options ...Option) (PeriodResult, error) {
	t, err := newTry(p.name, options)
	if err != nil {
		return PeriodResult{Lock: p.name}, err
	}
	return p.run(ctx, work, t)
}

// Acquire asks for the period as [PeriodLock.Run] does. End a granted lease with [Lease.Succeed] or
// [Lease.GiveBack]; [Lease.Release] records a failure.
func (p PeriodLock) Acquire(ctx context.Context, options ...Option) (PeriodResult, error) {
	return p.acquire(ctx, newTerms([]string{p.name}, options))
}

func (p PeriodLock) run(ctx context.Context, work func(context.Context, *Lease) error, t *terms) (PeriodResult, error) {
	if work == nil {
		return PeriodResult{Lock: p.name}, errNoWork
	}
	defer p.client.enterBlock(t)()
	result, err := p.acquire(ctx, t)
	if !result.Granted() {
		return result, err
	}
	stopping := ctx.Err()
	if p.client.link.closing.Err() != nil {
		stopping = cmp.Or(stopping, ErrClosed)
	}
	if stopping != nil {
		err := fmt.Errorf("holdfast: the work of %q was not started: %w", p.name, stopping)
		return PeriodResult{Lock: p.name}, errors.Join(err, result.Lease.GiveBack(context.Background()))
	}
	return result, p.client.runOne(ctx, t, result.Lease, work)
}

func (p PeriodLock) acquire(ctx context.Context, t *terms) (PeriodResult, error) {
	t.period = p.period.ofCall()
	lease, err := p.client.acquireOne(ctx, t)
	skipped := &skip{Reason: PeriodRunning, Period: p.period.beginning}
	switch {
	case err == nil:
		p.warnOfMismatch(t, lease.Period())
		return PeriodResult{Lock: p.name, Status: PeriodGranted, Period: lease.Period(), Lease: lease}, nil
	case !errors.As(err, &skipped) && !isRefusedAsBusy(err):
		return PeriodResult{Lock: p.name}, err
	}
	result := PeriodResult{Lock: p.name, Status: skipped.Reason, Period: skipped.Period, Run: skipped.Run}
	p.warnOfMismatch(t, result.Period)
	if result.Status == PeriodSuperseded {
		p.client.link.log.warn("the job started very late, or a clock is wrong", "result", result.String())
	}
	return result, nil
}

const lateAfterDefault = 5 * time.Minute

// warnOfMismatch logs a start that is further than the grace from the firing that the service has named.
func (p PeriodLock) warnOfMismatch(t *terms, firing time.Time) {
	start := t.period.at
	if t.period.cron == "" || firing.IsZero() || start.Sub(firing).Abs() <= cmp.Or(t.lateAfter, lateAfterDefault) {
		return
	}
	p.client.link.log.warn("the job was started far from its firing; the start is late, the scheduler has another "+
		"schedule or zone, or the peers' time zone rules differ from this host's",
		"lock", p.name, "cron", t.period.cron, "started", start.UTC(), "firing", firing)
}

func (t *terms) checkPeriod() error {
	switch {
	case t.period == nil && t.limitsAttempts:
		return invalid("MaxAttempts needs a period; use OncePer")
	case t.period == nil && (t.standsBy || t.retryDelay != 0 || t.hasLateAfter):
		return invalid("StandBy, RetryDelay and LateAfter need a period; use OncePer")
	case t.period == nil:
		return nil
	case t.retryDelay < 0 || t.retryDelay > keepMax:
		return invalid("RetryDelay must be from 0 to 24h; it is %v", t.retryDelay)
	case t.hasLateAfter && (t.lateAfter < time.Millisecond || t.lateAfter > holdMax):
		return invalid("LateAfter must be from 1ms to 365 days; it is %v", t.lateAfter)
	case t.limitsAttempts && t.maxAttempts < 1:
		return invalid("MaxAttempts must be at least 1; it is %d", t.maxAttempts)
	case !t.isExclusive():
		return invalid("the lock of a period must be exclusive; remove Shared or Semaphore")
	case t.keep != 0:
		return invalid("OncePer replaces KeepFor; remove that")
	}
	return t.period.check()
}

func (t *terms) addJobTo(request fields) {
	t.period.addTo(request)
	if t.limitsAttempts {
		request["maxAttempts"] = t.maxAttempts
	}
	if t.retryDelay > 0 {
		request["retryDelayMillis"] = millis(t.retryDelay)
	}
	if t.hasLateAfter {
		request["lateAfterMillis"] = millis(t.lateAfter)
	}
	request["confirmsStart"], request["confirmsEveryStart"] = true, true
}

// Period returns when the granted period begins, or the zero time for a lock without [Client.OncePer].
func (l *Lease) Period() time.Time { return l.hold.period }

// Attempt returns the attempt at the period, from 1. An earlier one may have had effects.
func (l *Lease) Attempt() int { return l.hold.attempt }

// Succeed releases the lock and records that its period is done. It waits until the service answers,
// the session is lost or ctx ends. The error matches [ErrLeaseLost] if the success is not recorded, and
// [ErrOutcomeUnknown] if it may be unrecorded.
//
// The work of [PeriodLock.Run] calls it if it finishes although its context has ended. There, Succeed
// ignores the end of ctx.
func (l *Lease) Succeed(ctx context.Context) error {
	return l.report(l.outlastingWork(ctx), RunSucceeded)
}

// outlastingWork lets work pass its own context, which ends with the release at the latest.
func (l *Lease) outlastingWork(ctx context.Context) context.Context {
	if l.hold.scoped {
		return context.WithoutCancel(ctx)
	}
	return ctx
}

// GiveBack is [Lease.Release] for a period of which no work was done. The attempt does not count.
func (l *Lease) GiveBack(ctx context.Context) error {
	ctx, cancel := withTimeout(l.outlastingWork(ctx), l.client.config.Timeout)
	defer cancel()
	return l.report(ctx, RunGivenBack)
}

func (l *Lease) report(ctx context.Context, outcome RunOutcome) error {
	defer runtime.KeepAlive(l)
	if l.Period().IsZero() {
		return invalid("the lease of %q has no period; use Release", l.Lock())
	}
	r, err := l.beginRelease(parting{outcome: outcome})
	if err != nil {
		return err
	}
	if r.outcome != outcome {
		return invalid("%q has already been released as %s", l.Lock(), r.outcome)
	}
	err = l.awaitRelease(ctx, r)
	if outcome == RunSucceeded && errors.Is(err, ErrOutcomeUnknown) {
		return fmt.Errorf("%w; the success of %q may be unrecorded, so the job may run again", err, l.Lock())
	}
	return err
}

// stoppedJob is the error for a job that has returned after its context ended, and reported no outcome.
func (l *Lease) stoppedJob(ctx context.Context) error {
	if l.Period().IsZero() || ctx.Err() == nil {
		return nil
	}
	h := l.hold
	h.session.mu.Lock()
	defer h.session.mu.Unlock()
	if h.remainingLocked() == 0 { // Unlike Remaining, this is not affected by a concurrent Close.
		return nil
	}
	return fmt.Errorf("holdfast: the work of %q has returned after its context ended, which records a failure; "+
		"if it finishes regardless, it must call Succeed: %w", l.Lock(), ctx.Err())
}

// beginSuccess is false without a period, after a loss, and if the work has reported another outcome.
func (l *Lease) beginSuccess() bool {
	if l.Period().IsZero() {
		return false
	}
	r, lost := l.beginRelease(parting{outcome: RunSucceeded})
	if lost != nil {
		return false
	}
	if r.outcome == RunFailed {
		l.client.link.log.warn("the work has released its own lease, which records a failure, so the job may run again; "+
			"return without Release, or call Succeed", "lock", l.Lock())
	}
	return r.outcome == RunSucceeded
}
