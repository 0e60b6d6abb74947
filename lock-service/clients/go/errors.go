package holdfast

import (
	"errors"
	"fmt"
	"unicode/utf8"
)

// Match these with [errors.Is].
var (
	// ErrBusy means that the lock was not granted within the time to wait. Nothing was done.
	ErrBusy = &RefusedError{"busy", "the lock was not granted in time"}
	// ErrDeadlock means that a nested [Client.Run] was part of a cycle of waits; see [Detection].
	ErrDeadlock = &RefusedError{"deadlock", "waiting would close a cycle; take nested locks in one order"}
	// ErrUnavailable means that no peer served the call in time. Nothing was done.
	ErrUnavailable = &RefusedError{"unavailable", "no peer served the request in time"}
	// ErrOutcomeUnknown means that the call may have taken effect. The client gives back a late
	// grant and retries a release.
	ErrOutcomeUnknown = errors.New("holdfast: outcome unknown")
	// ErrLeaseLost matches every [LostError].
	ErrLeaseLost = errors.New("holdfast: lease lost")
	// ErrClosed means that the client was closed before or during the call.
	ErrClosed = errors.New("holdfast: the client is closed")
)

// These never reach the application.
var (
	errSessionEnded  = errors.New("the session has ended")
	errTokenReplaced = errors.New("the bearer token was replaced")
	errTimeout       = errors.New("the request timeout has passed")
)

// A RefusedError means that the call had no effect.
type RefusedError struct {
	Code    string // the service's error code, such as "forbidden"; "invalid-request" for a bad argument
	Message string
}

func (e *RefusedError) Error() string { return "holdfast: " + e.Code + ": " + e.Message }

// A LossReason says why a lease was lost.
type LossReason string

// The reasons of a loss.
const (
	Expired      LossReason = "expired"       // no keep-alive was acknowledged in time
	SessionEnded LossReason = "session-ended" // the service ended the session, or another cluster answers
	Revoked      LossReason = "revoked"       // an administrator took the lock
	HoldExpired  LossReason = "hold-expired"  // the time of MaxHold has elapsed
	Closed       LossReason = "closed"        // the client was closed
)

// A LostError means that a lease was lost, so the work may have overlapped with another holder's.
type LostError struct {
	Lock   string
	Reason LossReason
}

func (e *LostError) Error() string {
	return fmt.Sprintf("holdfast: the lease of %q is lost: %s", e.Lock, e.Reason)
}

// Is reports whether target is [ErrLeaseLost].
func (e *LostError) Is(target error) bool { return target == ErrLeaseLost }

// An interruptedError explains why a call ended without an answer.
type interruptedError struct {
	text   string
	causes []error
}

func (e *interruptedError) Error() string   { return e.text }
func (e *interruptedError) Unwrap() []error { return e.causes }

// failure is the error for a failed answer. A refusal says nothing about earlier attempts.
func failure(reply *message, uncertain bool) error {
	if uncertain || !reply.Definite {
		return fmt.Errorf("%w: the request may have taken effect (%s)", ErrOutcomeUnknown, reply.Message)
	}
	return &RefusedError{reply.Error, reply.Message}
}

func invalid(format string, arguments ...any) error {
	return &RefusedError{"invalid-request", fmt.Sprintf(format, arguments...)}
}

const (
	locksMax      = 256 // of one acquire
	nameBytesMax  = 512
	ownerBytesMax = 1024
	tokenBytesMax = 8 << 10
	valueBytesMax = 64 << 10
)

// checkText refuses what would exceed a frame, and invalid UTF-8, which JSON would change silently.
func checkText(field, text string, bytesMin, bytesMax int) error {
	if len(text) < bytesMin || len(text) > bytesMax {
		return invalid("%s must have %d to %d bytes; it has %d", field, bytesMin, bytesMax, len(text))
	}
	if !utf8.ValidString(text) {
		return invalid("%s is not valid UTF-8", field)
	}
	return nil
}

func checkName(name string) error { return checkText("the name", name, 1, nameBytesMax) }
