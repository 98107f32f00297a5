package services

import "github.com/terrella-go/terrella/sim/internal/image"

// These are the ports that images expose, and the lines of their output that their stand-ins don't print. A test that
// starts a container waits for such a line. The entry script of a database first runs a temporary server, so tests
// count how often a server has said that it is ready.
var (
	postgresSigns = image.Signs{Ports: []int{5432}, First: []string{
		"LOG:  database system is ready to accept connections",
		"PostgreSQL init process complete; ready for start up.",
	}}
	mysqlSigns = image.Signs{
		Ports: []int{3306, 33060},
		First: []string{
			"X Plugin ready for connections.",
			"mysqld: ready for connections. port: 0  MySQL Community Server - GPL.",
			"MySQL init process done. Ready for start up.",
		},
		Ready: []string{"X Plugin ready for connections.", "port: 3306  MySQL Community Server - GPL."},
	}
	mariadbSigns = image.Signs{
		Ports: []int{3306},
		First: []string{
			"mariadbd: ready for connections.",
			"port: 0  mariadb.org binary distribution",
			"MariaDB init process done. Ready for start up.",
		},
		Ready: []string{"port: 3306  mariadb.org binary distribution"},
	}
	kafkaSigns = image.Signs{Ports: []int{9092}, Ready: []string{
		"Transitioning from RECOVERY to RUNNING.",
		"started (kafka.server.KafkaServer)",
		"Kafka Server started",
	}}
	redpandaSigns   = image.Signs{Ports: []int{9092}, Ready: []string{"Successfully started Redpanda!"}}
	minioSigns      = image.Signs{Ports: []int{9000}, Ready: []string{"MinIO Object Storage Server", "API: "}}
	localStackSigns = image.Signs{Ports: []int{4566}, Ready: []string{"Ready."}}
	nginxSigns      = image.Signs{Ports: []int{80}, First: []string{"Configuration complete; ready for start up"}}

	redisSigns     = image.Signs{Ports: []int{6379}}
	zookeeperSigns = image.Signs{Ports: []int{2181}}
	natsSigns      = image.Signs{Ports: []int{4222, 6222, 8222}}
	etcdSigns      = image.Signs{Ports: []int{2379, 2380}}
)
