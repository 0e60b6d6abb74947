# Three servers on loopback addresses, which contact nothing else.
server = true
bootstrap_expect = 3
retry_join = ["127.0.0.1", "127.0.0.2", "127.0.0.3"]
retry_interval = "1s"
disable_update_check = true
disable_anonymous_signature = true
ports = { dns = -1, serf_wan = -1 }

# A killed server comes back, so it stays a member.
autopilot = { cleanup_dead_servers = false }

# The timeouts that Consul recommends for production.
performance = { raft_multiplier = 1 }

# All clients connect from one address.
limits = { http_max_conns_per_client = 2000 }
