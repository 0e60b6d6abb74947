//go:build updates

package main

// Only this experiment needs the driver to be installed.
import _ "github.com/lib/pq"
