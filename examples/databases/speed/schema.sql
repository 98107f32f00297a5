-- The tables of a bank, as in TPC-B.
CREATE TABLE branches (id int PRIMARY KEY, balance bigint NOT NULL DEFAULT 0);
CREATE TABLE tellers (id int PRIMARY KEY, balance bigint NOT NULL DEFAULT 0);
CREATE TABLE accounts (id int PRIMARY KEY, balance bigint NOT NULL DEFAULT 0);
CREATE TABLE history (teller int, account int, amount int, at timestamptz);

INSERT INTO branches VALUES (0);
INSERT INTO tellers SELECT generate_series(0, 9);
INSERT INTO accounts SELECT generate_series(0, 9999);
ANALYZE;
