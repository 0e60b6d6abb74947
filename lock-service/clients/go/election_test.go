package holdfast

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// An observer is a call of Observe that has reported token 1.
type observer struct {
	script
	leaders chan Leader
	ended   <-chan error
}

func newObserver(t *testing.T, timeout time.Duration) observer {
	s := newScriptWith(t, time.Second, timeout)
	return observing(s, s.client.Observe)
}

func observing(s script, observe func(context.Context, string, func(Leader)) error) observer {
	leaders := make(chan Leader, 1)
	ended := inBackground(func() error {
		return observe(background, "a", func(leader Leader) { leaders <- leader })
	})
	o := observer{s, leaders, ended}
	must(s.t, o.serve(1, ""))
	return o
}

// serve names a leader until the observer reports it or ends. It refuses watches with the code, if any.
func (o observer) serve(token int64, code string) error {
	for deadline := time.After(testTimeout); ; {
		select {
		case request := <-o.requests:
			if request.Op == "hello" || request.Op == "watch" && code != "" {
				request.refuse(code)
			} else {
				request.answer(fields{"watch": 5, "holders": []fields{{"token": token}}})
			}
		case leader := <-o.leaders:
			equal(o.t, leader.Token, token)
			return nil
		case err := <-o.ended:
			return err
		case <-deadline:
			o.t.Fatal("timed out")
		}
	}
}

func TestARevokedHolderDoesNotLead(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, time.Second, longTTL)
		leaders := make(chan Leader, 1)
		go s.client.Observe(background, "a", func(leader Leader) { leaders <- leader })
		s.expect("watch").answer(fields{"watch": 5})
		s.expect("getLock").answer(fields{"holders": []fields{{"token": 3, "revoked": true}}})
		equal(t, await(t, leaders), Leader{})
	})
}

func refusedWith(t *testing.T, err error, code string) {
	t.Helper()
	var refusal *RefusedError
	if !errors.As(err, &refusal) || refusal.Code != code {
		t.Fatalf("got %v, want %s", err, code)
	}
}

func TestTheLimitOfWatchesEndsANewObservation(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		ended := inBackground(func() error { return s.client.Observe(background, "a", func(Leader) {}) })
		refusedWith(t, observer{s, nil, ended}.serve(1, "limit-exceeded"), "limit-exceeded")
	})
}

func TestARunningObservationPollsAtTheLimitOfWatches(t *testing.T) {
	simulate(t, func(t *testing.T) {
		o := newObserver(t, longTTL)
		o.disconnect()
		must(t, o.serve(2, "limit-exceeded"))
		must(t, o.serve(3, "limit-exceeded"))
	})
}

func TestATokenThatOnlyTheCallerCanRenewEndsAnObservation(t *testing.T) {
	simulate(t, func(t *testing.T) {
		o := newObserver(t, time.Second)
		o.takeOver("hello")
		o.disconnect()
		refusedWith(t, o.serve(1, "unauthorized"), "unauthorized")
	})
}

func TestAnObservationOutlastsTheRefusalOfATokenFile(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, time.Second, time.Second)
		file := filepath.Join(t.TempDir(), "token")
		must(t, os.WriteFile(file, []byte("token"), 0o600))
		client, err := NewWithFiles(s.client.config, Files{Token: file})
		must(t, err)
		defer client.Close()
		client.link.dialer.connect = connectSimulated
		observing(s, client.Observe).outlastsRefusalsWithOneWarning(t)
	})
}

func TestAnObservationMayOutlastTheRefusalOfAnyToken(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, time.Second, time.Second)
		observing(s, s.client.ObserveDespiteRefusals).outlastsRefusalsWithOneWarning(t)
	})
}

func (o observer) outlastsRefusalsWithOneWarning(t *testing.T) {
	o.takeOver("hello")
	o.disconnect()
	for end := time.Now().Add(2 * o.client.config.Timeout); time.Now().Before(end); {
		if request := await(t, o.requests); request.Op == "hello" {
			request.refuse("unauthorized")
		}
	}
	o.log.expect(t, "the observer's credentials are refused")
	for len(o.log) > 0 {
		equal(t, strings.Contains(<-o.log, "observer"), false)
	}
	o.takeOver()
	must(t, o.serve(2, ""))
}

func TestRefusedCredentialsEndAnObservationThatNeverReported(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		s.takeOver("hello")
		ended := inBackground(func() error { return s.client.Observe(background, "a", func(Leader) {}) })
		refusedWith(t, observer{s, nil, ended}.serve(1, "unauthorized"), "unauthorized")
	})
}

func TestAnObserverMayHandleRefusedCredentialsItself(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, time.Second, longTTL)
		o := observing(s, s.client.ObserveUntilRefused)
		o.takeOver("hello")
		o.disconnect()
		refusedWith(t, o.serve(1, "unauthorized"), "unauthorized")
	})
}

func TestAWithdrawnPermissionEndsARunningObservation(t *testing.T) {
	simulate(t, func(t *testing.T) {
		o := newObserver(t, longTTL)
		o.disconnect()
		for {
			select {
			case request := <-o.requests:
				request.refuse("forbidden")
			case err := <-o.ended:
				refusedWith(t, err, "forbidden")
				return
			case <-time.After(testTimeout):
				t.Fatal("timed out")
			}
		}
	})
}
