package holdfast

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"
)

const (
	standbyPauseFirst = 200 * time.Millisecond
	standbyPauseMax   = 5 * time.Second
	slowRetriesMax    = 3 // A slow handshake may also be that of a proxy whose peers are down.
)

// StandBy makes the wait of a [PeriodLock] cover an unavailable service as well as a busy lock. For as
// long as [Wait] and the context allow, the call retries every failure that time can cure, for the same
// period, and logs one warning. Any other failure, such as a refused token, ends it at once.
func StandBy() Option { return func(t *terms) { t.standsBy = true } }

// A standby paces the retries of one acquire. Without [StandBy], only overload is retried.
type standby struct {
	*terms
	link                  *link
	failures, slowRetries int
}

// pauseAfter is false, without a pause, if the failure is final.
func (s *standby) pauseAfter(ctx context.Context, err error) bool {
	if !errors.Is(err, ErrUnavailable) && !(s.standsBy && errors.Is(err, ErrOutcomeUnknown)) {
		return false
	}
	refused, slow, starved := s.link.overloadSigns()
	// The timeout of a starved process says nothing about the cluster, so only the wait limits its retries.
	if !s.standsBy && !refused && !(starved && s.bounded) {
		if s.slowRetries++; !slow || s.slowRetries > slowRetriesMax {
			return false
		}
	}
	pause := jitter(doubled(standbyPauseFirst, s.failures+1, standbyPauseMax))
	if s.bounded {
		pause = min(pause, time.Until(s.waitEnd))
	}
	if !s.deadline.IsZero() { // No last request can follow the end of the context.
		pause = min(pause, max(standbyPauseFirst, time.Until(s.deadline)/2))
	}
	if pause <= 0 || ctx.Err() != nil {
		return false
	}
	if s.failures++; s.failures == 1 {
		s.link.log.warn("standing by until the service is available", "lock", s.locks[0], "error", err)
	}
	sleep(pause, ctx.Done(), s.link.closing.Done())
	return true
}

func (s *connections) nextDistrust() *task {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.distrust
}

// noteTrustLocked fails the standbys if no configured address is left that may accept a connection.
func (s *connections) noteTrustLocked(address string, why error) {
	if !isCertificateError(why) {
		return
	}
	s.distrusted[address]++
	mayServe := func(address string) bool { return s.distrusted[address] < s.dialer.turnsOf(address) }
	if s.used == nil && !slices.ContainsFunc(s.config.Endpoints, mayServe) {
		s.distrust = s.distrust.end(&RefusedError{"unauthorized", fmt.Sprintf("a certificate was refused (%s: %v)", address, why)})
	}
}

// isCertificateError reports whether either side has refused the certificate of the other. The type of
// a received alert is not exported.
func isCertificateError(err error) bool {
	var unverified *tls.CertificateVerificationError
	var alert *net.OpError
	return errors.As(err, &unverified) ||
		errors.As(err, &alert) && alert.Op == "remote error" && strings.Contains(alert.Err.Error(), "certificate")
}
