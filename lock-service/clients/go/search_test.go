package holdfast

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"
)

func (p *scriptedPeer) await(holds func() bool) {
	p.t.Helper()
	eventually(p.t, func() (held bool) {
		p.set(func() { held = holds() })
		return held
	})
}

func (p *scriptedPeer) fail(how fault) { p.set(func() { p.fault = how }) }

// sent returns the requests of one kind. The caller holds p.mu.
func (p *scriptedPeer) sent(op string) []received {
	return slices.DeleteFunc(slices.Clone(p.seen), func(it received) bool { return it.Op != op })
}

// A scriptedCluster grants every lock, and has one client that holds one.
type scriptedCluster struct {
	t      *testing.T
	peers  []*scriptedPeer
	client *Client
	lease  *Lease
	first  *scriptedPeer // which granted the lease
}

// With a stride, the client knows only a balancer, which chooses each peer so many times in a row.
func newScriptedCluster(t *testing.T, size, stride int, ttl time.Duration) *scriptedCluster {
	c := &scriptedCluster{t: t}
	var addresses []string
	for i := range size {
		p := newScriptedPeer(t)
		p.set(func() { p.name, p.grants = fmt.Sprint("p", i), true })
		c.peers, addresses = append(c.peers, p), append(addresses, p.address)
	}
	if stride > 0 {
		balancer := listen(t, "127.0.0.1:0")
		addresses = []string{balancer.Addr().String()}
		go func() {
			for i := 0; ; i++ {
				socket, err := balancer.Accept()
				if err != nil {
					return
				}
				go c.peers[i/stride%size].serve(socket)
			}
		}()
	}
	var err error
	c.client, err = New(Config{Endpoints: addresses, TTL: ttl, Logger: make(testLog, 1000).logger()})
	must(t, err)
	t.Cleanup(func() { c.client.link.stop(); c.client.Close() })
	c.lease, err = c.client.Acquire(background, "held")
	must(t, err)
	for _, p := range c.peers {
		p.set(func() {
			if len(p.sent("acquire")) > 0 && p.open > 0 {
				c.first = p
			}
		})
	}
	return c
}

func (c *scriptedCluster) sum(count func(*scriptedPeer) int) (sum int) {
	for _, p := range c.peers {
		p.set(func() { sum += count(p) })
	}
	return sum
}

func (c *scriptedCluster) count(op string) int {
	return c.sum(func(p *scriptedPeer) int { return len(p.sent(op)) })
}

func (c *scriptedCluster) open() int { return c.sum(func(p *scriptedPeer) int { return p.open }) }
func (c *scriptedCluster) probes() int {
	return c.sum(func(p *scriptedPeer) int { return len(p.probes) })
}

func (c *scriptedCluster) fail(how fault) {
	for _, p := range c.peers {
		p.fail(how)
	}
}

func (c *scriptedCluster) start(options ...Option) <-chan error {
	return inBackground(func() error {
		_, err := c.client.Acquire(background, "free", options...)
		return err
	})
}

// chatter keeps asking for what a peer answers without a quorum.
func (c *scriptedCluster) chatter() {
	for l := c.client.link; l.ctx.Err() == nil; sleep(50*time.Millisecond, l.ctx.Done(), nil) {
		if conn, err := l.connect(background, nil); err == nil {
			conn.send(fields{"op": "cluster"}, false)
		}
	}
}

