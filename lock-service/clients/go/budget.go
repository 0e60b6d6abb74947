package holdfast

import "time"

// A budget is a token bucket that gains one token per interval.
type budget struct {
	interval time.Duration
	fullAt   moment
}

// allowsAt is when a bucket of this size has a token.
func (b *budget) allowsAt(burst int) moment { return b.fullAt - time.Duration(burst-1)*b.interval }

func (b *budget) spend(now moment) { b.fullAt = max(b.fullAt, now) + b.interval }
