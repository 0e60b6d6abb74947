module host

go 1.22

require github.com/holdfast/holdfast/lock-service/clients/go v0.0.0

replace github.com/holdfast/holdfast/lock-service/clients/go => ../../go
