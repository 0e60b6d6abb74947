package holdfast

import (
	"testing"
	"time"
)

func TestWithTLSABusyPeerHasAThirdOfTheTTLAfterAFailure(t *testing.T) {
	config := &Config{TTL: 9 * time.Second, Timeout: 10 * time.Second}
	attempt, medium := &line{stage: established, jitter: 1, hasServed: true}, config.TTL/8
	plain, secure := pace{config: config}, pace{config: config, usesTLS: true}
	equal(t, plain.headStart(attempt, false, true, 0), medium)
	equal(t, secure.headStart(attempt, false, false, 0), medium)
	equal(t, secure.headStart(attempt, false, true, 0), config.TTL/3)
	equal(t, secure.headStart(attempt, true, true, 0), staggerMax)
	equal(t, secure.headStart(&line{stage: connecting, jitter: 1}, false, true, 0), medium)
	secure.lost(attempt, 3)
	equal(t, secure.headStart(attempt, false, false, 0), config.TTL/3)
}
