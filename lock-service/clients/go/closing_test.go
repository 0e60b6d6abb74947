package holdfast

import (
	"context"
	"errors"
	"testing"
	"time"
)

type workFunc = func(context.Context, *Lease) error

// scopedCalls are the ways in which the client runs work under the lock of a name.
var scopedCalls = map[string]func(*Client, string, workFunc) error{
	"Run": func(c *Client, name string, work workFunc) error {
		return c.Run(background, name, work, KeepFor(time.Hour))
	},
	"RunIfFree": func(c *Client, name string, work workFunc) error {
		_, err := c.RunIfFree(background, name, work)
		return err
	},
	"RunAll": func(c *Client, name string, work workFunc) error {
		return c.RunAll(background, []string{name, name + "2"}, func(ctx context.Context, all *Leases) error {
			return work(ctx, all.Lease(name))
		})
	},
	"Lead": func(c *Client, name string, work workFunc) error { return c.Lead(background, name, "host", work) },
	"OncePer": func(c *Client, name string, work workFunc) error {
		_, err := c.OncePer(name, BeginningAt(noon)).Run(background, work)
		return err
	},
}

func isHeld(t *testing.T, client *Client, name string) bool {
	t.Helper()
	info, err := client.Read(background, name)
	must(t, err)
	return len(info.Holders) > 0
}

func TestCloseFreesALockWhenItsWorkHasReturned(t *testing.T) {
	for way, call := range scopedCalls {
		t.Run(way, func(t *testing.T) {
			client, name := realClient(t)
			rival, bare := realClient(t)
			bare += "bare"
			_, err := client.Acquire(background, bare)
			must(t, err)
			terms, work := worker()
			done := inBackground(func() error { return call(client, name, work) })
			running := await(t, terms)
			waiting := inBackground(func() error { _, err := client.Acquire(background, name); return err })
			observing := inBackground(func() error { return client.Observe(background, name, func(Leader) {}) })
			must(t, awaitWaiting(rival, name, 1))

			closed := inBackground(client.Close)
			await(t, running.ctx.Done())
			is(t, context.Cause(running.ctx), ErrLeaseLost)
			equal(t, running.lease.Remaining(), 0)
			is(t, await(t, waiting), ErrClosed)
			is(t, await(t, observing), ErrClosed)
			_, err = client.Read(background, name)
			is(t, err, ErrClosed)
			must(t, awaitWaiting(rival, name, 0))
			must(t, rival.Run(background, bare, succeeds, Wait(testTimeout)))
			equal(t, isHeld(t, rival, name), true)
			equal(t, len(closed), 0)

			running.result <- nil
			err = await(t, done)
			equal(t, errors.Is(err, ErrLeaseLost) || way == "Lead" && errors.Is(err, ErrClosed), true)
			must(t, await(t, closed))
			equal(t, isHeld(t, rival, name), false)
		})
	}
}

func TestCloseDoesNotWaitForItsOwnCaller(t *testing.T) {
	for way, call := range scopedCalls {
		t.Run(way, func(t *testing.T) {
			client, name := realClient(t)
			rival, _ := realClient(t)
			call(client, name, func(ctx context.Context, _ *Lease) error {
				must(t, client.Close())
				is(t, ctx.Err(), context.Canceled)
				equal(t, isHeld(t, rival, name), true)
				return nil
			})
			must(t, client.Close())
			equal(t, isHeld(t, rival, name), false)
		})
	}
}

func TestCloseReturnsAfterOneTimeoutAndFinishesInTheBackground(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, longTTL, time.Second)
		s.takeOver("closeSession")
		work, done := s.run(background, "a", 1)
		is(t, s.client.Close(), ErrOutcomeUnknown)
		s.set(func() { equal(t, len(s.sent("release"))+len(s.sent("closeSession")), 0) })
		work.result <- nil
		s.expect("release").answer(nil)
		s.expect("closeSession").refuse("unauthorized")
		s.expect("closeSession").answer(nil)
		is(t, await(t, done), ErrLeaseLost)
	})
}

func TestAStoppedJobFailsUnlessItSaysThatItHasSucceeded(t *testing.T) {
	for how, stop := range map[string]struct {
		do  func(*Client, context.CancelFunc)
		err error
	}{
		"context": {func(_ *Client, cancel context.CancelFunc) { cancel() }, context.Canceled},
		"Close":   {func(client *Client, _ context.CancelFunc) { client.Close() }, ErrLeaseLost},
	} {
		for _, outcome := range []RunOutcome{RunFailed, RunSucceeded} {
			simulateCase(t, how+"/"+string(outcome), func(t *testing.T) {
				s := newScript(t)
				ctx, cancel := context.WithCancel(background)
				defer cancel()
				done := inBackground(func() error {
					_, err := s.client.OncePer("a", BeginningAt(noon)).Run(ctx, func(ctx context.Context, lease *Lease) error {
						if stop.do(s.client, cancel); outcome == RunSucceeded {
							return lease.Succeed(ctx)
						}
						return nil
					})
					return err
				})
				s.expect("acquire").answer(grantOfNoon())
				s.expectOutcome(outcome).refuse("forbidden")
				s.expectOutcome(outcome).answer(nil)
				if err := await(t, done); outcome == RunSucceeded {
					must(t, err)
				} else {
					is(t, err, stop.err)
				}
			})
		}
	}
}

// One signal ends the job's context and makes main call Close, which may come between Run's two checks.
func TestACloseDoesNotHideThatTheContextOfAJobHasEnded(t *testing.T) {
	client, name := realClient(t)
	ctx, cancel := context.WithCancel(background)
	defer cancel()
	_, err := client.OncePer(name, BeginningAt(noon)).Run(ctx, func(_ context.Context, lease *Lease) error {
		cancel()
		must(t, client.Close())
		is(t, lease.stoppedJob(ctx), context.Canceled)
		return nil
	})
	is(t, err, ErrLeaseLost)
}
