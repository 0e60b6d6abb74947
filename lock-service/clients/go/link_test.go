package holdfast

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"
)

// awaitMembers waits until the client has learned another address, which it does in the background.
func (s script) awaitMembers() {
	l := s.client.link
	eventually(s.t, func() bool {
		l.mu.Lock()
		defer l.mu.Unlock()
		return len(l.search.endpoints.all) > 1
	})
}

func eventually(t *testing.T, holds func() bool) {
	t.Helper()
	for timeout := time.Now().Add(testTimeout); !holds(); time.Sleep(5 * time.Millisecond) {
		equal(t, time.Now().Before(timeout), true)
	}
}

func anyStage(stage) {}

// named makes the client reach its peer by a name, which lookUp resolves.
func (s script) named(host string, lookUp func(context.Context, string) ([]string, error)) (port string) {
	_, port, _ = net.SplitHostPort(s.address)
	s.client.config.Endpoints = []string{net.JoinHostPort(host, port)}
	s.client.link.dialer.lookUp = lookUp
	return port
}

func resolvingTo(addresses ...string) func(context.Context, string) ([]string, error) {
	return func(context.Context, string) ([]string, error) { return addresses, nil }
}

func TestASlowLookupOutlivesItsAttemptAndItsResultIsRemembered(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		answers := make(chan []string)
		s.named("lock.test", func(ctx context.Context, _ string) ([]string, error) {
			select {
			case addresses := <-answers:
				return addresses, nil
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		})
		_, err := s.client.link.dialer.dial(background, s.client.config.Endpoints[0], "", time.Millisecond, anyStage)
		mentions(t, err, "the name lookup has not finished")
		select {
		case answers <- []string{"127.0.0.1"}:
		case <-time.After(testTimeout):
			t.Fatal("the lookup ended with the attempt")
		}
		s.lease("a", 1) // No further lookup is answered.
	})
}

func TestTheAddressesOfANameOutlastAFailedLookupButNotTheName(t *testing.T) {
	d := newDialer(resolvingTo("127.0.0.1", "127.0.0.2"))
	resolve := func() ([]string, error) {
		addresses, _, err := d.resolve(background, "lock.test", testTimeout)
		await(t, d.names["lock.test"].lookup.done)
		return addresses, err
	}
	for range 3 {
		addresses, err := resolve()
		must(t, err)
		equal(t, len(addresses), 2)
		d.lookUp = func(context.Context, string) ([]string, error) { return nil, errors.New("no name server") }
	}
	d.lookUp = func(context.Context, string) ([]string, error) { return nil, &net.DNSError{IsNotFound: true} }
	resolve()
	addresses, _ := resolve()
	equal(t, len(addresses), 0)
}

func TestEveryAddressOfANameGetsItsTurnAtEveryPort(t *testing.T) {
	ips := []string{"127.0.0.1", "127.0.0.2", "127.0.0.3", "127.0.0.4"}
	for count := 1; count <= len(ips); count++ {
		for ports := 1; ports <= 4; ports++ {
			d, reached := newDialer(resolvingTo(ips[:count]...)), map[string]int{}
			d.connect = func(_ context.Context, _, address string) (net.Conn, error) {
				reached[address]++
				socket, other := net.Pipe()
				return socket, other.Close()
			}
			for turn := range count * ports {
				d.dial(background, "lock.test:"+string(rune('1'+turn%ports)), "", testTimeout, anyStage)
			}
			equal(t, len(reached), count*ports)
		}
	}
}

func TestOneDialPassesTheAddressesOfANameThatRefuse(t *testing.T) {
	simulate(t, func(t *testing.T) {
		peer := newScriptedPeer(t)
		_, port, _ := net.SplitHostPort(peer.address)
		d := newDialer(resolvingTo("::1", "127.0.0.1", "127.0.0.2"))
		d.connect = func(ctx context.Context, network, address string) (net.Conn, error) {
			if address != peer.address {
				return nil, errors.New("connection refused")
			}
			return connectSimulated(ctx, network, address)
		}
		for range 3 {
			c, err := d.dial(background, "lock.test:"+port, "", testTimeout, anyStage)
			must(t, err)
			c.close(ErrClosed)
		}
	})
}

