//go:build !go1.25

package holdfast

import (
	"net"
	"testing"
)

// Without virtual time, the same tests run in parallel, on sockets.
func simulate(t *testing.T, test func(*testing.T)) {
	t.Parallel()
	test(t)
}

var (
	listenSimulated  = listen
	connectSimulated = new(net.Dialer).DialContext
)
