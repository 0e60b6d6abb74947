package holdfast

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"
)

const (
	longTTL = 10 * time.Minute
	delay   = 200 * time.Millisecond
)

var background = context.Background()

// A script is a client with a scripted peer.
type script struct {
	*scriptedPeer
	client *Client
	log    testLog
}

type outcome struct {
	lease *Lease
	err   error
}

func newScript(t *testing.T) script { return newScriptWith(t, longTTL, longTTL) }

func newScriptWith(t *testing.T, ttl, timeout time.Duration) script {
	peer := newScriptedPeer(t)
	log := make(testLog, 1000)
	client, err := New(Config{Endpoints: []string{peer.address}, TTL: ttl, Timeout: timeout, Logger: log.logger()})
	must(t, err)
	client.link.dialer.connect = connectSimulated
	if ttl == longTTL {
		beSlowToSuspect(client)
	}
	t.Cleanup(func() { abandon(client) })
	return script{peer, client, log}
}

// abandon closes a client without waiting for work and releases that its script has left unanswered.
func abandon(client *Client) {
	client.mu.Lock()
	s := client.session
	client.mu.Unlock()
	if s != nil {
		s.end(Closed)
	}
	client.Close()
}

// beSlowToSuspect keeps a busy machine from causing connections that a script does not expect.
func beSlowToSuspect(client *Client) {
	times := client.link.times
	times.probeTimeoutMin, times.headStartMin, times.initialTimeout = times.broken, times.broken, times.broken
	times.headStartMax, times.behind = times.broken, times.broken
}

// warmUp has so many requests served that the client follows the leader.
func (s script) warmUp() {
	for range warmRequests {
		_, err := s.client.link.do(background, &call{build: fixed(fields{"op": "keepAlive", "session": testSession})})
		must(s.t, err)
	}
}

func (s script) start(ctx context.Context, name string, options ...Option) <-chan outcome {
	done := make(chan outcome, 1)
	go func() {
		lease, err := s.client.Acquire(ctx, name, options...)
		done <- outcome{lease, err}
	}()
	return done
}

func (s script) granted(acquiring <-chan outcome) *Lease {
	s.t.Helper()
	result := await(s.t, acquiring)
	must(s.t, result.err)
	return result.lease
}

func (s script) lease(name string, token int64) *Lease {
	s.t.Helper()
	acquiring := s.start(background, name)
	s.expect("acquire").answer(fields{"token": token})
	return s.granted(acquiring)
}

func (s script) assertLost(lease *Lease, reason LossReason) {
	s.t.Helper()
	await(s.t, lease.Context().Done())
	var lost *LostError
	equal(s.t, errors.As(context.Cause(lease.Context()), &lost), true)
	equal(s.t, lost.Reason, reason)
	equal(s.t, lease.Remaining(), 0)
	is(s.t, lease.Release(background), ErrLeaseLost)
}

func is(t *testing.T, err, want error) {
	t.Helper()
	if !errors.Is(err, want) {
		t.Fatalf("got %v, want %v", err, want)
	}
}

func assertCountedFromSending(t *testing.T, lease *Lease) {
	t.Helper()
	if left := lease.Remaining(); left <= 0 || left > longTTL*19/20-delay {
		t.Fatalf("%v remain, although the answer took %v", left, delay)
	}
}

func TestValidityCountsFromTheFirstAttemptToOpenTheSession(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		s.takeOver("openSession", "keepAlive")
		acquiring := s.start(background, "a")
		first := s.expect("openSession")
		time.Sleep(delay)
		s.disconnect()
		second := s.expect("openSession")
		equal(t, second.Nonce, first.Nonce)
		second.answer(fields{"session": testSession, "ttlMillis": longTTL.Milliseconds()})
		s.expect("acquire").answer(fields{"token": 1})
		assertCountedFromSending(t, s.granted(acquiring))
		s.set(func() { equal(t, len(s.sent("keepAlive")), 0) }) // None is due yet.
	})
}

