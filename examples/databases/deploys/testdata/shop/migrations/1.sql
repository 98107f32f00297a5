CREATE TABLE orders (
	id bigserial PRIMARY KEY,
	item text NOT NULL,
	price int NOT NULL,
	status text NOT NULL,
	expires timestamptz NOT NULL DEFAULT now() + '30 days'
);
CREATE TABLE shipments (order_id bigint PRIMARY KEY, at timestamptz NOT NULL DEFAULT now());
CREATE TABLE prizes (rank int PRIMARY KEY);
