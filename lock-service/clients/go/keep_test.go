package holdfast

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"
)

func TestTheLockIsKeptOnlyAfterSuccessUnlessAskedOtherwise(t *testing.T) {
	for outcome, end := range map[string]func() error{
		"success": func() error { return nil },
		"error":   func() error { return errors.New("failed") },
		"panic":   func() error { panic("in the work") },
		"exit":    func() error { runtime.Goexit(); return nil },
	} {
		for _, always := range []bool{false, true} {
			simulateCase(t, fmt.Sprint(outcome, "/", always), func(t *testing.T) {
				s := newScript(t)
				options := []Option{KeepFor(time.Minute)}
				if always {
					options = append(options, KeepAfterFailure())
				}
				go func() {
					defer func() { recover() }()
					s.client.Run(background, "a", func(context.Context, *Lease) error { return end() }, options...)
				}()
				s.expect("acquire").answer(fields{"token": 1})
				release := s.expect("release")
				release.answer(nil)
				equal(t, release.KeepMillis, map[bool]int64{true: 60_000}[always || outcome == "success"])
			})
		}
	}
}

func TestAKeepThatCannotApplyIsRefused(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		_, work := worker()
		for _, keep := range []time.Duration{-1, keepMax + 1} {
			mentions(t, s.client.Run(background, "a", work, KeepFor(keep)), "from 0 to 24h")
		}
		_, err := s.client.Acquire(background, "a", KeepFor(time.Minute))
		mentions(t, err, "ReleaseAndKeep")
		_, err = s.client.AcquireAll(background, []string{"a", "b"}, KeepFor(time.Minute))
		mentions(t, err, "ReleaseAndKeep")

		lease := s.lease("a", 1)
		mentions(t, lease.ReleaseAndKeep(background, -1), "from 0 to 24h")
		must(t, lease.Context().Err())
		is(t, lease.Release(cancelled()), ErrOutcomeUnknown)
		s.expect("release").answer(nil)
		mentions(t, lease.ReleaseAndKeep(background, time.Minute), "already been released")
	})
}

func TestWorkThatReleasesEarlyIsWarnedThatNothingIsKept(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		work, done := s.run(background, "a", 1, KeepFor(time.Minute))
		work.lease.Release(cancelled())
		s.expect("release").answer(nil)
		work.result <- nil
		must(t, await(t, done))
		s.log.expect(t, "may run again")
	})
}

func TestARefusedKeepEndsInAPlainRelease(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		work, done := s.run(background, "a", 1, KeepFor(100*time.Millisecond))
		work.result <- nil
		release := s.expect("release")
		equal(t, release.KeepMillis, 100)
		for ; release.KeepMillis > 0; release = s.expect("release") {
			release.refuse("limit-exceeded")
		}
		release.answer(nil)
		must(t, await(t, done))
		s.log.expect(t, "release failed")
	})
}

func TestClosingDoesNotOvertakeAKeep(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		lease := s.lease("a", 1)
		s.takeOver("closeSession")
		is(t, lease.ReleaseAndKeep(cancelled(), time.Minute), ErrOutcomeUnknown)
		closed := inBackground(s.client.Close)
		s.expect("release").refuse("forbidden")
		s.expect("release").answer(nil)
		s.expect("closeSession").answer(nil)
		must(t, await(t, closed))
	})
}

func TestCloseHasLoggedAnUnconfirmedKeepWhenItReturns(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, longTTL, time.Second)
		is(t, s.lease("a", 1).ReleaseAndKeep(cancelled(), time.Minute), ErrOutcomeUnknown)
		s.client.Close()
		var logged string
		for len(s.log) > 0 {
			logged += <-s.log
		}
		equal(t, strings.Contains(logged, "its work may run again"), true)
	})
}

func TestKeptLocksOutlastTheirClient(t *testing.T) {
	client, name := realClient(t)
	other, _ := realClient(t)
	a, b := name+"a", name+"b"
	failed := errors.New("failed")
	job := func(client *Client, result error) error {
		return client.RunAll(background, []string{a, b}, func(context.Context, *Leases) error { return result }, Wait(0), KeepFor(time.Hour))
	}
	is(t, job(other, failed), failed)
	must(t, job(client, nil))
	is(t, job(client, nil), ErrBusy)
	must(t, client.Close())
	for _, name := range []string{a, b} {
		_, err := other.Acquire(background, name, Wait(0))
		is(t, err, ErrBusy)
	}
}
