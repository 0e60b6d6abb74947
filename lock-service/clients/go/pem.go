package holdfast

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"regexp"
)

var (
	pemBlock = regexp.MustCompile(`(?ms)^[ \t]*-----BEGIN .*?(^-----[^\n]*|\z)`)
	// Files that were concatenated may each have a byte order mark.
	markAfterBlock   = regexp.MustCompile(`(?m)^(-----END .*\n)\x{feff}`)
	emptyLine        = regexp.MustCompile(`\n\s*\n`)
	certificateLabel = regexp.MustCompile(`^(X509 )?CERTIFICATE$`)
	otherLabel       = regexp.MustCompile(`( PARAMETERS|(PRIVATE|PUBLIC) KEY|CERTIFICATE REQUEST|^X509 CRL)$`)
)

// pem returns the certificates and the other blocks. It refuses a block that the standard library
// would skip, which may be a TRUSTED CERTIFICATE that rejects a CA.
func (f *file) pem() (certificates []*x509.Certificate, others []byte, err error) {
	text, err := f.text()
	if err != nil {
		return nil, nil, err
	}
	text = markAfterBlock.ReplaceAll(text, []byte("$1"))
	for _, at := range pemBlock.FindAllIndex(text, -1) {
		source, line := text[at[0]:at[1]], 1+bytes.Count(text[:at[0]], []byte("\n"))
		block, _ := pem.Decode(bytes.TrimSpace(source))
		switch {
		case source[0] != '-':
			return nil, nil, invalid("%s, line %d: the block is indented; unindent it or comment it out", f.name, line)
		case block != nil && otherLabel.MatchString(block.Type):
			others = append(others, pem.EncodeToMemory(block)...)
		case block == nil || len(block.Headers) > 0 || emptyLine.Match(source):
			return nil, nil, invalid("%s, line %d: the block is incomplete or damaged", f.name, line)
		case certificateLabel.MatchString(block.Type):
			certificate, err := x509.ParseCertificate(block.Bytes)
			if err != nil {
				return nil, nil, invalid("%s has an invalid certificate: %v", f.name, err)
			}
			certificates = append(certificates, certificate)
		default:
			return nil, nil, invalid("%s, line %d: the label %s is not supported; convert the block or remove it", f.name, line, block.Type)
		}
	}
	if certificates == nil && others == nil {
		return nil, nil, invalid("%s is not PEM: no line begins with -----BEGIN", f.name)
	}
	return certificates, others, nil
}

func (f *file) certificates() ([]*x509.Certificate, error) {
	certificates, _, err := f.pem()
	if err == nil && len(certificates) == 0 {
		err = invalid("%s has no PEM certificate", f.name)
	}
	return certificates, err
}

func (f *file) roots() (*x509.CertPool, error) {
	certificates, err := f.certificates()
	roots := x509.NewCertPool()
	for _, certificate := range certificates {
		roots.AddCert(certificate)
	}
	return roots, err
}

func keyPair(chainFile, keyFile *file) (none tls.Certificate, err error) {
	certificates, err := chainFile.certificates()
	if err != nil {
		return none, err
	}
	_, key, err := keyFile.pem()
	if err != nil {
		return none, err
	}
	var chain []byte
	for _, certificate := range certificates {
		chain = append(chain, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Raw})...)
	}
	pair, err := tls.X509KeyPair(chain, key)
	switch {
	case err == nil:
		return pair, nil
	case bytes.Contains(key, []byte("ENCRYPTED")):
		return none, invalid("%s has an encrypted key; remove its password", keyFile.name)
	}
	return none, invalid("%s has no key for %s: %v", keyFile.name, chainFile.name, err)
}