func TestOneFailedPeerCostsNoLeaseAndNoTry(t *testing.T) {
	var cases sync.WaitGroup // They mostly wait, so all run at once, but not beside other tests.
	defer cases.Wait()
	for seed := range uint64(36) {
		random := rand.New(rand.NewPCG(seed, 0))
		how, size := []fault{hung, cutOff, leaderless}[seed%3], 3+2*random.IntN(2)
		stride, chatters, tries := random.IntN(2)*(1+random.IntN(3)), random.IntN(2) == 0, random.IntN(2) == 0
		name := fmt.Sprintf("%s, %d peers, stride %d, chatter %v, try %v", how, size, stride, chatters, tries)
		cases.Add(1)
		go func() {
			defer cases.Done()
			t.Run(name, func(t *testing.T) {
				c := newScriptedCluster(t, size, stride, 8*time.Second)
				if chatters {
					go c.chatter()
				}
				before, err := c.client.link.connect(background, nil)
				must(t, err)
				c.first.fail(how)
				earlier := 0
				c.first.set(func() { earlier = len(c.first.sent("hello")) })
				if tries {
					must(t, await(t, c.start(Wait(0))))
				}
				await(t, before.closed)
				leftOver := 0 // handshakes, which keep a balancer from preferring the hung peer
				if how == hung {
					c.first.set(func() { leftOver = len(c.first.sent("hello")) - 1 })
				}
				eventually(t, func() bool { return c.open() <= 1+leftOver })
				if leftOver >= earlier && stride > 0 {
					equal(t, c.open() > 1, true)
				}
				for renewals := 1; renewals <= 4; renewals++ { // More than a TTL passes.
					eventually(t, func() bool {
						must(t, c.lease.Context().Err())
						return c.sum(func(p *scriptedPeer) int {
							if p == c.first {
								return 0
							}
							return len(p.sent("keepAlive"))
						}) >= renewals
					})
				}
				equal(t, c.count("hello") <= 8+stride, true) // A busy machine causes false alarms.
			})
		}()
	}
}

func TestWithoutAMajorityTheClientStaysAndItsAttemptsCarryOnlyProbes(t *testing.T) {
	t.Parallel()
	c := newScriptedCluster(t, 3, 0, longTTL)
	c.fail(leaderless)
	c.first.event(fields{"event": "goingAway"})
	acquiring := c.start()
	eventually(t, func() bool { return c.count("hello") >= 6 })
	equal(t, c.count("attach"), 1)
	c.first.set(func() {
		acquires := c.first.sent("acquire")
		equal(t, acquires[len(acquires)-1].socket, acquires[0].socket)
	})
	eventually(t, func() bool { return c.open() <= 4 })

	c.fail("")
	must(t, await(t, acquiring))
	eventually(t, func() bool { return c.open() == 1 })
	must(t, c.lease.Context().Err())
}

func TestAClientMovesAsSoonAsTheElectionEndsAndRepeatsItsRequest(t *testing.T) {
	t.Parallel()
	c := newScriptedCluster(t, 2, 0, longTTL)
	next := c.peers[1-slices.Index(c.peers, c.first)]
	next.fail(cutOff)
	c.first.fail(hung)
	acquiring := c.start()
	next.await(func() bool { return len(next.probes) > 0 })
	next.set(func() {
		next.fault = ""
		next.probes[0].refuse("session-expired")
	})
	must(t, await(t, acquiring))
	var unanswered int64
	c.first.set(func() { unanswered = c.first.sent("acquire")[1].RequestID })
	next.set(func() { equal(t, next.sent("acquire")[0].RequestID, unanswered) })
	c.first.await(func() bool { return c.first.open == 0 })
}

func TestAFalseAlarmRepeatsNothingAndClosesItsConnection(t *testing.T) {
	t.Parallel()
	c := newScriptedCluster(t, 3, 0, longTTL)
	c.fail(cutOff)
	acquiring := c.start()
	eventually(t, func() bool { return c.open() > 1 })
	c.first.set(func() {
		c.first.fault = ""
		c.first.sent("acquire")[1].answer(fields{"token": 9})
	})
	must(t, await(t, acquiring))
	eventually(t, func() bool { return c.open() == 1 })
	equal(t, c.count("acquire"), 2)
}

func TestASlowCallAtAPeerThatServesOpensNoConnection(t *testing.T) {
	s := newScript(t)
	began := time.Now()
	s.start(background, "a")
	s.await(func() bool { return len(s.probes) >= 3 })
	equal(t, time.Since(began) >= 3*patienceUsual, true)
	s.set(func() { equal(t, len(s.sent("hello")), 1) })
}

