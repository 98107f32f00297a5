package services

import (
	"github.com/terrella-go/terrella/internal/stack/image"
	"github.com/terrella-go/terrella/internal/world/control"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services/internal/database"
	"github.com/terrella-go/terrella/sim/services/internal/etcd"
	"github.com/terrella-go/terrella/sim/services/internal/goserver"
	"github.com/terrella-go/terrella/sim/services/internal/kafka"
	"github.com/terrella-go/terrella/sim/services/internal/mariadb"
	"github.com/terrella-go/terrella/sim/services/internal/mongodb"
	"github.com/terrella-go/terrella/sim/services/internal/nats"
	"github.com/terrella-go/terrella/sim/services/internal/nginx"
	"github.com/terrella-go/terrella/sim/services/internal/pgbouncer"
	"github.com/terrella-go/terrella/sim/services/internal/postgres"
	"github.com/terrella-go/terrella/sim/services/internal/recipe"
	"github.com/terrella-go/terrella/sim/services/internal/redis"
	"github.com/terrella-go/terrella/sim/services/internal/s3"
	"github.com/terrella-go/terrella/sim/services/internal/server"
	"github.com/terrella-go/terrella/sim/services/internal/zookeeper"
)

// This is where package compose learns which server runs for an image, and which client programs have fakes.
func init() {
	image.Kinds = append(image.Kinds,
		recipe.Images(postgres.NoExtension.Official, "postgres").WithSigns(postgresSigns),
		recipe.Images(postgres.PostGIS.Official, "postgis/postgis", "imresamu/postgis").WithSigns(postgresSigns),
		recipe.Images(postgres.Vector.Official, "pgvector/pgvector", "ankane/pgvector").WithSigns(postgresSigns),
		recipe.Images(postgres.Timescale.Official, "timescale/timescaledb").WithSigns(postgresSigns),
		recipe.Images(postgres.Bitnami, "bitnami/postgresql", "bitnamilegacy/postgresql").WithSigns(bitnamiPGSigns),
		recipe.Images(redis.Redis.Official, "redis").WithSigns(redisSigns),
		recipe.Images(redis.Valkey.Official, "valkey/valkey").WithSigns(redisSigns),
		recipe.Images(redis.Redis.Bitnami, "bitnami/redis", "bitnamilegacy/redis").WithSigns(redisSigns),
		recipe.Images(redis.Valkey.Bitnami, "bitnami/valkey", "bitnamilegacy/valkey").WithSigns(redisSigns),
		recipe.Images(mariadb.MariaDB.Official, "mariadb").WithSigns(mariadbSigns),
		recipe.Images(mariadb.MySQL.Official, "mysql").WithSigns(mysqlSigns),
		recipe.Images(mariadb.MariaDB.Bitnami, "bitnami/mariadb", "bitnamilegacy/mariadb").WithSigns(mariadbSigns),
		recipe.Images(mariadb.MySQL.Bitnami, "bitnami/mysql", "bitnamilegacy/mysql").WithSigns(mysqlSigns),
		recipe.Images(pgbouncer.Edoburu, "edoburu/pgbouncer").WithSigns(image.Signs{Ports: []int{5432}}),
		recipe.Images(pgbouncer.Bitnami, "bitnami/pgbouncer", "bitnamilegacy/pgbouncer").WithSigns(pgbouncerSigns),
		recipe.Images(nginx.Read, "nginx").WithSigns(nginxSigns),

		goserver.Images(kafka.Read, "apache/kafka", "apache/kafka-native", "bitnami/kafka", "bitnamilegacy/kafka",
			"confluentinc/cp-kafka", "confluentinc/cp-server", "wurstmeister/kafka").WithSigns(kafkaSigns),
		goserver.Images(kafka.ConfluentLocal, "confluentinc/confluent-local").WithSigns(kafkaSigns),
		goserver.Images(kafka.Redpanda, "redpandadata/redpanda", "vectorized/redpanda").WithSigns(redpandaSigns),
		goserver.Images(zookeeper.Read, "zookeeper", "bitnami/zookeeper", "bitnamilegacy/zookeeper",
			"confluentinc/cp-zookeeper", "wurstmeister/zookeeper").WithSigns(zookeeperSigns),
		goserver.Images(s3.MinIO, "minio/minio").WithSigns(minioSigns),
		goserver.Images(s3.BitnamiMinIO, "bitnami/minio", "bitnamilegacy/minio").WithSigns(minioSigns),
		goserver.Images(s3.LocalStack, "localstack/localstack").WithSigns(localStackSigns),
		goserver.Images(nats.Read, "nats").WithSigns(natsSigns),
		goserver.Images(etcd.Read, "coreos/etcd", "etcd-development/etcd").WithSigns(etcdSigns),
		goserver.Images(etcd.Bitnami, "bitnami/etcd", "bitnamilegacy/etcd").WithSigns(etcdSigns),
	)

	image.Storages = append(image.Storages, redis.ImageStorage, mongodb.ImageStorage)

	image.Configured = func(w *sim.World, c control.Container, s *image.Server, options any) func() *sim.Node {
		return database.Start(w, c, s.Kind.(server.Kind), listOf(options.([]Option))...).Primary
	}

	image.Tools["kafka-topics"] = kafka.Topics
	image.Tools["kafka-broker-api-versions"] = kafka.BrokerAPIVersions
	image.Tools["cub"] = kafka.Cub
	image.Tools["rpk"] = kafka.Rpk
	image.Tools["mc"] = s3.Mc
	image.Tools["etcdctl"] = etcd.Etcdctl
}
