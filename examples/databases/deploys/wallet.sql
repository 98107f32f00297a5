CREATE TABLE wallet (id int PRIMARY KEY, balance int NOT NULL);
INSERT INTO wallet VALUES (1, 100);
CREATE TABLE payments (id bigserial PRIMARY KEY, key text NOT NULL UNIQUE);
CREATE TABLE receipts (id bigserial PRIMARY KEY, payment bigint NOT NULL REFERENCES payments, text text NOT NULL);
