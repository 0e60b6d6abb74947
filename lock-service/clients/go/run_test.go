package holdfast

import (
	"context"
	"errors"
	"testing"
	"time"
)

// A term is one call of a function that works until the test lets it return.
type term struct {
	ctx    context.Context
	lease  *Lease
	result chan error
}

func worker() (<-chan term, func(context.Context, *Lease) error) {
	terms := make(chan term, 1)
	return terms, func(ctx context.Context, lease *Lease) error {
		result := make(chan error)
		terms <- term{ctx, lease, result}
		return <-result
	}
}

func (s script) run(ctx context.Context, name string, token int64, options ...Option) (term, <-chan error) {
	s.t.Helper()
	terms, work := worker()
	done := inBackground(func() error { return s.client.Run(ctx, name, work, options...) })
	s.expect("acquire").answer(fields{"token": token})
	running := await(s.t, terms)
	s.t.Cleanup(func() { close(running.result) })
	return running, done
}

// pause makes it seem that the process did not run for some time, not even its timers.
func pause(lease *Lease, duration time.Duration) {
	h := lease.hold
	h.session.mu.Lock()
	defer h.session.mu.Unlock()
	h.since, h.session.renewed = h.since.Add(-duration), h.session.renewed.Add(-duration)
}

func TestRunFollowsItsContextButKeepsTheLockUntilTheWorkReturns(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		ctx, cancel := context.WithCancel(background)
		work, done := s.run(ctx, "a", 1)
		cancel()
		is(t, work.ctx.Err(), context.Canceled)
		equal(t, work.lease.Remaining() > 0, true)
		work.result <- nil
		s.expect("release").answer(nil)
		must(t, await(t, done))
	})
}

func TestRunNeverSucceedsWithoutItsLease(t *testing.T) {
	for name, lose := range map[string]func(script, term){
		"expired unnoticed": func(s script, work term) { pause(work.lease, longTTL); work.result <- nil },
		"held too long":     func(s script, work term) { pause(work.lease, time.Minute); work.result <- nil },
		"revoked unheard":   func(s script, work term) { work.result <- nil; s.expect("release").refuse("not-holder") },
	} {
		simulateCase(t, name, func(t *testing.T) {
			s := newScript(t)
			work, done := s.run(background, "a", 1, MaxHold(time.Minute))
			lose(s, work)
			is(t, await(t, done), ErrLeaseLost)
		})
	}
}

func TestNestedRunsEndWithTheOuterLeaseAndKeepTheErrorOfTheWork(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		outer, outerDone := s.run(background, "a", 1)
		inner, innerDone := s.run(outer.ctx, "b", 2)
		inner.result <- nil
		s.expect("release").answer(nil)
		must(t, await(t, innerDone))
		inner, _ = s.run(outer.ctx, "b", 3)
		s.event(fields{"event": "revoked", "lock": "a", "token": 1})
		await(t, inner.ctx.Done())
		is(t, context.Cause(inner.ctx), ErrLeaseLost)
		failed := errors.New("failed")
		outer.result <- failed
		err := await(t, outerDone)
		is(t, err, failed)
		is(t, err, ErrLeaseLost)
	})
}

func TestRunReleasesAfterAPanic(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		recovered := make(chan any)
		go func() {
			defer func() { recovered <- recover() }()
			s.client.Run(background, "a", func(context.Context, *Lease) error { panic("in the work") })
		}()
		s.expect("acquire").answer(fields{"token": 1})
		s.expect("release").answer(nil)
		equal(t, await(t, recovered), any("in the work"))
	})
}

func TestAHungWorkerLosesItsLockAfterTheMaximumHold(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		acquiring := s.start(background, "a", MaxHold(20*time.Millisecond))
		request := s.expect("acquire")
		equal(t, request.HoldMillis, 20)
		request.answer(fields{"token": 1})
		equal(t, s.expect("release").Token, 1)
		s.assertLost(s.granted(acquiring), HoldExpired)
	})
}

