package services

import "github.com/terrella-go/terrella/internal/stack/image"

// These are the ports that images expose, and the lines of their output that their stand-ins don't print. A test that
// starts a container waits for such a line. Lines that depend on the tag or the settings come from the image's reader.
var (
	// The entry script first runs a temporary server, so tests count how often a server has said that it is ready.
	postgresSigns = image.Signs{Ports: []int{5432}, Log: image.Log{First: []string{
		"LOG:  database system is ready to accept connections",
		"PostgreSQL init process complete; ready for start up.",
	}}}
	// Bitnami's script hides the output of its temporary server.
	bitnamiPGSigns = image.Signs{Ports: []int{5432}, Log: image.Log{First: []string{
		"INFO  ==> ** PostgreSQL setup finished! **",
		"INFO  ==> ** Starting PostgreSQL **",
	}}}
	localStackSigns = image.Signs{Ports: []int{4566}, Log: image.Log{Ready: []string{"Ready."}}}
	nginxSigns      = image.Signs{Ports: []int{80}, Log: image.Log{First: []string{
		"/docker-entrypoint.sh: Configuration complete; ready for start up",
	}}}

	mysqlSigns     = image.Signs{Ports: []int{3306, 33060}}
	mariadbSigns   = image.Signs{Ports: []int{3306}}
	kafkaSigns     = image.Signs{Ports: []int{9092}}
	redpandaSigns  = image.Signs{Ports: []int{8081, 8082, 9092, 9644}}
	minioSigns     = image.Signs{Ports: []int{9000}}
	pgbouncerSigns = image.Signs{Ports: []int{6432}}
	redisSigns     = image.Signs{Ports: []int{6379}}
	zookeeperSigns = image.Signs{Ports: []int{2181}}
	natsSigns      = image.Signs{Ports: []int{4222, 6222, 8222}}
	etcdSigns      = image.Signs{Ports: []int{2379, 2380}}
)
