package holdfast

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"
)

// A replay runs the input lines of a trace through a search. ../search-traces/README.md has the format.
type replay struct {
	t           *testing.T
	search      *search
	connections []*peerConnection
	state       searchState
	isNeeded    bool
	deadline    moment
	lines       []string
}

func TestTheSearchDoesWhatTheTracesSay(t *testing.T) {
	files, err := filepath.Glob("../search-traces/*.trace")
	must(t, err)
	equal(t, len(files) > 0, true)
	for _, file := range files {
		content, err := os.ReadFile(file)
		must(t, err)
		r, expected := &replay{t: t}, strings.Split(string(content), "\n")
		for _, line := range expected {
			r.read(line)
		}
		for i, line := range r.lines {
			if i == len(expected) || line != expected[i] {
				t.Fatalf("%s differs in line %d, where the search has %q", file, i+1, line)
			}
		}
		equal(t, len(r.lines), len(expected))
	}
}

func (r *replay) number(word string) int {
	number, err := strconv.Atoi(word)
	must(r.t, err)
	return number
}

func (r *replay) millis(word string) time.Duration {
	return time.Duration(r.number(word)) * time.Millisecond
}

func (r *replay) read(line string) {
	switch words := strings.Fields(line); {
	case line == "" || line[0] == '#':
		r.lines = append(r.lines, line)
	case words[0] == "client":
		times := newSearchTimes(&Config{TTL: r.millis(words[1]), Timeout: r.millis(words[2])})
		search := newSearch(newEndpoints(words[3:], 0), times, func() float64 { return 1 })
		*r = replay{t: r.t, search: search, state: search.state, deadline: never, lines: append(r.lines, line)}
	case line[0] != ' ':
		now := r.millis(words[0])
		for r.search.wakeAt <= now {
			r.advance(r.search.wakeAt)
		}
		r.lines = append(r.lines, line)
		r.apply(words[1], words[2:], now)
		r.advance(now)
	}
}

func (r *replay) apply(event string, words []string, now moment) {
	switch event {
	case "need", "idle":
		if r.isNeeded, r.deadline = event == "need", never; len(words) > 0 {
			r.deadline = r.millis(words[0])
		}
	case "members":
		r.search.endpoints.learn(words)
	case "overloaded":
		r.search.overloaded(now)
	case "wait":
	default:
		r.applyTo(r.connections[r.number(words[0])-1], event, words[1:], now)
	}
}

func (r *replay) applyTo(p *peerConnection, event string, words []string, now moment) {
	kinds := map[string]requestKind{"local": kindLocal, "quorum": kindQuorum, "probe": kindProbe}
	leader := func(words []string) leaderHint {
		if len(words) == 0 {
			return leaderHint{}
		}
		return leaderHint{words[0], words[1]}
	}
	switch event {
	case "connected":
		p.isConnected = true
	case "welcome":
		r.search.welcomed(p, words[0], leader(words[1:]), now)
	case "send":
		p.sent(kinds[words[0]], now)
	case "answer", "refuse":
		p.heard(now)
		if r.search.answered(p, kinds[words[0]], event == "refuse", now); len(words) > 1 {
			r.search.leaderNamed(p, leader(words[1:]))
		}
	case "serve":
		for range r.number(words[0]) {
			p.sent(kindQuorum, now)
			p.heard(now)
			r.search.answered(p, kindQuorum, false, now)
		}
	case "leader":
		p.heard(now)
		r.search.leaderChanged(p, leader(words))
	case "going-away":
		p.heard(now)
		r.search.sentAway(p, now)
	case "closed":
		r.search.closed(p)
	default:
		r.t.Fatalf("unknown event %q", event)
	}
}

func (r *replay) advance(now moment) {
	verbs := []string{doDial: "dial", doProbe: "probe", doClose: "close", doMove: "move"}
	states := []string{stateConnecting: "CONNECTING", stateUnproven: "UNPROVEN", stateServing: "SERVING",
		stateProbing: "PROBING", stateSearching: "SEARCHING", stateDraining: "DRAINING"}
	for _, a := range r.search.advance(now, r.isNeeded, r.deadline) {
		address := ""
		if a.verb == doDial {
			r.connections, address = append(r.connections, a.connection), " "+a.connection.address
		}
		number := slices.Index(r.connections, a.connection) + 1
		r.lines = append(r.lines, fmt.Sprintf("  %d %s %d%s", now.Milliseconds(), verbs[a.verb], number, address))
	}
	if r.search.state != r.state {
		r.state = r.search.state
		r.lines = append(r.lines, fmt.Sprintf("  %d %s", now.Milliseconds(), states[r.state]))
	}
}
