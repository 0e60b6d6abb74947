//go:build go1.25

// Virtual time needs the timers of Go 1.23, which is later than the version in go.mod.
//go:debug asynctimerchan=0

package holdfast

import (
	"context"
	"net"
	"runtime/debug"
	"testing"
	"testing/synctest"
	"time"
)

// simulate runs a test in virtual time, which passes only while all of its goroutines wait. So its
// result does not depend on the load of the machine. A goroutine that outlives its client fails it.
func simulate(t *testing.T, test func(*testing.T)) {
	// The finalizer of a lease would see the real time, and end the session.
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	synctest.Test(t, test)
}

// newSimulatedClient returns a client whose connections are pipes to the peers that route chooses.
func newSimulatedClient(t *testing.T, config Config, route func(address string) *scriptedPeer) *Client {
	config.Logger = make(testLog, 1000).logger()
	client, err := New(config)
	must(t, err)
	t.Cleanup(func() { client.link.stop(); client.Close() })
	d := client.link.dialer
	d.lookUp = func(_ context.Context, host string) ([]string, error) { return []string{host}, nil }
	d.connect = func(_ context.Context, _, address string) (net.Conn, error) {
		near, far := net.Pipe()
		go route(address).serve(far)
		return near, nil
	}
	return client
}

func newSimulatedScript(t *testing.T, ttl time.Duration) script {
	peer := newScriptedPeerAt(t, "p1.test:1")
	config := Config{Endpoints: []string{peer.address}, TTL: ttl, Timeout: longTTL}
	return script{scriptedPeer: peer, client: newSimulatedClient(t, config, func(string) *scriptedPeer { return peer })}
}
