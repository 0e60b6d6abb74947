package holdfast

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"time"
)

// Detection may name the failure of an acquire, but neither moves nor hastens it. The service refuses
// the request that closes a cycle. If any wait in the cycle has a time limit, the request is repeated
// without its waiter, which the service cannot refuse. The other waits learn of the cycle from an
// event, so whichever times out can report it.

// A Detection says when nested calls that wait for each other fail with [ErrDeadlock]. The zero value
// means DetectAtLimit.
type Detection int

// The values of [Config].DetectDeadlocks.
const (
	DetectAtLimit Detection = iota + 1 // when a wait in the cycle times out, or at once if none can
	DetectAtOnce                       // at once, whatever the time limits
	DetectNever                        // never: the cycle lasts until a time limit ends it
)

// resolved replaces the zero value.
func (d Detection) resolved() (Detection, error) {
	if d < 0 || d > DetectNever {
		return 0, invalid("DetectDeadlocks must be DetectAtLimit, DetectAtOnce or DetectNever; it is %d", d)
	}
	return cmp.Or(d, DetectAtLimit), nil
}

// cycles is what one acquire knows about the cycles that it has been part of.
type cycles struct {
	cause         string // empty if there was none
	withoutWaiter bool
	nameAgainAt   time.Time // when the wait without the waiter ends; zero if it lasts
}

// closeCycle handles a deadlock refusal. Without an error, the request must be repeated.
func (a *acquisition) closeCycle(refusal *message) error {
	detection, other := a.client.config.DetectDeadlocks, time.Duration(refusal.CycleWaitMillis)*time.Millisecond
	isUnbounded := a.patience == math.MaxInt64
	switch {
	case detection == DetectAtOnce || detection == DetectAtLimit && isUnbounded && other <= 0:
		return a.deadlock(refusal.Message)
	case detection == DetectAtLimit:
		a.cause = refusal.Message
		if isUnbounded { // The service would miss a later cycle through this wait, and that one may never end.
			a.nameAgainAt = time.Now().Add(2*other + time.Second)
		}
	}
	a.session.link.log.warn("waiting despite a possible deadlock", "lock", a.quoted(), "cycle", refusal.Cycle)
	a.withoutWaiter = true
	return nil
}

// noteCycleLocked records a cycle that another request has closed. With DetectAtOnce, only that
// request names it.
func (a *acquisition) noteCycleLocked() {
	if a.inCycle && a.client.config.DetectDeadlocks == DetectAtLimit {
		a.cause = cmp.Or(a.cause, "a holder of the lock was waiting for this call")
	}
}

// explained adds ErrDeadlock to the timeout of a wait that has been part of a cycle.
func (c *cycles) explained(err error) error {
	timedOut := errors.Is(err, ErrBusy) || errors.Is(err, context.DeadlineExceeded)
	if c.cause == "" || !timedOut || errors.Is(err, ErrDeadlock) {
		return err
	}
	return &interruptedError{fmt.Sprintf("%v (deadlock: %s)", err, c.cause), []error{ErrDeadlock, err}}
}

// deadlock is the error of a call that does not wait. It also matches the error of each bound that
// would have ended the wait.
func (t *terms) deadlock(cycle string) error {
	err := &interruptedError{fmt.Sprintf("holdfast: deadlock: cannot wait for %s: %s", t.quoted(), cycle), []error{ErrDeadlock}}
	if t.bounded {
		err.causes = append(err.causes, ErrBusy)
	}
	if !t.deadline.IsZero() {
		err.causes = append(err.causes, context.DeadlineExceeded)
	}
	return err
}