// A hungListener accepts every other connection without ever answering it.
type hungListener struct {
	net.Listener
	t *testing.T
}

func (l hungListener) Accept() (net.Conn, error) {
	hung, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	l.t.Cleanup(func() { hung.Close() })
	return l.Listener.Accept()
}

func TestAHungAddressDoesNotHideTheOthersOfItsName(t *testing.T) {
	simulate(t, func(t *testing.T) {
		peer := newScriptedPeerOn(t, hungListener{listenSimulated(t, "127.0.0.1:0"), t})
		client, err := New(Config{Endpoints: []string{peer.address}, TTL: longTTL, Timeout: longTTL})
		must(t, err)
		t.Cleanup(func() { client.Close() })
		client.link.dialer.connect = connectSimulated
		s := script{scriptedPeer: peer, client: client}
		s.named("lock.test", resolvingTo("127.0.0.1", "127.0.0.1"))
		s.lease("a", 1)
	})
}

func TestAPeerThatServesOneCallAndClosesCausesNoBusyLoop(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		s.lease("a", 1)
		began := time.Now()
		for range 6 {
			s.keepAlive().answer(nil)
		}
		equal(t, time.Since(began) >= 5*reconnectMin, true)
	})
}

func TestOnlyTheFirstUnknownOutcomeIsRetriedAtOnce(t *testing.T) {
	equal(t, retryPause(&message{Error: "outcome-unknown"}, 0), 0)
	equal(t, retryPause(&message{Error: "outcome-unknown"}, 1) > 0, true)
	equal(t, retryPause(&message{Error: "overloaded"}, 0) > 0, true)
}

// As after a rollout: the members' names drop packets, and the load balancer fails once.
func TestStaleMemberAddressesDoNotOutlastALeaseWithTheDefaultTTL(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, 0, 0)
		for range 9 {
			stale := listenSimulated(t, "127.0.0.1:0").Addr().String()
			s.set(func() { s.members = append(s.members, fields{"peer": stale, "clientAddress": stale}) })
		}
		lease := s.lease("a", 1)
		s.awaitMembers()
		s.takeOver("hello", "attach")
		s.disconnect()
		s.expect("hello").refuse("unavailable")
		s.takeOver("attach")
		s.expect("attach")
		must(t, lease.Context().Err())
	})
}

func TestThePeerAtTheAddressOfTheLeaderIsUsedOnlyIfItServesTheSameCluster(t *testing.T) {
	for name, it := range map[string]struct {
		cluster string
		fault   fault
	}{"cut off": {"one", leaderless}, "of another cluster": {"two", ""}} {
		simulateCase(t, name, func(t *testing.T) {
			s, other := newScript(t), newScriptedPeer(t)
			other.set(func() { other.name, other.cluster, other.fault = "p3", it.cluster, it.fault })
			lease := s.lease("a", 1)
			s.event(fields{"event": "leader", "leader": fields{"peer": "p3", "clientAddress": other.address}})
			eventually(t, func() bool {
				s.warmUp()
				var isDialed bool
				other.set(func() { isDialed = len(other.seen) > 0 })
				return isDialed
			})
			other.await(func() bool { return len(other.probes) > 1 || len(other.seen) > 0 && other.open == 0 })
			s.lease("b", 2)
			other.set(func() { equal(t, len(other.seen), 1) }) // the hello
			other.set(func() { equal(t, len(other.probes) > 0, it.cluster == "one") })
			must(t, lease.Context().Err())
		})
	}
}

