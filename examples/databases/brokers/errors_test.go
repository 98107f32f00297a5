package brokers

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/terrella-go/terrella/sim"
	"github.com/terrella-go/terrella/sim/services"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// writeOnce writes a record to both partitions of orders without a retry, and returns how many got an error.
func writeOnce(w *sim.World, c *kgo.Client, want error) (failed int) {
	for _, result := range c.ProduceSync(context.Background(),
		&kgo.Record{Topic: "orders", Partition: 0}, &kgo.Record{Topic: "orders", Partition: 1}) {
		if errors.Is(result.Err, want) {
			failed++
		} else if result.Err != nil {
			w.Errorf("a write gets %v; want %v or none", result.Err, want)
		}
	}
	return failed
}

func TestErrorsOfProducers(t *testing.T) {
	for _, c := range []struct {
		fault            string
		brokers          int
		err              error
		failed, appended int
	}{
		{"move-leader kafka", 1, kerr.NotLeaderForPartition, 2, 0},
		{"partial-produce kafka", 1, kerr.NotLeaderForPartition, 1, 1},
		{"produce-timeout kafka", 1, kgo.ErrRecordRetries, 2, 2}, // that is what the client makes of a timeout
		{"few-replicas *", 3, kerr.NotEnoughReplicas, 2, 0},
	} {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			k := services.Kafka(w, "kafka", services.Brokers(c.brokers), services.Topic("orders", 2),
				services.Setting("min.insync.replicas", "2"))
			client := connect(k, kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.DisableIdempotentWrite(),
				kgo.RecordRetries(0))
			defer client.Close()
			w.Inject(sim.Plan{c.fault + " at 1s for 3s"})
			before := writeOnce(w, client, c.err)
			time.Sleep(2 * time.Second)
			during := writeOnce(w, client, c.err)
			time.Sleep(10 * time.Second)
			after := writeOnce(w, client, c.err)
			ends, err := kadm.NewClient(client).ListEndOffsets(context.Background(), "orders")
			must(w, err)
			got := fmt.Sprint(before, during, after, ends["orders"][0].Offset+ends["orders"][1].Offset)
			if want := fmt.Sprint(0, c.failed, 0, 4+c.appended); got != want {
				w.Errorf("%s: the errors before, during and after, and the records are %s; want %s", c.fault, got, want)
			}
		})
	}
}

func TestACoordinatorMoves(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		ctx, c := context.Background(), connect(services.Kafka(w, "kafka", safe...))
		defer c.Close()
		beat := func(broker int32) error {
			r, err := (&kmsg.HeartbeatRequest{Group: "g"}).RequestWith(ctx, c.Broker(int(broker)))
			must(w, err)
			return kerr.ErrorForCode(r.ErrorCode)
		}
		find := func() int32 { return kadm.NewClient(c).FindGroupCoordinators(ctx, "g")["g"].NodeID }
		old := find()
		before := beat(old)
		w.Inject(sim.Plan{fmt.Sprintf("move-coordinator kafka-%d at 1s for 1s", old)})
		time.Sleep(5 * time.Second)
		after, next := beat(old), beat(find())
		if before != kerr.UnknownMemberID || after != kerr.NotCoordinator || next != before {
			w.Errorf("the old coordinator says %v, and then %v; the new one says %v", before, after, next)
		}
	})
}

// Retention removes only what a topic's settings let it remove, and a restart does not bring that back.
func TestRetention(t *testing.T) {
	sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
		ctx, k := context.Background(), services.Kafka(w, "kafka", services.Topic("kept", 1))
		c := connect(k)
		defer c.Close()
		_, err := kadm.NewClient(c).CreateTopic(ctx, 1, 1, map[string]*string{"retention.ms": new("5000")}, "brief")
		must(w, err)
		w.Inject(sim.Plan{"retention kafka at 7s"})
		for range 2 {
			must(w, c.ProduceSync(ctx, record("kept", "a"), record("brief", "a")).FirstErr())
			time.Sleep(4 * time.Second)
		}
		for range 2 {
			starts, err := kadm.NewClient(c).ListStartOffsets(ctx, "kept", "brief")
			if got := fmt.Sprint(starts["kept"][0].Offset, starts["brief"][0].Offset); got != "0 1" {
				w.Errorf("the topics start at %s, with the error %v; want 0 1", got, err)
			}
			k.Crash()
			k.Restart()
		}
		reader := connect(k, kgo.ConsumeResetOffset(kgo.NoResetOffset()),
			kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{"brief": {0: kgo.NewOffset().At(0)}}))
		defer reader.Close()
		if err := reader.PollFetches(ctx).Err(); !errors.Is(err, kerr.OffsetOutOfRange) {
			w.Errorf("a consumer that is behind gets %v", err)
		}
	})
}

