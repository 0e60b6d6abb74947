package holdfast

import "errors"

// A watch is shared by the observers of one lock on one connection, and ends with the last of them.
type watch struct {
	conn     *conn
	name     string
	answered chan struct{} // closed when the peer has answered, or the connection has ended

	// Guarded by conn.mu.
	reply     *message
	observers int
	changed   chan struct{} // closed at the next change
}

// watch adds an observer of a lock, which must call leave.
func (c *conn) watch(name string) *watch {
	c.mu.Lock()
	defer c.mu.Unlock()
	w := c.watches[name]
	if w == nil {
		w = &watch{conn: c, name: name, answered: make(chan struct{}), changed: make(chan struct{})}
		c.watches[name] = w
		go w.start(c.sendLocked(fields{"op": "watch", "lock": name}, false))
	}
	w.observers++
	return w
}

func (w *watch) start(answer <-chan *message) {
	defer close(w.answered)
	reply := <-answer
	w.conn.mu.Lock()
	defer w.conn.mu.Unlock()
	w.reply = reply
	if reply != nil && !reply.OK {
		delete(w.conn.watches, w.name) // The next observer asks again.
	}
	w.wakeLocked() // An observer may have read before the watch began.
	w.endIfUnusedLocked()
}

// next returns a channel that is closed at the next change, or the peer's refusal of the watch.
func (w *watch) next() (changed <-chan struct{}, refusal *message) {
	w.conn.mu.Lock()
	defer w.conn.mu.Unlock()
	if w.reply != nil && !w.reply.OK {
		return nil, w.reply
	}
	return w.changed, nil
}

func (w *watch) wakeLocked() {
	close(w.changed)
	w.changed = make(chan struct{})
}

func (w *watch) leave() {
	w.conn.mu.Lock()
	defer w.conn.mu.Unlock()
	w.observers--
	w.endIfUnusedLocked()
}

func (w *watch) endIfUnusedLocked() {
	c := w.conn
	if w.observers > 0 || w.reply == nil || !w.reply.OK {
		return
	}
	delete(c.watches, w.name)
	answer := c.sendLocked(fields{"op": "unwatch", "watch": w.reply.Watch}, false)
	go func() {
		if reply := <-answer; reply != nil && !reply.OK && reply.Error != "not-found" {
			c.close(errors.New(reply.Message)) // which ends its watches
		}
	}()
}

// changed wakes the observers of a lock, or all of them if the name is empty.
func (c *conn) changed(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, w := range c.watches {
		if name == "" || name == w.name {
			w.wakeLocked()
		}
	}
}