func TestASessionThatIsAtRiskWhenItOpensIsNotUsed(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		s.takeOver("openSession")
		acquiring := s.start(background, "a")
		first := s.expect("openSession")
		time.Sleep(time.Second * 2 / 3)
		first.answer(fields{"session": testSession + 1, "ttlMillis": 1000})
		s.expect("openSession").answer(fields{"session": testSession, "ttlMillis": longTTL.Milliseconds()})
		request := s.expect("acquire")
		equal(t, request.Session, testSession)
		request.answer(fields{"token": 1})
		s.granted(acquiring)
	})
}

// keepAlive makes the client send one, and returns it unanswered.
func (s script) keepAlive() received {
	s.t.Helper()
	s.takeOver("keepAlive")
	var old net.Conn
	s.set(func() { old = s.socket })
	s.disconnect()
	for {
		if request := s.expect("keepAlive"); request.socket != old {
			return request
		}
	}
}

func TestValidityCountsFromTheSendingOfAKeepAliveWhichReportsLosses(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		kept, taken := s.lease("a", 1), s.lease("b", 2)
		keepAlive := s.keepAlive()
		time.Sleep(delay)
		keepAlive.answer(fields{"lost": []fields{{"lock": "b", "token": 2, "reason": "forced"}}})
		s.assertLost(taken, Revoked)
		assertCountedFromSending(t, kept)
		equal(t, s.expect("release").Token, 2)
	})
}

func TestALeaseWithoutKeepAlivesIsAtRiskAndThenLost(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, 3*time.Second, longTTL)
		lease := s.lease("a", 1)
		s.takeOver("keepAlive")
		await(t, lease.AtRisk())
		s.assertLost(lease, Expired)
	})
}

func TestTheContextReadsTheClockAndStaysCancelled(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		lease := s.lease("a", 1)
		ctx, keepAlive := lease.Context(), s.keepAlive()
		derived, cancel := context.WithCancel(ctx)
		defer cancel()
		lease.hold.session.mu.Lock()
		lease.hold.session.renewed = lease.hold.session.renewed.Add(-longTTL) // as after a pause of the process
		lease.hold.session.mu.Unlock()
		is(t, ctx.Err(), context.Canceled)
		is(t, context.Cause(derived), ErrLeaseLost)
		keepAlive.answer(nil)
		s.assertLost(lease, Expired)
	})
}

func TestRetriesKeepTheRequestID(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		acquiring := s.start(background, "a")
		first := s.expect("acquire")
		retry := func() received {
			request := s.expect("acquire")
			equal(t, request.RequestID, first.RequestID)
			return request
		}
		s.disconnect()
		retry().refuse("outcome-unknown")
		retry().answer(fields{"result": "queued"})
		s.disconnect()
		retry().answer(fields{"token": 1, "repeated": true, "held": true})
		must(t, s.granted(acquiring).Context().Err())
	})
}

func TestTheAnswerToAnOpenWaitIsNotAcknowledged(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		s.lease("c", 1)
		s.start(background, "a")
		waiting := s.expect("acquire")
		waiting.answer(fields{"result": "queued"})
		s.start(background, "b")
		equal(t, s.expect("acquire").Acknowledged, waiting.RequestID)
	})
}

func TestAGrantWhoseHoldHasEndedIsNoLease(t *testing.T) {
	for name, grant := range map[string]fields{
		"by the answer":       {"token": 1, "repeated": true, "held": false},
		"perhaps":             {"token": 1, "repeated": true},
		"by an earlier event": {"token": 1},
	} {
		simulateCase(t, name, func(t *testing.T) {
			s := newScript(t)
			acquiring := s.start(background, "a")
			first := s.expect("acquire")
			if grant["repeated"] == nil {
				s.event(fields{"event": "revoked", "lock": "a", "token": 1})
			}
			first.answer(grant)
			requests := map[string]received{}
			for range 2 {
				request := await(t, s.requests)
				requests[request.Op] = request
			}
			equal(t, requests["release"].Token, 1)
			equal(t, requests["acquire"].RequestID > first.RequestID, true)
			requests["acquire"].answer(fields{"token": 2})
			equal(t, s.granted(acquiring).Token(), 2)
		})
	}
}

