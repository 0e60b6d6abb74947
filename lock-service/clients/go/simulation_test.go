//go:build go1.25

// Virtual time needs the timers of Go 1.23, which is later than the version in go.mod.
//go:debug asynctimerchan=0

package holdfast

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"runtime/debug"
	"sync"
	"sync/atomic"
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

// A pipeListener stands in for a socket, on which a wait would stop virtual time.
type pipeListener struct {
	address net.Addr
	backlog chan net.Conn
	closed  chan struct{}
}

var (
	pipeListeners sync.Map // by address
	lastPipePort  atomic.Uint32
)

func (l pipeListener) Addr() net.Addr { return l.address }

func (l pipeListener) Accept() (net.Conn, error) {
	select {
	case socket := <-l.backlog:
		return socket, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l pipeListener) Close() error {
	pipeListeners.Delete(l.address.String())
	close(l.closed)
	return nil
}

func listenSimulated(t *testing.T, address string) net.Listener {
	at := net.TCPAddrFromAddrPort(netip.MustParseAddrPort(address))
	if at.Port == 0 {
		at.Port = 1 + int(lastPipePort.Add(1)%65535)
	}
	l := pipeListener{at, make(chan net.Conn, 100), make(chan struct{})}
	pipeListeners.Store(at.String(), l)
	t.Cleanup(func() { l.Close() })
	return l
}

func connectSimulated(_ context.Context, _, address string) (net.Conn, error) {
	l, isOpen := pipeListeners.Load(address)
	if !isOpen {
		return nil, errors.New("connection refused")
	}
	near, far := net.Pipe()
	l.(pipeListener).backlog <- far
	return near, nil
}

// newSimulatedClient returns a client whose connections are pipes to the peers that route chooses.
func newSimulatedClient(t *testing.T, config Config, route func(address string) *scriptedPeer) *Client {
	config.Logger = make(testLog, 1000).logger()
	client, err := New(config)
	must(t, err)
	t.Cleanup(func() { client.link.stop(); abandon(client) })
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
