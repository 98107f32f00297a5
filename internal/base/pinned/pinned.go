// Package pinned names the releases of other projects' Go servers that worlds run. The packages that start these
// servers and the command that downloads them in advance have to agree on the versions.
package pinned

// The versions, and the main packages in the form that go install takes.
const (
	EtcdVersion = "3.6.17"
	Etcd        = "go.etcd.io/etcd/server/v3@v" + EtcdVersion

	NATSVersion = "2.14.10"
	NATS        = "github.com/nats-io/nats-server/v2@v" + NATSVersion
)
