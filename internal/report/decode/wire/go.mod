module github.com/terrella-go/terrella/internal/report/decode/wire

go 1.27.0

require (
	github.com/jackc/pgx/v5 v5.14.1
	github.com/klauspost/compress v1.21.1
	github.com/pierrec/lz4/v4 v4.2.1
	github.com/twmb/franz-go v1.22.6
	github.com/twmb/franz-go/pkg/kmsg v1.15.3
	go.mongodb.org/mongo-driver/v2 v2.11.0
	golang.org/x/net v0.65.0
	google.golang.org/protobuf v1.36.12
)

require golang.org/x/text v0.45.0 // indirect