func TestAGrantMayOvertakeQueuedAndUnknownEventsAreIgnored(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		acquiring := s.start(background, "a")
		request := s.expect("acquire")
		s.event(fields{"event": "novel", "lock": fields{}})
		s.event(fields{"event": "granted", "requestId": request.RequestID, "token": 4})
		request.answer(fields{"result": "queued"})
		equal(t, s.granted(acquiring).Token(), 4)
	})
}

func TestAHoldThatWasTakenDuringADisconnectionIsLost(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		kept, taken := s.lease("a", 1), s.lease("b", 2)
		s.set(func() { s.holds = []fields{{"lock": "a", "token": 1}} })
		s.disconnect()
		s.assertLost(taken, Revoked)
		must(t, kept.Context().Err())
	})
}

func TestOmittedLossesAreFoundByChecks(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		lease := s.lease("a", 1)
		s.keepAlive().answer(fields{"lostOmitted": 1})
		s.expect("check").answer(fields{"current": false, "holders": 0})
		s.assertLost(lease, Revoked)
	})
}

func TestACancelledAcquireIsSettledAndItsLateGrantGivenBack(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		ctx, cancel := context.WithCancel(background)
		acquiring := s.start(ctx, "a")
		request := s.expect("acquire")
		cancel()
		is(t, await(t, acquiring).err, context.Canceled)
		useUp := s.expect("release")
		equal(t, useUp.RequestID, request.RequestID)
		useUp.refuse("invalid-request")
		withdrawal := s.expect("cancelWait")
		equal(t, withdrawal.RequestID, request.RequestID)
		withdrawal.answer(fields{"outcome": "granted", "grants": []fields{{"lock": "a", "token": 5}}, "held": true})
		equal(t, s.expect("release").Token, 5)
	})
}

func TestARefusedRetryFindsTheGrantOfAnEarlierAttempt(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		acquiring := s.start(background, "a")
		s.expect("acquire")
		s.disconnect()
		s.expect("acquire").refuse("limit-exceeded")
		s.expect("release").refuse("invalid-request")
		s.expect("cancelWait").answer(fields{"outcome": "granted", "grants": []fields{{"lock": "a", "token": 3}}, "held": true})
		equal(t, s.granted(acquiring).Token(), 3)
	})
}

func TestABoundedWaitIsWithdrawnIfTheServiceDoesNotEndIt(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		acquiring := s.start(background, "a", Wait(50*time.Millisecond))
		s.expect("acquire").answer(fields{"result": "queued"})
		s.expect("cancelWait").answer(fields{"outcome": "withdrawn"})
		is(t, await(t, acquiring).err, ErrBusy)
	})
}

func TestAnUnansweredAcquireHasAnUnknownOutcome(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, longTTL, 3*time.Second)
		s.lease("b", 1)
		is(t, await(t, s.start(background, "a", Wait(0))).err, ErrOutcomeUnknown)
	})
}

func TestAnAnsweredAttemptDoesNotDelayTheResendingOfALostOne(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, longTTL, 4*time.Second)
		acquiring := s.start(background, "a")
		s.expect("acquire").refuse("outcome-unknown")
		s.expect("acquire")
		lost := time.Now()
		s.expect("acquire").answer(fields{"token": 1})
		equal(t, time.Since(lost).Round(100*time.Millisecond), time.Second)
		s.granted(acquiring)
	})
}

func TestAWaitingAcquireGoesOnInANewSession(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		lease, acquiring := s.lease("b", 1), s.start(background, "a")
		s.expect("acquire").answer(fields{"result": "queued"})
		s.event(fields{"event": "sessionEnded", "reason": "expired"})
		s.assertLost(lease, SessionEnded)
		s.expect("acquire").answer(fields{"token": 2})
		must(t, s.granted(acquiring).Context().Err())
	})
}

