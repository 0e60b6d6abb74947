module host

go 1.22

require github.com/holdfast/holdfast/lock-service/clients/go v0.0.0

replace github.com/holdfast/holdfast/lock-service/clients/go => ../../../go

require github.com/lib/pq v0.0.0

// Debian's golang-github-lib-pq-dev.
replace github.com/lib/pq => /usr/share/gocode/src/github.com/lib/pq
