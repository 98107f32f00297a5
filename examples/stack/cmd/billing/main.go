// Billing stores an invoice for each order.
package main

import (
	"context"
	"log"
	"os"
	"strings"

	"example.com/shop/internal/orders"
	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
)

func main() {
	keys := credentials.NewStaticV4(os.Getenv("S3_KEY"), os.Getenv("S3_SECRET"), "")
	store, err := minio.New(os.Getenv("S3"), &minio.Options{Creds: keys, Region: "us-east-1"})
	if err != nil {
		log.Fatal(err)
	}
	broker := orders.Broker()
	orders.Consume(orders.Context(), "billing", orders.Placed, func(ctx context.Context, e orders.Event) error {
		e.Invoice = e.Order + ".txt"
		text := strings.NewReader("Invoice for " + e.Order + "\n")
		if _, err := store.PutObject(ctx, "invoices", e.Invoice, text, text.Size(), minio.PutObjectOptions{}); err != nil {
			return err
		}
		return orders.Publish(ctx, broker, orders.Billed, e)
	})
}
