package holdfast

import (
	"crypto/rand"
	"strings"
	"testing"
	"time"
	"unsafe"
)

// These tests are not simulated, because virtual time has only one clock, and not parallel, because
// one replaces a global.

// beforeSuspend returns a moment that is this old by the wall clock, and new by the monotonic one.
// Package time cannot move one reading without the other.
func beforeSuspend(t *testing.T, length time.Duration) time.Time {
	t.Helper()
	now := time.Now()
	moment := now.Add(-length)
	(*struct {
		wall      uint64
		monotonic time.Duration
	})(unsafe.Pointer(&moment)).monotonic += length
	equal(t, now.Sub(moment), 0)
	equal(t, now.Round(0).Sub(moment.Round(0)), length)
	return moment
}

func TestALeaseCountsTheTimeOfASuspendAndKeepsAMarginForDrift(t *testing.T) {
	s := newScript(t)
	lease := s.lease("a", 1)
	session := lease.hold.session
	renewed := beforeSuspend(t, longTTL*96/100)
	session.mu.Lock()
	session.renewed = renewed
	session.mu.Unlock()
	equal(t, lease.Remaining(), 0)
}

type constantSource byte

func (c constantSource) Read(buffer []byte) (int, error) {
	for at := range buffer {
		buffer[at] = byte(c)
	}
	return len(buffer), nil
}

func TestTheNonceComesFromTheSecureSource(t *testing.T) {
	secure := rand.Reader
	rand.Reader = constantSource(0xab)
	t.Cleanup(func() { rand.Reader = secure })
	s := newScript(t)
	s.lease("a", 1)
	s.set(func() { equal(t, s.sent("openSession")[0].Nonce, strings.Repeat("ab", 16)) })
}
