package holdfast

import (
	"fmt"
	"os"
	"strings"
)

// FromEnvironment is [NewWithFiles] with the settings of the holdfast command's variables:
//
//	HOLDFAST_ENDPOINTS          host:port of one or more peers, separated by commas
//	HOLDFAST_BEARER_TOKEN_FILE  Files.Token; it wins over the next one
//	HOLDFAST_BEARER_TOKEN       Config.Token
//	HOLDFAST_TLS_CA             Files.CA
//	HOLDFAST_TLS_CERTIFICATE    Files.Certificate
//	HOLDFAST_TLS_KEY            Files.Key
//
// What config sets wins over its variable. An empty variable counts as unset, but an empty
// TLS variable is an error if the client would connect without TLS.
func FromEnvironment(config Config) (*Client, error) {
	if len(config.Endpoints) == 0 {
		config.Endpoints = nil // so that append does not write to the caller's array
		for _, endpoint := range strings.Split(os.Getenv("HOLDFAST_ENDPOINTS"), ",") {
			if strings.TrimSpace(endpoint) != "" {
				config.Endpoints = append(config.Endpoints, endpoint)
			}
		}
		if config.Endpoints == nil {
			return nil, invalid("HOLDFAST_ENDPOINTS is not set; set it to host:port of one or more peers, separated by commas")
		}
		if _, err := parseEndpoints(config.Endpoints); err != nil {
			return nil, fmt.Errorf("%w (in HOLDFAST_ENDPOINTS)", err)
		}
	}
	var files Files
	if config.Token == "" {
		files.Token = os.Getenv("HOLDFAST_BEARER_TOKEN_FILE")
		if token := os.Getenv("HOLDFAST_BEARER_TOKEN"); files.Token == "" && strings.TrimSpace(token) != "" {
			var err error
			if config.Token, err = parseToken("HOLDFAST_BEARER_TOKEN", token); err != nil {
				return nil, err
			}
		}
	}
	if ca := os.Getenv("HOLDFAST_TLS_CA"); !hasRoots(config.TLS) && strings.TrimSpace(ca) != "" {
		files.CA = ca
	}
	for _, name := range []string{"HOLDFAST_TLS_CA", "HOLDFAST_TLS_CERTIFICATE", "HOLDFAST_TLS_KEY"} {
		if value, isSet := os.LookupEnv(name); isSet && strings.TrimSpace(value) == "" && files.CA == "" && config.TLS == nil {
			return nil, invalid("%s is empty; name a PEM file, or unset it to connect without TLS", name)
		}
	}
	if !hasCertificate(config.TLS) {
		files.Certificate, files.Key = os.Getenv("HOLDFAST_TLS_CERTIFICATE"), os.Getenv("HOLDFAST_TLS_KEY")
	}
	switch {
	case (files.Certificate == "") != (files.Key == ""):
		return nil, invalid("HOLDFAST_TLS_CERTIFICATE and HOLDFAST_TLS_KEY must be set together")
	case files.Key != "" && files.CA == "" && config.TLS == nil:
		return nil, invalid("HOLDFAST_TLS_CERTIFICATE requires HOLDFAST_TLS_CA")
	}
	return NewWithFiles(config, files)
}