func TestAnotherClusterGetsNothingOfTheOldSession(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		lease := s.lease("a", 1)
		s.set(func() { s.cluster = "two" })
		s.disconnect()
		s.assertLost(lease, SessionEnded)
		must(t, s.client.Close())
		s.set(func() {
			for _, request := range s.seen {
				equal(t, request.cluster == "two" && request.Session != 0, false)
			}
		})
	})
}

func TestAForgottenReleaseIsSentUnderANewID(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		lease, released := s.lease("a", 1), make(chan error)
		go func() { released <- lease.Release(background) }()
		first := s.expect("release")
		is(t, lease.Context().Err(), context.Canceled)
		first.refuse("request-too-old")
		second := s.expect("release")
		equal(t, second.RequestID > first.RequestID, true)
		second.refuse("not-holder")
		is(t, await(t, released), ErrOutcomeUnknown)
	})
}

func TestClosingEndsLeasesAndWaits(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		lease, acquiring := s.lease("b", 1), s.start(background, "a")
		s.expect("acquire")
		must(t, s.client.Close())
		s.assertLost(lease, Closed)
		is(t, await(t, acquiring).err, ErrClosed)
	})
}

func TestARefusedTokenFailsAtOnce(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		s.fail(refusesToken)
		assertRefused(t, await(t, s.start(background, "a")).err, "unauthorized")
	})
}

// A lateContext delays the caller that derives a timeout from it.
type lateContext struct {
	context.Context
	delay func()
}

func (c lateContext) Deadline() (time.Time, bool) {
	c.delay()
	return c.Context.Deadline()
}

func TestARefusalCountsEvenIfItComesBeforeTheCallerWaits(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		s.fail(refusesToken)
		late := lateContext{background, sync.OnceFunc(func() {
			await(t, s.client.opening.done)
			s.fail("")
		})}
		_, err := s.client.liveSession(late, false)
		assertRefused(t, err, "unauthorized")
	})
}

func assertRefused(t *testing.T, err error, text string) {
	t.Helper()
	if refusal := (*RefusedError)(nil); !errors.As(err, &refusal) || !strings.Contains(err.Error(), text) {
		t.Errorf("got %v, want a refusal with %q", err, text)
	}
}

func TestAServerThatIsNoPeerIsNamedWithTheCause(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.NotFoundHandler())
	defer server.Close()
	address := server.Listener.Addr().String()
	client, err := New(Config{Endpoints: []string{address}, Timeout: 2 * time.Second})
	must(t, err)
	defer client.Close()
	_, err = client.Acquire(background, "a")
	is(t, err, ErrUnavailable)
	assertRefused(t, err, address+`: not a Holdfast client port; the response is "404`)
}

func TestBadArgumentsAreNamed(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		configure := func(config Config) error { _, err := New(config); return err }
		acquire := func(name string, options ...Option) error { return await(t, s.start(background, name, options...)).err }
		acquireAll := func(names []string, options ...Option) error {
			_, err := s.client.AcquireAll(background, names, options...)
			return err
		}
		_, lead := worker()
		for text, err := range map[string]error{
			"from 1ms to 365 days":      acquire("a", MaxHold(0)),
			"1 to 256 distinct names":   acquireAll(nil),
			"at once must be exclusive": acquireAll([]string{"a", "b"}, Shared()),
			"lock must be exclusive":    s.client.Lead(background, "a", "", lead, Shared()),
			"must not be nil":           s.client.Run(background, "a", nil),
			"at least one":              configure(Config{}),
			`it is "http://a:1"`:        configure(Config{Endpoints: []string{"http://a:1"}}),
			`it is "a:70000"`:           configure(Config{Endpoints: []string{"a:70000"}}),
			"TTL must be from":          configure(Config{Endpoints: []string{"a"}, TTL: 10}),
			"1 to 512 bytes":            acquire(""),
			"not valid UTF-8":           acquire("\xff"),
			"must not be negative":      acquire("a", Wait(-1)),
			"permits is 3, limit 2":     acquire("a", Semaphore(2, 3)),
			"are mutually exclusive":    acquire("a", Semaphore(2, 1), Shared()),
		} {
			assertRefused(t, err, text)
		}
	})
}
