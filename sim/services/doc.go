// Package services runs the real PostgreSQL, MariaDB and Redis on nodes of a world.
//
//	db := services.Postgres(w, "db", services.Schema("schema.sql"))
//	w.Client(func(ctx context.Context, _ *sim.Node) {
//		conn, err := pgx.Connect(ctx, db.URL())
//		…
//	})
//	w.Inject(sim.Storm{})
//
// The servers are those that this machine has installed. All faults strike them, and the seed decides all
// that they do. They need linux/amd64. The file docs/servers.md has the details and the limits.
package services