func TestALateGrantHasLessOfItsMaximumHold(t *testing.T) {
	ago := func(minutes time.Duration) time.Time { return time.Now().Add(-minutes * time.Minute) }
	s := &session{ttl: longTTL, marks: []mark{{ago(9), 10}, {ago(7), 20}, {ago(1), 30}}}
	a := acquisition{session: s, notGranted: ago(20)}
	for grantIndex, minutes := range map[int64]time.Duration{0: 15, 10: 15, 11: 4, 30: 2, 31: 0} {
		equal(t, a.spentLocked(grantIndex).Truncate(time.Minute), minutes*time.Minute)
	}
}

func TestSeveralLocksAreGrantedAndGivenBackTogether(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		var all *Leases
		done := inBackground(func() (err error) { all, err = s.client.AcquireAll(background, []string{"b", "a"}); return })
		grants := func(token int) []fields {
			return []fields{{"lock": "a", "token": token}, {"lock": "b", "token": token + 1}}
		}
		request := s.expect("acquireAll")
		s.event(fields{"event": "revoked", "lock": "a", "token": 1})
		request.answer(fields{"grants": grants(1)})
		requests := map[string]received{}
		for range 3 {
			request := await(t, s.requests)
			requests[request.Op+request.Lock] = request
		}
		equal(t, requests["releasea"].Token+requests["releaseb"].Token, 3)
		requests["acquireAll"].answer(fields{"result": "queued"})
		s.event(fields{"event": "grantedAll", "requestId": requests["acquireAll"].RequestID, "grants": grants(3)})
		must(t, await(t, done))
		equal(t, all.Lease("b").Token(), 4)

		s.event(fields{"event": "revoked", "lock": "a", "token": 3})
		await(t, all.Context().Done())
		equal(t, all.Remaining(), 0)
		must(t, all.Lease("b").Context().Err())
		equal(t, s.expect("release").Token, 3)
		done = inBackground(func() error { return all.Release(background) })
		s.expect("release").answer(nil)
		is(t, await(t, done), ErrLeaseLost)
	})
}

func TestALeaderCampaignsAgainAfterALossAndResignsOnShutdown(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		ctx, shutDown := context.WithCancel(background)
		terms, lead := worker()
		done := inBackground(func() error { return s.client.Lead(ctx, "a", "host-1", lead) })
		elect := func(token int64) term {
			s.expect("acquire").answer(fields{"token": token})
			s.expect("publish").answer(nil)
			return await(t, terms)
		}
		first := elect(1)
		s.event(fields{"event": "sessionEnded"})
		await(t, first.ctx.Done())
		first.result <- first.ctx.Err()
		s.expect("acquire").refuse("limit-exceeded")
		second := elect(2)
		shutDown()
		await(t, second.ctx.Done())
		second.result <- nil
		s.expect("release").answer(nil)
		equal(t, await(t, done), context.Canceled)
	})
}

func TestALeaderLoopEndsAtALastingRefusal(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		s.fail(refusesToken)
		_, lead := worker()
		done := inBackground(func() error { return s.client.Lead(background, "a", "", lead) })
		assertRefused(t, await(t, done), "unauthorized")
		must(t, s.client.Close())
		is(t, s.client.Lead(background, "a", "", lead), ErrClosed)
	})
}

func TestTheMaximumHoldIsTheDeadlineUnlessTheCallersIsEarlier(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		deadline := func(ctx context.Context) time.Time { at, _ := ctx.Deadline(); return at }
		unbounded, _ := s.run(background, "a", 1)
		_, bounded := unbounded.ctx.Deadline()
		equal(t, bounded, false)

		before := time.Now()
		outer, _ := s.run(background, "b", 2, MaxHold(time.Hour))
		end := deadline(outer.ctx)
		equal(t, !end.Before(before.Add(time.Hour)) && time.Until(end) <= time.Hour, true)
		equal(t, deadline(outer.lease.Context()), end)

		longer, _ := s.run(outer.ctx, "c", 3, MaxHold(2*time.Hour))
		equal(t, deadline(longer.ctx), end)
		equal(t, deadline(longer.lease.Context()).After(end), true)
		shorter, _ := s.run(outer.ctx, "d", 4, MaxHold(time.Minute))
		equal(t, deadline(shorter.ctx).Before(end), true)
	})
}
