-- lostupdate.go
CREATE TABLE wallets (owner text PRIMARY KEY, balance int NOT NULL);
INSERT INTO wallets VALUES ('ann', 1000);

-- retriedcommit.go
-- An invoice may be paid in several parts, so its number is not unique here.
CREATE TABLE payments (invoice int NOT NULL, cents int NOT NULL, idempotency_key text UNIQUE);

-- staleread.go
CREATE TABLE orders (id bigserial PRIMARY KEY, item text NOT NULL);

-- lostlock.go
CREATE TABLE documents (name text PRIMARY KEY, body text NOT NULL DEFAULT '', fence bigint NOT NULL DEFAULT 0);
INSERT INTO documents (name) VALUES ('report');

-- writeskew_test.go
CREATE TABLE lists (name text PRIMARY KEY, items int[] NOT NULL DEFAULT '{}');
INSERT INTO lists (name) VALUES ('x'), ('y'), ('z');