func TestAHandshakeIsNotAbandonedForAnother(t *testing.T) {
	s := newScriptWith(t, 2*time.Second, longTTL)
	s.takeOver("hello")
	s.start(background, "a")
	first := s.expect("hello")
	second := s.expect("hello")
	s.expect("hello")
	first.answer(fields{"peer": "p1", "cluster": "one", "limits": fields{"requestsInFlightMax": 99}})
	s.await(func() bool { return len(s.sent("acquire")) > 0 })
	open := 0
	s.set(func() {
		equal(t, s.sent("acquire")[0].socket, first.socket)
		open = s.open
	})
	equal(t, open >= 3, true)
	second.answer(fields{"peer": "p2", "cluster": "one"})
	s.await(func() bool { return s.open < open })
}

func TestAPeerThatSendsEveryClientAwayButServesCausesNoBusyLoop(t *testing.T) {
	s := newScript(t)
	lease := s.lease("a", 1)
	s.takeOver("hello")
	began := time.Now()
	s.event(fields{"event": "goingAway"})
	for range 6 {
		hello := s.expect("hello")
		writeFrame(hello.socket, []fields{{"id": hello.ID, "ok": true, "peer": "p1", "cluster": "one"}, {"event": "goingAway"}})
	}
	equal(t, time.Since(began) >= 3*backoffFirst, true)
	s.set(func() { equal(t, len(s.probes) <= 12, true) })
	must(t, lease.Context().Err())
}

func TestClosingTheClientClosesItsAttempts(t *testing.T) {
	t.Parallel()
	c := newScriptedCluster(t, 3, 0, longTTL)
	c.fail(cutOff)
	closing := inBackground(c.client.Close)
	eventually(t, func() bool { return c.open() > 1 && c.probes() > 1 })
	c.first.set(func() { c.first.sent("closeSession")[0].answer(nil) })
	must(t, await(t, closing))
	eventually(t, func() bool { return c.open() == 0 })
}

func TestOnlyAnAnswerThatNeededAQuorumIsService(t *testing.T) {
	for _, it := range []struct {
		op, refusal string
		isService   bool
	}{
		{"keepAlive", "", true}, {"getLock", "", true}, {"keepAlive", "session-expired", true},
		{"cluster", "", false}, {"watch", "", false}, {"unwatch", "", false},
		{"acquire", "no-leader", false}, {"acquire", "forbidden", false},
	} {
		var d dues
		quorum, now := needsQuorum(fields{"op": it.op}), time.Now()
		d.asked(quorum, now)
		equal(t, d.answered(quorum, &message{OK: it.refusal == "", Error: it.refusal}, now), it.isService)
		equal(t, d.isOwing(), quorum && !it.isService)
	}
}

func TestAWelcomeAloneDoesNotEndTheOtherHandshakes(t *testing.T) {
	s := newScriptWith(t, 2*time.Second, longTTL)
	s.takeOver("hello")
	s.fail(cutOff)
	s.start(background, "a")
	first, second := s.expect("hello"), s.expect("hello")
	first.answer(fields{"peer": "p1", "cluster": "one"})
	s.await(func() bool { return len(s.sent("openSession")) > 0 })
	s.set(func() { s.fault = "" })
	second.answer(fields{"peer": "p2", "cluster": "one", "limits": fields{"requestsInFlightMax": 99}})
	s.await(func() bool {
		return slices.ContainsFunc(s.probes, func(it received) bool { return it.socket == second.socket })
	})
}

func TestAnOutageDoesNotDelayTheNextFailover(t *testing.T) {
	s := newScript(t)
	s.lease("a", 1)
	l := s.client.link
	l.mu.Lock()
	l.openAt, l.pace.handshake = time.Now().Add(time.Hour), time.Hour
	headStart := l.pace.headStart(&line{stage: established, jitter: 1}, true, true, 0)
	l.mu.Unlock()
	equal(t, headStart, staggerMax)
	s.lease("b", 2)
	s.keepAlive()
}
