-- The keys of the requests and events that have been carried out.
CREATE TABLE seen (key text PRIMARY KEY);

CREATE TABLE payments (order_id text NOT NULL);
CREATE TABLE refunds (order_id text NOT NULL);
