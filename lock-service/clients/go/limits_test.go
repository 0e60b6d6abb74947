//go:build limits

package holdfast

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"
)

// The peer in HOLDFAST_ENDPOINTS must have the settings of limits.properties, and no other client.
func TestEachLimitOfAPeerIsNamed(t *testing.T) {
	acquire := func(c *Client, name string, options ...Option) error {
		_, err := c.Acquire(background, name, options...)
		return err
	}
	publish := func(c *Client, name string, bytes int) error {
		_, err := c.Campaign(background, name, strings.Repeat("x", bytes))
		return err
	}
	read := func(c *Client) error {
		ctx, cancel := context.WithTimeout(background, 2*time.Second)
		defer cancel()
		_, err := c.Read(ctx, "a")
		return err
	}
	for limit, meet := range map[string]func(*testing.T, *Client) error{
		"limit.connections": func(t *testing.T, _ *Client) error {
			return untilRefused(func(string) error { return read(anotherClient(t)) })
		},
		"limit.requests-in-flight": func(t *testing.T, c *Client) error {
			must(t, acquire(c, "busy"))
			ctx, cancel := context.WithCancel(background)
			defer cancel()
			for owner := range 8 {
				body := fmt.Sprintf(`{"session":%d,"owner":"%d","waitMillis":30000}`, c.session.id, owner)
				poll, _ := http.NewRequestWithContext(ctx, "POST", "http://"+c.config.Endpoints[0]+"/v1/locks/busy/acquire", strings.NewReader(body))
				poll.Header.Set("Content-Type", "application/json")
				go func() {
					for ; ctx.Err() == nil; poll.Body, _ = poll.GetBody() { // A read may have had its place.
						if response, err := http.DefaultClient.Do(poll.Clone(ctx)); err == nil {
							response.Body.Close()
						}
					}
				}()
			}
			return untilRefused(func(string) error { return read(c) })
		},
		"limit.watches-per-connection": func(t *testing.T, c *Client) error {
			ended := make(chan error, 1)
			go c.Observe(background, "a", func(Leader) { ended <- c.Observe(background, "b", func(Leader) {}) })
			return await(t, ended)
		},
		"sessions": func(t *testing.T, _ *Client) error {
			return untilRefused(func(name string) error { return acquire(anotherClient(t), name) })
		},
		"locks": func(t *testing.T, c *Client) error {
			other := anotherClient(t)
			return untilRefused(func(name string) error { c, other = other, c; return acquire(c, name) })
		},
		"holdsPerSession": func(_ *testing.T, c *Client) error {
			return untilRefused(func(name string) error { return acquire(c, name) })
		},
		"waiters for one lock": func(t *testing.T, c *Client) error {
			must(t, acquire(c, "busy"))
			ended := make(chan error, 9)
			for range cap(ended) {
				go func() { ended <- acquire(c, "busy") }()
			}
			return await(t, ended)
		},
		"stateBytes": func(_ *testing.T, c *Client) error {
			return untilRefused(func(name string) error { return publish(c, name, 4096) })
		},
		"locksPerRequest": func(_ *testing.T, c *Client) error {
			var names []string
			for i := range 65 {
				names = append(names, strconv.Itoa(i))
			}
			_, err := c.AcquireAll(background, names)
			return err
		},
		"valueBytes":     func(_ *testing.T, c *Client) error { return publish(c, "a", 4097) },
		"ownerBytes":     func(_ *testing.T, c *Client) error { return acquire(c, "a", Owner(strings.Repeat("x", 257))) },
		"semaphoreLimit": func(_ *testing.T, c *Client) error { return acquire(c, "s", Semaphore(1_000_001, 1)) },
		"ttlMillis":      func(_ *testing.T, c *Client) error { c.config.TTL = time.Second / 2; return acquire(c, "a") },
	} {
		t.Run(limit, func(t *testing.T) { mentions(t, meet(t, anotherClient(t)), limit) })
	}
	c := anotherClient(t) // Requests beyond limit.requests-per-connection queue in the client.
	concurrently(t, 100, func(int) error { _, err := c.Read(background, "a"); return err })
}

// The peer must have the settings of limits-per-client.properties.
func TestEachLimitPerClientIsNamed(t *testing.T) {
	const sixBytesInJSON = "\x01"
	c := anotherClient(t)
	_, err := c.AcquireAll(background, []string{"a", "b", "c", "d", "e"})
	mentions(t, err, "limit.share-percent of locks")

	lease, err := c.Campaign(background, "a", strings.Repeat(sixBytesInJSON, 2000))
	must(t, err)
	for i := 0; i < 20 && !strings.Contains(fmt.Sprint(err), "limit.unread-bytes"); i++ {
		c := anotherClient(t) // A new socket has small buffers.
		concurrently(t, 1000, func(int) error { _, err := c.Read(background, "a"); return err })
		_, err = c.Read(cancelled(), "a") // Only a call without the time to retry fails.
	}
	mentions(t, err, "limit.unread-bytes")

	ctx, cancel := context.WithTimeout(background, 5*time.Second)
	defer cancel()
	err = lease.Publish(ctx, strings.Repeat(sixBytesInJSON, valueBytesMax))
	is(t, err, ErrOutcomeUnknown)
	mentions(t, err, "limit.client-bytes")
}

func anotherClient(t *testing.T) *Client {
	client, _ := realClient(t)
	client.link.log.target = slog.New(slog.NewTextHandler(io.Discard, nil)) // Leases are dropped.
	return client
}

func untilRefused(step func(name string) error) (err error) {
	for i := 0; i < 1000 && err == nil; i++ {
		err = step(strconv.Itoa(i))
	}
	return err
}
