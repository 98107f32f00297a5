package services

import (
	"github.com/terrella-go/terrella/sim/internal/image"
	"github.com/terrella-go/terrella/sim/services/internal/etcd"
	"github.com/terrella-go/terrella/sim/services/internal/goserver"
	"github.com/terrella-go/terrella/sim/services/internal/kafka"
	"github.com/terrella-go/terrella/sim/services/internal/mariadb"
	"github.com/terrella-go/terrella/sim/services/internal/nats"
	"github.com/terrella-go/terrella/sim/services/internal/nginx"
	"github.com/terrella-go/terrella/sim/services/internal/postgres"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
	"github.com/terrella-go/terrella/sim/services/internal/redis"
	"github.com/terrella-go/terrella/sim/services/internal/s3"
	"github.com/terrella-go/terrella/sim/services/internal/zookeeper"
)

// This is where package compose learns which server runs for an image, and which client programs have fakes.
func init() {
	image.Kinds = append(image.Kinds,
		recipe.Images(postgres.NoExtension.Official, "postgres").Seen(postgresImage),
		recipe.Images(postgres.PostGIS.Official, "postgis/postgis", "imresamu/postgis").Seen(postgresImage),
		recipe.Images(postgres.Vector.Official, "pgvector/pgvector", "ankane/pgvector").Seen(postgresImage),
		recipe.Images(postgres.Timescale.Official, "timescale/timescaledb").Seen(postgresImage),
		recipe.Images(postgres.Bitnami, "bitnami/postgresql", "bitnamilegacy/postgresql").Seen(postgresImage),
		recipe.Images(redis.Redis.Official, "redis").Seen(redisImage),
		recipe.Images(redis.Valkey.Official, "valkey/valkey").Seen(redisImage),
		recipe.Images(redis.Redis.Bitnami, "bitnami/redis", "bitnamilegacy/redis").Seen(redisImage),
		recipe.Images(redis.Valkey.Bitnami, "bitnami/valkey", "bitnamilegacy/valkey").Seen(redisImage),
		recipe.Images(mariadb.MariaDB.Official, "mariadb").Seen(mariadbImage),
		recipe.Images(mariadb.MySQL.Official, "mysql").Seen(mysqlImage),
		recipe.Images(mariadb.MariaDB.Bitnami, "bitnami/mariadb", "bitnamilegacy/mariadb").Seen(mariadbImage),
		recipe.Images(mariadb.MySQL.Bitnami, "bitnami/mysql", "bitnamilegacy/mysql").Seen(mysqlImage),
		recipe.Images(nginx.Read, "nginx").Seen(nginxImage),

		goserver.Images(kafka.Read, "apache/kafka", "apache/kafka-native", "bitnami/kafka", "bitnamilegacy/kafka",
			"confluentinc/cp-kafka", "confluentinc/cp-server", "wurstmeister/kafka").Seen(kafkaImage),
		goserver.Images(kafka.ConfluentLocal, "confluentinc/confluent-local").Seen(kafkaImage),
		goserver.Images(kafka.Redpanda, "redpandadata/redpanda", "vectorized/redpanda").Seen(redpandaImage),
		goserver.Images(zookeeper.Read, "zookeeper", "bitnami/zookeeper", "bitnamilegacy/zookeeper",
			"confluentinc/cp-zookeeper", "wurstmeister/zookeeper").Seen(zookeeperImage),
		goserver.Images(s3.MinIO, "minio/minio").Seen(minioImage),
		goserver.Images(s3.BitnamiMinIO, "bitnami/minio", "bitnamilegacy/minio").Seen(minioImage),
		goserver.Images(s3.LocalStack, "localstack/localstack").Seen(localStackImage),
		goserver.Images(nats.Read, "nats").Seen(natsImage),
		goserver.Images(etcd.Read, "coreos/etcd", "etcd-development/etcd").Seen(etcdImage),
		goserver.Images(etcd.Bitnami, "bitnami/etcd", "bitnamilegacy/etcd").Seen(etcdImage),
	)

	image.Tools["kafka-topics"] = kafka.Topics
	image.Tools["kafka-broker-api-versions"] = kafka.BrokerAPIVersions
	image.Tools["cub"] = kafka.Cub
	image.Tools["rpk"] = kafka.Rpk
	image.Tools["mc"] = s3.Mc
	image.Tools["etcdctl"] = etcd.Etcdctl
}