func TestOnlyFakesHaveErrors(t *testing.T) {
	sim.Config{Runs: 1, Planted: true, Expect: "kafka can't have this fault; s3 can"}.Test(t, func(w *sim.World) {
		services.Kafka(w, "kafka")
		services.S3(w, "s3")
		w.Inject(sim.Plan{"slow-down kafka 10% at 1s"})
	})
}

func TestErrorsOfS3(t *testing.T) {
	for fault, want := range map[string]string{
		"slow-down":      "map[200 stored:20] map[503:20] map[503:20]",
		"write-conflict": "map[200 stored:20] map[200 stored:20] map[409:20]",
		"internal-error": "map[200 stored:20] some of each some of each",
	} {
		sim.Config{Runs: 1}.Test(t, func(w *sim.World) {
			defer http.DefaultClient.CloseIdleConnections()
			s := services.S3(w, "s3", services.Bucket("files"))
			status := func(method, key string, header http.Header) int {
				r, err := http.NewRequest(method, s.URL()+"/files/"+key, strings.NewReader("data"))
				must(w, err)
				r.Header = header
				response, err := http.DefaultClient.Do(r)
				must(w, err)
				response.Body.Close()
				return response.StatusCode
			}
			var puts [3][20]int
			w.Inject(sim.Plan{fault + " s3 100% at 5s"})
			for i, header := range []http.Header{{}, {}, {"If-None-Match": {"*"}}} {
				for k := range puts[i] {
					puts[i][k] = status("PUT", fmt.Sprint(i, "-", k), header)
				}
				time.Sleep(5 * time.Second)
			}
			w.Heal()
			var got []string
			for i := range puts {
				counts := make(map[string]int)
				for k, code := range puts[i] {
					stored := map[int]string{200: " stored"}[status("HEAD", fmt.Sprint(i, "-", k), http.Header{})]
					counts[fmt.Sprint(code, stored)]++
				}
				if got = append(got, fmt.Sprint(counts)); len(counts) == 2 && counts["500"]*counts["500 stored"] > 0 {
					got[i] = "some of each"
				}
			}
			if got := strings.Join(got, " "); got != want {
				w.Errorf("writes before %s, during it, and with a condition get %s; want %s", fault, got, want)
			}
		})
	}
}

func TestConflictEndsAnUploadInParts(t *testing.T) {
	sim.Config{Runs: 1, AllowLeaks: true}.Test(t, func(w *sim.World) {
		ctx, s := context.Background(), services.S3(w, "s3", services.Bucket("files"))
		c := storeClient(s)
		id, err := c.NewMultipartUpload(ctx, "files", "lock", minio.PutObjectOptions{})
		must(w, err)
		part, err := c.PutObjectPart(ctx, "files", "lock", id, 1, strings.NewReader("mine"), 4,
			minio.PutObjectPartOptions{})
		must(w, err)
		complete := func(want string) {
			var options minio.PutObjectOptions
			options.SetMatchETagExcept("*")
			parts := []minio.CompletePart{{PartNumber: 1, ETag: part.ETag}}
			_, err := c.CompleteMultipartUpload(ctx, "files", "lock", id, parts, options)
			if minio.ToErrorResponse(err).Code != want {
				w.Errorf("the upload ends with the error %v; want the code %s", err, want)
			}
		}
		w.Inject(sim.Plan{"write-conflict s3 100% at 1s"})
		time.Sleep(2 * time.Second)
		complete("ConditionalRequestConflict")
		w.Heal()
		complete("NoSuchUpload")
	})
}