func TestAnotherPeerAtTheAddressOfAMemberGetsTheSessionOnlyInTheSameCluster(t *testing.T) {
	for _, cluster := range []string{"one", "two"} {
		simulateCase(t, cluster, func(t *testing.T) {
			s, other := newScript(t), newScriptedPeer(t)
			s.set(func() { s.members = []fields{{"peer": "p2", "clientAddress": other.address}} })
			other.takeOver("hello", "attach")
			lease := s.lease("a", 1)
			s.awaitMembers()
			s.takeOver("hello", "attach")
			s.disconnect()
			other.expect("hello").answer(fields{"peer": "p3", "level": levelMin, "cluster": cluster, "limits": fields{"requestsInFlightMax": 99}})
			if cluster == "one" {
				other.expect("attach")
			} else {
				s.expect("hello").answer(fields{"peer": "p1", "level": levelMin, "cluster": "one"})
				s.expect("attach")
			}
			must(t, lease.Context().Err())
		})
	}
}

func TestANameIsLookedUpAgainWhenItsAddressStopsResponding(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScriptWith(t, 0, 0)
		var lookups atomic.Int32
		port := s.named("lock.test", func(context.Context, string) ([]string, error) {
			if lookups.Add(1) == 1 {
				return []string{"127.0.0.2"}, nil
			}
			return []string{"127.0.0.1"}, nil
		})
		listenSimulated(t, "127.0.0.2:"+port)
		s.lease("a", 1)
	})
}

func TestAnAddressThatANameOnceHadDoesNotLeadToAnotherCluster(t *testing.T) {
	simulate(t, func(t *testing.T) {
		s := newScript(t)
		var fails atomic.Bool
		s.named("lock.test", func(context.Context, string) ([]string, error) {
			if fails.Load() {
				return nil, errors.New("no name server")
			}
			return []string{"127.0.0.1"}, nil
		})
		lease := s.lease("a", 1)
		fails.Store(true)
		s.set(func() { s.cluster = "two" })
		s.disconnect()
		s.await(func() bool { return len(s.sent("hello")) > 2 })
		must(t, lease.Context().Err())
		fails.Store(false)
		s.assertLost(lease, SessionEnded)
	})
}

func TestTheCertificateMustMatchTheNameNotItsAddress(t *testing.T) {
	t.Parallel()
	issuer := httptest.NewTLSServer(nil) // Its certificate is for example.com and 127.0.0.1.
	issuer.Close()
	peer := newScriptedPeerOn(t, tls.NewListener(listen(t, "127.0.0.1:0"), issuer.TLS))
	_, port, _ := net.SplitHostPort(peer.address)
	d := newDialer(resolvingTo("127.0.0.1"))
	d.tls = &tls.Config{RootCAs: x509.NewCertPool()}
	d.tls.RootCAs.AddCert(issuer.Certificate())
	c, err := d.dial(background, "example.com:"+port, "", testTimeout, anyStage)
	must(t, err)
	c.close(ErrClosed)
	_, err = d.dial(background, "lock.test:"+port, "", testTimeout, anyStage)
	mentions(t, err, "not lock.test")
}

// Unlike the other tests of the search, this one runs with every version of Go.
func TestATryPassesFailedPeersAndKeepsTheLease(t *testing.T) {
	for _, how := range []fault{hung, cutOff, leaderless} {
		simulateCase(t, string(how), func(t *testing.T) {
			s, failed, next := newScript(t), newScriptedPeer(t), newScriptedPeer(t)
			*s.client.link.times = *newSearchTimes(s.client.link.config)
			failed.set(func() { failed.name, failed.fault = "p2", how })
			next.set(func() { next.name, next.fault, next.grants = "p3", leaderless, true })
			s.set(func() { s.members = []fields{{"clientAddress": failed.address}, {"clientAddress": next.address}} })
			lease := s.lease("a", 1)
			s.awaitMembers()
			s.fail(how)
			next.fail("")
			s.granted(s.start(background, "b", Wait(0)))
			next.await(func() bool { return len(next.sent("keepAlive")) > 0 })
			must(t, lease.Context().Err())
		})
	}
}
