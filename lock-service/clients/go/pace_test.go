package holdfast

import (
	"crypto/tls"
	"testing"
	"time"
)

func TestWithTLSOnlyARunningPeerHasAThirdOfTheTTLForItsHandshake(t *testing.T) {
	const ttl = 9 * time.Second
	for _, c := range []struct {
		name, failed, tried string
		isPlain, isLost     bool
		headStart           time.Duration
	}{
		{name: "another member", failed: "a:1", tried: "b:1", headStart: ttl / 3},
		{name: "after a break", failed: "a:1", tried: "b:1", isLost: true, headStart: ttl / 3},
		{name: "without TLS", failed: "a:1", tried: "b:1", isPlain: true, headStart: ttl / 8},
		{name: "the balancer", failed: "a:1", tried: "balancer:1", headStart: ttl / 8},
		{name: "the balancer again", failed: "balancer:1", tried: "balancer:1", isLost: true, headStart: ttl / 8},
	} {
		t.Run(c.name, func(t *testing.T) {
			config := &Config{TTL: ttl, Timeout: 10 * time.Second, TLS: &tls.Config{}}
			if c.isPlain {
				config.TLS = nil
			}
			s := newLink(config, nil, credentials{}, nil)
			defer s.stop()
			s.endpoints = newEndpoints([]string{"balancer:1"})
			s.endpoints.learn([]string{"a:1", "b:1"})
			s.endpoints.reached("a:1")
			failed := &line{address: c.failed, hasServed: true}
			if c.isLost {
				s.pace.lost(failed, 3)
			} else {
				s.used = failed
			}
			attempt := &line{address: c.tried, stage: established, jitter: 1, opened: time.Now()}
			s.attempts = []*line{attempt}
			equal(t, s.nextOpeningLocked().Sub(attempt.opened), c.headStart)
		})
	}
}
