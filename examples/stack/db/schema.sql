CREATE TABLE orders (
	id        text PRIMARY KEY,
	published boolean NOT NULL DEFAULT false
);
CREATE INDEX ON orders (id) WHERE NOT published;

CREATE TABLE shipments (
	order_id text NOT NULL,
	invoice  text NOT NULL
);
CREATE INDEX ON shipments (order_id);
