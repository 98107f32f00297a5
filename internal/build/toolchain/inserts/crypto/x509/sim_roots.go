//go:build ignore

package x509

import "unsafe"

//go:linkname runtime_simOwned runtime.simOwned
func runtime_simOwned(variable unsafe.Pointer, make func() any) any

//go:linkname runtime_simAddOffer runtime.simAddOffer
func runtime_simAddOffer(name string, value any)

func init() { runtime_simAddOffer("crypto/x509.simTrusted", &simTrusted) }

// simTrusted returns the certificates, in PEM, that all processes of worlds trust besides their
// machine's. It may be nil.
var simTrusted func() []byte

// simRoots returns the certificates that the machine of the current goroutine's process trusts; nil
// outside of processes.
func simRoots() *CertPool {
	own, _ := runtime_simOwned(unsafe.Pointer(&systemRoots), func() any {
		roots, err := loadSystemRoots()
		if err != nil || roots == nil {
			roots = NewCertPool()
		}
		if roots.len() == 0 && fallbacksSet {
			once.Do(initSystemRoots)
			if systemRoots != nil {
				roots = systemRoots.Clone()
			}
		}
		if simTrusted != nil {
			roots.AppendCertsFromPEM(simTrusted())
		}
		return roots
	}).(*CertPool)
	return own
}
