package holdfast

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"time"
)

const (
	logRecordsMax = 1024 // further records are dropped while the handler is behind
	logFlushMax   = time.Second
)

// A logger calls the application's handler in a goroutine of its own, so that a handler that blocks
// or uses the client delays no keep-alive.
type logger struct {
	target *slog.Logger // nil for the default

	mu      sync.Mutex
	queue   []slog.Record // the first is being written
	written chan struct{} // closed when the queue is empty again
}

func (l *logger) debug(text string, attributes ...any) { l.add(slog.LevelDebug, text, attributes) }
func (l *logger) warn(text string, attributes ...any)  { l.add(slog.LevelWarn, text, attributes) }

func (l *logger) add(level slog.Level, text string, attributes []any) {
	record := slog.NewRecord(time.Now(), level, "holdfast: "+text, 0)
	record.Add(attributes...)
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.queue) == 0 {
		l.written = make(chan struct{})
		go l.write(record, l.written)
	}
	if len(l.queue) < logRecordsMax {
		l.queue = append(l.queue, record)
	}
}

// flush waits for the handler, so that a program that exits after Close loses no warning.
func (l *logger) flush() {
	l.mu.Lock()
	written := l.written
	l.mu.Unlock()
	if written != nil {
		sleep(logFlushMax, written, nil)
	}
}

func (l *logger) write(record slog.Record, written chan<- struct{}) {
	defer close(written)
	handler := cmp.Or(l.target, slog.Default()).Handler()
	for more := true; more; {
		if handler.Enabled(context.Background(), record.Level) {
			_ = handler.Handle(context.Background(), record) // as slog.Logger does
		}
		l.mu.Lock()
		l.queue = l.queue[1:]
		if more = len(l.queue) > 0; more {
			record = l.queue[0]
		}
		l.mu.Unlock()
	}
}
