module github.com/terrella-go/terrella/internal/report/decode/wire

go 1.25.0

require (
	github.com/jackc/pgx/v5 v5.13.0
	github.com/klauspost/compress v1.20.3
	github.com/pierrec/lz4/v4 v4.1.33
	github.com/twmb/franz-go v1.21.7
	github.com/twmb/franz-go/pkg/kmsg v1.14.0
	go.mongodb.org/mongo-driver/v2 v2.11.0
	golang.org/x/net v0.58.0
	google.golang.org/protobuf v1.36.11
)

require golang.org/x/text v0.41.0 // indirect
